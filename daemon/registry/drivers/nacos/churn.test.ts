// What writes and read-backs cost a Nacos while a service keeps changing, and what a former leader leaves alone.

import { expect, it } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { fenced } from '../../background-writes.fixture.ts';
import { createRegistrar } from './registrar.ts';
import type { NacosApi } from './api.ts';
import { currentGeneration } from './negotiation.ts';
import { encodeInstance } from './codec.ts';
import { WriteHistory } from './write-history.ts';
import { identityFor } from './service-id.ts';
import { ServiceLists } from './service-lists.ts';
import { copyOf, never, orders } from './site.fixture.ts';
import type { NacosInstance } from './wire.ts';

const copy = (id: number, parked = false): NacosInstance =>
  encodeInstance(copyOf(id), identityFor(orders, ['default']), undefined, parked);

function setUp(listed: readonly NacosInstance[]) {
  const clock = new VirtualClock();
  const calls: string[] = [];
  const answer =
    <T>(name: string, value: (instance: NacosInstance) => T) =>
    async (instance: NacosInstance) => {
      calls.push(name);
      await sleep(clock, 10);
      return { ok: true, value: value(instance) };
    };
  const occupant = ({ intervalMs }: NacosInstance) => ({ intervalMs });
  const api = {
    generation: () => currentGeneration,
    service: answer('list', () => listed),
    renew: answer('renew', occupant),
    claim: answer('claim', occupant),
    deregister: answer('deregister', () => undefined),
  } as unknown as NacosApi;
  const history = new WriteHistory(clock);
  const { background, term } = fenced();
  const registrar = createRegistrar({
    api,
    history,
    lists: new ServiceLists(api, history, clock),
    clock,
    background,
    hasNativeAt: () => false,
    onDeregistered: () => undefined,
    onRemovalReplicated: () => undefined,
  });
  const finish = (work: Promise<unknown>) => Promise.all([work, clock.advanceAsync(10_000)]);
  return { registrar, history, calls, term, finish };
}

it('reads a copy back without waiting for other writes to its service', async () => {
  const { registrar, history, calls, finish } = setUp([copy(1)]);
  for (const id of [1, 2]) history.recordRegistration(copy(id));
  await finish(registrar.listVisible(copy(1), new Set(['copy-1']), never));
  expect(calls).toEqual(['list']);
});

it('lists a service once for all removals that are under way', async () => {
  const copies = Array.from({ length: 30 }, (_, index) => copy(index + 1));
  const { registrar, calls, finish } = setUp(copies);
  await finish(Promise.all(copies.map((each) => registrar.list(each, never))));
  expect(calls).toEqual(['list']);
});

it.each([
  [true, ['list', 'claim', 'deregister']],
  [false, ['list']],
])('moves a parked copy only in the leader (%s)', async (leads, expected) => {
  const { registrar, calls, term, finish } = setUp([copy(2, true)]);
  term.leads = leads;
  await finish(registrar.tryUnpark(copy(2), 'copy-2', never));
  expect(calls).toEqual(expected);
});
