// Puts a text on the clipboard, and says so.

import type { Translate } from '../../proto/text/translate.ts';
import { toasts } from './toasts.svelte.ts';

/** Copies `text`, and notes whether it went well. `said` is the text of the good note. */
export async function copyText(
  text: string,
  translate: Translate,
  said = translate('ui.do.copied'),
): Promise<void> {
  try {
    await write(text);
    toasts.done(said);
  } catch {
    toasts.failed(translate('ui.do.not-copied'), translate('ui.do.not-copied-remedy'));
  }
}

/** Browsers only offer their clipboard to pages with HTTPS, and a proxy in front of the page may do without. */
async function write(text: string): Promise<void> {
  if ('clipboard' in navigator) {
    await navigator.clipboard.writeText(text);
    return;
  }
  const before = document.activeElement;
  const field = document.createElement('textarea');
  field.className = 'spoken';
  field.value = text;
  // Nothing outside an open dialog can be selected.
  (document.querySelector('dialog[open]') ?? document.body).append(field);
  field.select();
  // oxlint-disable-next-line typescript/no-deprecated -- the only way without HTTPS
  const isCopied = document.execCommand('copy');
  field.remove();
  if (before instanceof HTMLElement) before.focus();
  if (!isCopied) throw new Error('the browser refuses');
}
