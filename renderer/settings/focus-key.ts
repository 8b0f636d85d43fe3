// Brings the field of a key into view, for `#/settings?key=K`.

/** Waits for the next frame, because the shell focuses the page itself after a change of route. */
export function focusKey(key: string): void {
  requestAnimationFrame(() => {
    const rows = [...document.querySelectorAll<HTMLElement>('[data-key]')];
    // `registry.options` may be shown option by option.
    const row = rows.find(({ dataset }) => `${dataset.key}.`.startsWith(`${key}.`));
    const control = row?.querySelector<HTMLElement>(':is(input, select, textarea):enabled, a');
    row?.scrollIntoView({ block: 'center' });
    (control ?? row)?.focus({ preventScroll: true });
  });
}
