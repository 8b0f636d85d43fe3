/** What a page has begun and not finished. The frame reads this, so that it need not load their editors. */
export const unsaved = $state({
  rules: false,
  settings: false,
  /** The machine that switches between one syncer and three. */
  switching: undefined as string | undefined,
});
