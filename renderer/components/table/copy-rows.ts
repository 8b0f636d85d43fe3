// Copies several selected rows of a table as lines with tabs between the cells.

import { language } from '../../lib/language.svelte.ts';
import { toasts } from '../../lib/toasts.svelte.ts';

/** Handles the event of the table. Rows out of view cannot be selected, so a note says how many of `total` were copied. */
export function copyRows(event: ClipboardEvent, total: number | undefined): void {
  const selection = getSelection();
  if (selection === null || selection.isCollapsed) return;
  const chosen = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('[role=row]')]
    .filter((row) => selection.containsNode(row, true))
    .sort((a, b) => Number(a.ariaRowIndex) - Number(b.ariaRowIndex));
  if (chosen.length < 2) return;
  const lines = chosen.map((row) =>
    [...row.children]
      .map((cell) => (cell as HTMLElement).innerText.replaceAll(/\s+/g, ' ').trim())
      .join('\t'),
  );
  event.clipboardData?.setData('text/plain', lines.join('\n'));
  event.preventDefault();
  const count = chosen.filter((row) => row.dataset.index !== undefined).length;
  toasts.done(language.t('ui.table.copied', { count, total: total ?? count }));
}
