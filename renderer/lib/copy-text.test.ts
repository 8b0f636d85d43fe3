import { afterEach, expect, it, vi } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { defineRunes } from './runes.fixture.ts';

afterEach(() => {
  vi.unstubAllGlobals();
});

it.each([
  [true, 'Copied.'],
  [false, 'The browser did not copy the text.'],
])('copies without HTTPS, too, and says whether it did (%s)', async (isAllowed, said) => {
  defineRunes();
  const { copyText } = await import('./copy-text.ts');
  const { toasts } = await import('./toasts.svelte.ts');
  const field = { value: '', select: vi.fn(), remove: vi.fn() };
  vi.stubGlobal('navigator', {});
  vi.stubGlobal('HTMLElement', vi.fn());
  vi.stubGlobal('document', {
    activeElement: null,
    body: { append: vi.fn() },
    querySelector: () => null,
    createElement: () => field,
    execCommand: () => isAllowed,
  });
  await copyText('44DG8-ZR000', createTranslator('en'));
  expect(field.value).toBe('44DG8-ZR000');
  expect(toasts.shownIn().at(-1)?.text).toBe(said);
});
