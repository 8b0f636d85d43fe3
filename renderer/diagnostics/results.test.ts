import { expect, it } from 'vitest';
import { renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { groupsOf, judgeResults, type Result } from './results.ts';

const resultsOf = (statuses: Readonly<Record<string, string>>): readonly Result[] =>
  Object.entries(statuses).map(([id, status]) => {
    return { id, status, text: undefined, remedy: undefined, durationMs: 0, atMs: 0 };
  });

it('lists problems first, and other sites before this one', () => {
  const results = resultsOf({
    etcd: 'skipped',
    'disk-space': 'warn',
    store: 'ok',
    'peer:wuhan': 'warn',
    'peer:shanghai': 'ok',
    registry: 'fail',
    peers: 'warn',
  });
  expect(groupsOf(results).map(({ name, results }) => [name, results.map(({ id }) => id)])).toEqual(
    [
      ['problem', ['registry', 'peers', 'peer:wuhan', 'disk-space']],
      ['sites', ['peer:shanghai']],
      ['here', ['store']],
      ['skipped', ['etcd']],
    ],
  );
});

it.each([
  [{ store: 'ok', etcd: 'skipped' }, 'done', 'good', 'The checks found no problem'],
  [{ store: 'ok' }, 'running', 'busy', 'Running the checks'],
  [{ store: 'ok' }, 'broken', 'unknown', 'The checks did not finish'],
  [{}, 'done', 'unknown', 'The checks did not finish'],
  [{ store: 'ok', ports: 'warn' }, 'done', 'warn', '1 check needs attention'],
  [{ store: 'fail', ports: 'warn' }, 'broken', 'bad', '1 check has failed'],
  [{ store: 'ok', peers: 'fail', 'peer:a': 'warn' }, 'done', 'bad', 'No other site answers'],
] as const)('gives the verdict for %o, %s', (statuses, run, tone, headline) => {
  const verdict = judgeResults(resultsOf(statuses), run);
  expect([verdict.tone, renderText(verdict.text, createTranslator('en'), 0)]).toEqual([
    tone,
    headline,
  ]);
});
