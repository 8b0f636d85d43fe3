import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import { Incidents } from './incidents.ts';
import { siteIncidents } from './site-incidents.ts';

/** A step is `leads`, or an action with its minute. */
function replica(...steps: string[]) {
  const incidents = new Incidents();
  incidents.setFollowing(true);
  for (const [action = '', minute] of steps.map((step) => step.split(' '))) {
    const about = { cluster: 'b', service: '', instance: '', reason: because('policy-over') };
    if (action === 'leads') incidents.setFollowing(false);
    else incidents.take({ ...about, action, timeMs: Number(minute) * 60_000 });
  }
  return incidents.all;
}

const site = (former: string[], leader: string[]) =>
  siteIncidents(
    new Map([
      ['bj-1', replica(...former)],
      ['bj-2', replica(...leader)],
    ]),
    'bj-2',
  ).map(({ kind, fromMs, toMs, counters }) => [
    kind,
    fromMs / 60_000,
    toMs && toMs / 60_000,
    counters.removed?.count,
  ]);

it('tells a silence once, with the removals of both leaders and its first end', () => {
  const former = ['leads', 'silent 1', 'removed 2', 'heard 90'];
  const leader = ['silent 1', 'leads', 'lead-taken 3', 'removed 4', 'heard 5', 'silent 20'];
  expect(site(former, leader)).toEqual([
    ['silent', 20, undefined, undefined],
    ['leader', 3, 3, undefined],
    ['silent', 1, 5, 2],
  ]);
});

it('leaves out what only one follower has seen, unless that took the lead meanwhile', () => {
  expect(site(['silent 1'], ['leads'])).toEqual([]);
  expect(site([], ['silent 1', 'leads'])).toHaveLength(1);
});
