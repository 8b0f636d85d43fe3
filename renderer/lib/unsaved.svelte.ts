/** Which pages have changes that are not applied. The frame reads this, so that it need not load their editors. */
export const unsaved = $state({ rules: false, settings: false });
