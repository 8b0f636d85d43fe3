// The script of the manual's pages (build/manual-page.ts): the search and its keys.

import '@fontsource-variable/inter/wght.css';
import '../styles/tokens.css';
import '../styles/base.css';
import './manual.css';
import { excerptOf, searchManual, type Section } from './search.ts';

function find<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, within: ParentNode = document) {
  const found = within.querySelector(tag);
  if (found === null) throw new Error(`the page has no ${tag}`);
  return found;
}

function create<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, ...children: (Node | string)[]) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

const field = find('input');
const article = find('article');
const results = find('section');
const status = find('p', results);
const indexUrl = new URL('sections.js', import.meta.url).href;

async function search(): Promise<void> {
  const index = (await import(indexUrl)) as { default: readonly Section[] };
  const query = field.value.trim();
  const found = searchManual(index.default, query, document.documentElement.lang);
  showResults(query !== '');
  find('ol', results).replaceChildren(...found.map((section) => resultOf(section, query)));
  status.textContent = found.length === 0 ? (status.dataset.none ?? '') : '';
  results.scrollTo(0, 0);
}

function resultOf({ locale, url, title, heading, text }: Section, query: string): HTMLElement {
  const link = create('a', heading === title ? title : `${title} › ${heading}`);
  link.href = url;
  const [before, match, after] = excerptOf(text, query);
  const item = create('li', link, create('p', before, create('mark', match), after));
  item.lang = locale;
  return item;
}

function showResults(areShown: boolean): void {
  results.hidden = !areShown;
  // It stays in the layout, and so keeps its position.
  article.inert = areShown;
}

function closeSearch(): void {
  field.value = '';
  showResults(false);
}

function onKey(event: KeyboardEvent): void {
  const { key, ctrlKey, metaKey, altKey, target } = event;
  if (event.isComposing) return;
  if (ctrlKey || metaKey ? /^[fk]$/i.test(key) : key === '/' && target !== field) {
    field.focus();
    field.select();
  } else if (key === 'Escape') {
    closeSearch();
    article.focus();
  } else if (article.inert && (key === 'ArrowDown' || key === 'ArrowUp')) {
    const stops = [field, ...results.querySelectorAll('a')];
    stops[stops.findIndex((stop) => stop === target) + (key === 'ArrowDown' ? 1 : -1)]?.focus();
  } else if (altKey && target !== field && (key === 'ArrowLeft' || key === 'ArrowRight')) {
    history.go(key === 'ArrowLeft' ? -1 : 1);
  } else return;
  event.preventDefault();
}

field.addEventListener('input', () => void search());
find('form').addEventListener('submit', (event) => {
  event.preventDefault();
  void search().then(() => results.querySelector('a')?.click());
});
addEventListener('keydown', onKey);
// A link to this page loads nothing anew.
addEventListener('hashchange', closeSearch);
addEventListener('click', ({ target }) => {
  if (target instanceof HTMLAnchorElement) closeSearch();
});
document.querySelector('[aria-current]')?.scrollIntoView({ block: 'center' });
article.focus();
