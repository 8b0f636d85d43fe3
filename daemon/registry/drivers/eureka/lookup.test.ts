import { describe, expect, it, vi } from 'vitest';
import type { EurekaApi } from './api.ts';
import type { Entry } from './mirror.ts';
import { createSecondLook } from './lookup.ts';
import type { EurekaInstance } from './wire.ts';

function lookWith(api: Partial<EurekaApi>, isCommonAddress = false) {
  return createSecondLook({
    api: api as EurekaApi,
    others: () => [],
    isCommonAddress: () => isCommonAddress,
    found: () => undefined,
  });
}

const entryOf = (instanceId: string, more = {}) =>
  ({ app: 'ORDERS', instanceId, ...more }) as Entry;

it('notices that an instance is gone, although Spring Security refuses calls with its id', async () => {
  const trouble = { kind: 'refused', status: 400, code: '', message: '' } as const;
  const look = lookWith({
    instance: () => Promise.resolve({ ok: false, error: trouble }),
    application: () => Promise.resolve({ ok: true, value: [] }),
  });
  const entry = entryOf('%COMPUTERNAME%:orders:8080');
  expect(await look([entry])).toMatchObject({ absent: [entry], trouble: undefined });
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
    return { instance, look: lookWith({ instance }, true) };
  }

  it('keep an instance that only one of them has', async () => {
    const [kept, gone] = [entryOf('kept'), entryOf('gone')];
    expect(await cluster().look([kept, gone])).toMatchObject({ late: [kept], absent: [gone] });
  });

  it('are asked once about a deregistered instance, and about a copy', async () => {
    const { instance, look } = cluster();
    const entries = [entryOf('left', { deregistered: true }), entryOf('copy', { from: 'north' })];
    expect(await look(entries)).toMatchObject({ absent: entries });
    expect(instance).toHaveBeenCalledTimes(2);
  });

  it('are not searched for each instance if all of them have lost everything', async () => {
    const { instance, look } = cluster();
    const entries = Array.from({ length: 1_000 }, (_each, index) => entryOf(`gone-${index}`));
    expect((await look(entries)).absent).toHaveLength(1_000);
    expect(instance.mock.calls.length).toBeLessThan(2_000);
  });
});
