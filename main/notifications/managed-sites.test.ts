import { expect, it } from 'vitest';
import type { ManagedSite, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { settingsSchema } from '../../proto/ipc/settings.ts';
import { FailingPool } from '../../proto/status/failing-pool.fixture.ts';
import { holding, managedOf, missing, registryDown } from '../../proto/status/fleet.fixture.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { conditionOf, nowMs, stateOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { causesOf, createNoticePolicy } from './notice-policy.ts';
import { chooseWords, routeOf } from './notice-text.ts';

const t = createTranslator('en');
const wanted = settingsSchema.parse({}).notifications;
const process = {
  state: 'running',
  pid: 7,
  sinceMs: nowMs,
  restarts: 0,
  reason: '',
  lastLines: [],
} as const;

/** Returns the notifications of situations that last for two minutes each. */
function notified(situations: readonly ManagedSite[][], state?: State): string[] {
  const policy = createNoticePolicy();
  return situations.flatMap((managed, index) => {
    const causes = causesOf(process, state, managed);
    return [0, 10_000, 60_000]
      .flatMap((ms) => policy.update(causes, wanted, false, index * 120_000 + ms).show)
      .map(
        (cause) =>
          `${chooseWords(cause, { process, state }, t, nowMs).title} > ${routeOf(cause, true)}`,
      );
  });
}

it('notifies once for one cause, also if this site has it too', () => {
  const sites = [managedOf('a', holding), managedOf('b', holding), managedOf('c', registryDown)];
  const conditions = [conditionOf('held-removals', 'hub'), conditionOf('peer-origin-unknown', 'c')];
  expect(notified([sites], stateOf({ ...holding, conditions }))).toEqual([
    '3 sites need you > all-sites',
    'c needs you > settings?key=registry.addresses&at=c',
  ]);
});

it('names the site that all others miss', () => {
  const sites = [
    managedOf('a', missing('c')),
    managedOf('b', missing('c')),
    asAway(managedOf('c')),
  ];
  expect(notified([sites])).toEqual(['c is offline since 16:47 > all-sites']);
});

it.each([
  ['dead', 'hub', ['hub is offline since 16:42, so 3 edges cannot reach each other > all-sites']],
  ['stopped', 'hub', ['hub was stopped at 16:42, so 3 edges cannot reach each other > all-sites']],
  ['stopped', 'lab-1', []],
  ['paused', 'lab-1', []],
] as const)('says at most one thing when a site is %s: %s', (kind, site, notices) => {
  const pool = new FailingPool({ hubs: 1, edges: 3, isDialable: true }).inject({ kind, site });
  expect(notified([pool.fleet().map(({ managed }) => managed!)])).toEqual(notices);
});

it('repeats nothing after this machine was cut off, and says nothing from an old report', () => {
  const [a, b] = [managedOf('a', holding), managedOf('b', holding)];
  const cutOff = [asAway(a), asAway(b)];
  const lost = 'This computer is cut off from all sites since 16:52 > all-sites';
  expect(notified([cutOff])).toEqual([lost]);
  expect(notified([[a, b], cutOff, [a, asAway(b)], [a, b]])).toEqual([
    '2 sites need you > all-sites',
    lost,
  ]);
  expect(notified([[a], [managedOf('a')], [a]])).toHaveLength(2);
});

it('sums up what has happened while this machine slept', () => {
  const codes = ['store-trouble', 'no-leader', 'leases-late', 'name-taken', 'etcd-away'] as const;
  const sites = codes.map((code, at) =>
    managedOf(`lab-${at}`, { conditions: [conditionOf(code)] }),
  );
  expect(notified([sites]).slice(2)).toEqual(['Your sites report more problems > all-sites']);
});
