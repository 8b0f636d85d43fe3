/** Which pages have changes that are not applied, or a switch to three syncers under way. The frame reads this, so that it need not load their editors. */
export const unsaved = $state({ rules: false, settings: false, switch: false });
