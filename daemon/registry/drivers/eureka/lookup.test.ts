import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { EurekaApi } from './api.ts';
import type { Cached, Entry } from '../../assemble.ts';
import { createLookUp } from './lookup.ts';
import type { EurekaInstance } from './wire.ts';

function lookUpWith(api: Partial<EurekaApi>, isLoadBalanced = false) {
  const lookUp = createLookUp({
    api: { ...(api as EurekaApi), others: () => [] },
    clock: new VirtualClock(),
    contradicted: () => undefined,
    awaitsDelta: () => false,
    isLoadBalanced: () => isLoadBalanced,
    entryOf: () => ({}) as Entry<string>,
  });
  return (missing: readonly Cached<string>[]) =>
    lookUp(missing, { emit: () => undefined, flush: () => undefined });
}

const entryOf = (instanceId: string, more = {}) =>
  ({ data: 'ORDERS', instanceId, ...more }) as Cached<string>;

it('notices that an instance is gone, although Spring Security refuses calls with its id', async () => {
  const error = { kind: 'refused', status: 400, code: '', message: '' } as const;
  const lookUp = lookUpWith({
    instance: () => Promise.resolve({ ok: false, error }),
    application: () => Promise.resolve({ ok: true, value: [] }),
  });
  const entry = entryOf('%COMPUTERNAME%:orders:8080');
  expect(await lookUp([entry])).toMatchObject({ absent: [entry], error: undefined });
});

describe('three servers behind one address', () => {
  /** Only every third answer contains the instance `kept`. */
  function cluster() {
    let turn = 0;
    const instance = vi.fn<EurekaApi['instance']>((_app, id) => {
      const isKnown = id === 'kept' && ++turn % 3 === 0;
      const value = isKnown ? ({ id, metadata: {} } as EurekaInstance) : undefined;
      return Promise.resolve({ ok: true, value });
    });
    return { instance, lookUp: lookUpWith({ instance }, true) };
  }

  it('keep an instance that only one of them has', async () => {
    const [kept, gone] = [entryOf('kept'), entryOf('gone')];
    expect(await cluster().lookUp([kept, gone])).toMatchObject({ late: [kept], absent: [gone] });
  });

  it('are asked once about a deregistered instance, and about a copy', async () => {
    const { instance, lookUp } = cluster();
    const entries = [entryOf('left', { deregistered: true }), entryOf('copy', { origin: 'north' })];
    expect(await lookUp(entries)).toMatchObject({ absent: entries });
    expect(instance).toHaveBeenCalledTimes(2);
  });

  it('are not searched for each instance if all of them have lost everything', async () => {
    const { instance, lookUp } = cluster();
    const entries = Array.from({ length: 1_000 }, (_each, index) => entryOf(`gone-${index}`));
    expect((await lookUp(entries)).absent).toHaveLength(1_000);
    expect(instance.mock.calls.length).toBeLessThan(2_000);
  });
});
