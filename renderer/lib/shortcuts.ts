// Keys that work everywhere: Ctrl+1…9 (⌘ on a Mac) for the pages, Ctrl+, for the settings, Ctrl+K for the search, and `/`
// for the filter of a page. Panels and dialogs handle Escape themselves.

import { whyBox } from '../why/why-box.svelte.ts';
import { pages, router, type MainPage } from './router.svelte.ts';

/** Listens until the signal aborts. */
export function installShortcuts(signal: AbortSignal): void {
  addEventListener('keydown', onKey, { signal });
}

/** There are only nine digits, and Move is needed least often. */
const numbered: readonly MainPage[] = pages.filter((page) => page !== 'move');

/** Returns the key that opens a page together with Ctrl, if it has one. */
export function keyOf(page: MainPage): string | undefined {
  if (page === 'settings') return ',';
  return numbered.includes(page) ? String(numbered.indexOf(page) + 1) : undefined;
}

function onKey(event: KeyboardEvent): void {
  if (event.defaultPrevented) return;
  const isCommand = (event.ctrlKey || event.metaKey) && !event.altKey;
  if (isCommand && event.key.toLowerCase() === 'k') {
    event.preventDefault();
    whyBox.open();
    return;
  }
  const page = pages.find((each) => keyOf(each) === event.key);
  if (isCommand && page !== undefined) {
    event.preventDefault();
    router.go(page);
    return;
  }
  if (event.key === '/' && !event.ctrlKey && !event.metaKey && !isTyping(event.target)) {
    const filter = document.querySelector<HTMLInputElement>('[data-filter]');
    if (filter === null) return;
    event.preventDefault();
    filter.focus();
    filter.select();
  }
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.closest('input, textarea, select') !== null;
}
