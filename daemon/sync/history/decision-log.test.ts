import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import { overrideKeys } from '../../store/overrides.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Pauses } from '../peers/pauses.ts';
import { DecisionLog } from './decision-log.ts';

it('reads and writes incidents in the format of earlier versions', async () => {
  const clock = new VirtualClock();
  const reason = because('policy-over', { cluster: 'b', policy: 'grace' });
  const tally = { count: 1, firstMs: clock.nowMs(), lastMs: clock.nowMs() };
  const incident = { id: 1, kind: 'silent', cluster: 'b', fromMs: 1, times: 1, reason };
  const state = new Map([
    ['incident/1', JSON.stringify({ ...incident, deeds: { removed: tally } })],
  ]);
  const log = new DecisionLog(
    {
      audit: { append: () => undefined, read: async () => [] },
      putState: (key, value) => state.set(key, value),
      deleteState: (key) => state.delete(key),
    },
    clock,
  );
  await log.load(state);
  log.add({ action: 'removed', cluster: 'b', service: 'orders', instance: 'i', reason });
  log.save();
  expect(JSON.parse(state.get('incident/1')!)).toEqual({
    ...incident,
    deeds: { removed: { ...tally, count: 2 } },
  });
});

it('hides a change of leader from earlier versions, and keeps it if they reuse its id', async () => {
  const state = new Map<string, string>();
  const store = {
    audit: { append: () => undefined, read: async () => [] },
    putState: (key: string, value: string) => state.set(key, value),
    deleteState: (key: string) => state.delete(key),
  };
  const open = () => new DecisionLog(store, new VirtualClock());
  const about = { cluster: '', service: '', instance: '', reason: because('lead-taken') };
  for (const action of ['lead-taken', 'paused']) open().note({ action, ...about });
  state.delete('alive');
  expect([...state.keys()]).toEqual(['incident-3/1', 'incident/1']);
  const log = open();
  await log.load(state);
  expect(log.incidents.map(({ kind }) => kind)).toEqual(['paused', 'leader']);
});

it.each([
  [`${overrideKeys.paused}b`, 'b'],
  [overrideKeys.pausedAll, ''],
])('begins and ends an incident when another replica sets %s', (key, site) => {
  const clock = new VirtualClock();
  // Neither a log entry nor an override is written for it.
  const [log, pauses] = [new DecisionLog({} as never, clock), new Pauses({} as never, clock)];
  const after = (value: string | undefined) => {
    pauses.take(key, value);
    log.paused(pauses, ['b', 'c']);
    return log.incidents.map((one) => [one.cluster, one.fromMs, one.toMs]);
  };
  expect(after('{"sinceMs":5}')).toEqual([[site, 5, undefined]]);
  expect(after(undefined)).toEqual([[site, 5, clock.nowMs()]]);
});
