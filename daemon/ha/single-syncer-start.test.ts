import { expect, it, vi } from 'vitest';
import type { GossipPool, IncomingQuery } from '../mesh/gossip/pool.ts';
import type { RegistryDriver } from '../registry/driver.ts';
import { silentLogger as logger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import type { Coordinator, CoordinatorContext } from './coordinator.ts';
import { answerStartingSingle, awaitingReplicas } from './single-syncer-start.ts';

function createSite() {
  const clock = new VirtualClock();
  const state = new Map<string, string>();
  const store = {
    loadState: async () => state,
    putState: (key: string, value: string) => void state.set(key, value),
    deleteState: (key: string) => void state.delete(key),
  };
  const view = { replicas: [] as { name: string; status: string }[] };
  const giveWay = vi.fn(async () => false);
  let answer: (query: IncomingQuery) => unknown = () => undefined;
  const replicaStore = { putState: () => undefined };
  answerStartingSingle({ answer: (_name, given) => (answer = given) }, replicaStore, giveWay);
  const query: GossipPool['query'] = async (name, payload) => {
    const response = (await answer({ name, payload, from: 'one' })) as Uint8Array | undefined;
    return { acks: [], responses: response ? [{ from: 'two', payload: response }] : [], asked: 1 };
  };

  /** Starts the single syncer, and asks its driver for one call of each kind. Returns the calls that get through. */
  async function start(): Promise<readonly string[]> {
    const calls: string[] = [];
    const record = (name: string) => async () => void calls.push(name);
    const plain = { store, start: () => undefined } as unknown as Coordinator;
    const single = await awaitingReplicas(plain, { clock, logger });
    const driver = single.fence({
      putInstance: record('put'),
      removeInstance: record('remove'),
      renew: record('renew'),
    } as unknown as RegistryDriver);
    const { signal } = new AbortController();
    void driver.putInstance({} as never, { properties: {} } as never, signal);
    void driver.removeInstance({} as never, 'far', signal);
    void driver.renew([], signal);
    const membership = { view, onChange: () => undefined };
    single.start({
      pool: { node: 'one' },
      queries: { query },
      membership,
    } as unknown as CoordinatorContext);
    await clock.advanceAsync(1);
    return calls;
  }
  return { clock, view, giveWay, start };
}

async function restartBesideReplica() {
  const site = createSite();
  site.view.replicas = [{ name: 'two', status: 'alive' }];
  expect(await site.start()).toEqual(['put', 'remove', 'renew']);
  site.view.replicas = [];
  return { ...site, calls: await site.start() };
}

it('only renews until the replica has stopped writing, and plans a removal again', async () => {
  const { clock, view, giveWay, calls } = await restartBesideReplica();
  await clock.advanceAsync(1_000);
  view.replicas = [{ name: 'two', status: 'alive' }];
  await clock.advanceAsync(1_000);
  expect(giveWay).toHaveBeenCalledWith('one');
  expect(calls).toEqual(['renew']);
  giveWay.mockResolvedValue(true);
  await clock.advanceAsync(200);
  expect(calls).toEqual(['renew', 'put']);
});

it('waits only once for replicas that are gone', async () => {
  const { clock, calls, start } = await restartBesideReplica();
  await clock.advanceAsync(4_000);
  expect(calls).toEqual(['renew']);
  await clock.advanceAsync(2_000);
  expect(calls).toEqual(['renew', 'put']);
  expect(await start()).toEqual(['put', 'remove', 'renew']);
});
