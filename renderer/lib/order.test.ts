import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { defineRunes } from './runes.fixture.ts';

const say = createTranslator('en');

beforeEach(() => {
  vi.useFakeTimers();
  defineRunes();
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('does not claim that a command failed if only its answer was lost', async () => {
  const { carryOut } = await import('./order.ts');
  const { toasts } = await import('./toasts.svelte.ts');
  for (const code of ['unreachable', 'control.no-answer']) {
    const lost = new RemoteError({ code, parameters: {}, message: '' });
    expect(await carryOut(Promise.reject(lost), say, () => 'Done.')).toBe(false);
    expect(toasts.shownIn().at(-1)?.text).toContain('it is unknown whether this was done');
  }
});

it('keeps a failure in view while other notes come and go', async () => {
  const { toasts } = await import('./toasts.svelte.ts');
  toasts.failed('refused', '');
  for (const text of ['1', '2', '3', '4', '5']) toasts.done(text);
  expect(toasts.shownIn().map(({ text }) => text)).toContain('refused');
});

it('shows only the last failure, until the next command', async () => {
  const { carryOut } = await import('./order.ts');
  const { toasts } = await import('./toasts.svelte.ts');
  const failures = () => toasts.shownIn().flatMap(({ tone, text }) => (tone === 'bad' ? text : []));
  for (const text of ['first', 'second', 'second']) toasts.failed(text, '');
  expect(failures()).toEqual(['second']);
  await carryOut(Promise.resolve(), say, () => 'Done.');
  expect(failures()).toEqual([]);
});

it('shows a failure in the topmost dialog, and behind it if that closes by itself', async () => {
  const { toasts } = await import('./toasts.svelte.ts');
  const [lower, upper] = [toasts.enter(), toasts.enter()];
  const places = () =>
    [undefined, lower].map((id) => toasts.shownIn(id).some(({ text }) => text === 'refused'));
  toasts.failed('refused', '');
  expect(toasts.shownIn(upper)).toMatchObject([{ text: 'refused' }]);
  expect(places()).toEqual([false, false]);
  toasts.leave(upper);
  expect(places()).toEqual([false, true]);
  toasts.leave(lower);
  expect(places()[0]).toBe(true);
});
