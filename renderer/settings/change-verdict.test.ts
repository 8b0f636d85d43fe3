import { expect, it } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { healthOf, judgeChange } from './change-verdict.ts';

/** Each problem is `code subject severity`. */
function health(overall: string, problems: readonly string[], sites = ['shanghai']) {
  const conditions = problems.map((text) => {
    const [code, subject, severity] = text.split(' ');
    return { code, subject, severity };
  });
  const peers = sites.map((cluster) => ({ cluster, link: 'connected' }));
  return healthOf({ summary: { overall, conditions }, peers: { peers } } as unknown as State);
}

const silent = 'peer-silent wuhan warning';
const before = health('degraded', [silent]);

it.each(['no-leader beijing error', 'peer-silent chengdu warning', 'peer-silent wuhan error'])(
  'finds the new problem “%s” although the overall state is the same',
  (problem) => {
    const verdict = judgeChange(before, health('degraded', [silent, problem]));
    expect(verdict).toMatchObject({
      kind: 'new-problem',
      problem: { code: problem.split(' ')[0] },
    });
  },
);

it('finds a site that is no longer connected before it is reported as silent', () => {
  const verdict = judgeChange(before, health('degraded', [silent], []));
  expect(verdict).toEqual({ kind: 'sites-lost', sites: ['shanghai'] });
});

it('approves nothing while the state is unknown', () => {
  for (const now of [healthOf(undefined), health('unknown', [silent]), health('starting', [])]) {
    expect(judgeChange(before, now)).toEqual({ kind: 'unknown' });
  }
});

it('counts the old problems, but neither notices nor the pending restart', () => {
  const now = health('degraded', [silent, 'pool-local - info', 'config-restart - warning']);
  expect(judgeChange(before, now)).toEqual({ kind: 'no-worse', remaining: 1 });
});
