// The theme of the manual's site (build/manual): that of VitePress, in the window's colours and type.

import defaultTheme from 'vitepress/theme-without-fonts';
import '@fontsource-variable/inter/wght.css';
import '../styles/tokens.css';
import './manual.css';

/** The keys that a browser has, and the window of Help lacks. */
function onKey(event: KeyboardEvent): void {
  const { key, ctrlKey, metaKey, altKey, target } = event;
  if (target instanceof HTMLInputElement) return;
  if ((ctrlKey || metaKey) && key.toLowerCase() === 'f') {
    document.querySelector<HTMLElement>('.VPNavBarSearch button')?.click();
  } else if (altKey && (key === 'ArrowLeft' || key === 'ArrowRight')) {
    history.go(key === 'ArrowLeft' ? -1 : 1);
  } else return;
  event.preventDefault();
}

if (!import.meta.env.SSR && location.protocol === 'app:') addEventListener('keydown', onKey);

export const theme = defaultTheme;
