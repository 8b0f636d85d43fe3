import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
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
