import { expect, it } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { createTranslator } from '../../proto/translate.ts';
import { trayView, wholeSentence } from './tray-view.ts';

const process = { pid: 7, sinceMs: 0, restarts: 0, reason: '', lastLines: [] };

it('lists a silent site among two hundred, and counts those that it leaves out', () => {
  const peers = Array.from({ length: 200 }, (_, at) => ({
    cluster: `site-${at}`,
    link: at === 150 ? 'silent' : 'connected',
    paused: false,
  }));
  const known = {
    process: { ...process, state: 'running' as const },
    state: { peers: { peers } } as unknown as State,
  };
  const { menu } = trayView(known, createTranslator('en'), 0);
  const labels = menu.flatMap((entry) => (entry.kind === 'line' ? [entry.label] : []));
  expect(labels[1]).toBe('site-150: silent');
  expect(labels.at(-1)).toBe('180 more sites');
  expect(labels.length).toBeLessThan(30);
});

it.each([
  ['degraded', 'The syncer is running, but does not answer.'],
  ['attached', 'The syncer is running (started elsewhere): it does not answer.'],
] as const)('says once that a syncer does not answer (%s)', (state, sentence) => {
  const known = { process: { ...process, state, reason: 'silent' }, state: undefined };
  expect(wholeSentence(known, createTranslator('en'), 0)).toBe(sentence);
});

it('says that a syncer has crashed while it waits to restart it', () => {
  const known = {
    process: { ...process, state: 'starting', reason: 'crashed' },
    state: undefined,
  } as const;
  expect(wholeSentence(known, createTranslator('en'), 0)).toBe(
    'The syncer is starting: it ended unexpectedly, and is being restarted.',
  );
});
