import { expect, it, vi } from 'vitest';
import { key, ok, refOf, signal } from '../../writer/writer.fixture.ts';
import { identityFor, idsWith, serviceIdOf } from './service-id.ts';
import { createSink, type SinkOptions } from './sink.ts';

it('recognises the stale registration of a removed copy under an earlier version of its service', () => {
  const settings = { addresses: [{}, {}], copyType: 'ephemeral', persistentServices: [] };
  const options = {
    ids: idsWith('DEFAULT_GROUP'),
    settings,
    context: {},
  } as unknown as SinkOptions;
  const { replicas } = createSink(options);
  const keyIn = (change: object) =>
    replicas?.keyOf?.({
      ...refOf(),
      serviceId: serviceIdOf(identityFor({ ...key, ...change }, ['default'])),
    });
  expect(keyIn({ version: '2.0.0' })).toBe(keyIn({ version: '3.0.0' }));
  expect(keyIn({ name: 'billing' })).not.toBe(keyIn({}));
});

it('finds out with one request which of many services do not exist', async () => {
  const identityOf = (name: string) => identityFor({ ...key, name }, ['default']);
  const counts = vi.fn(() => ok([{ location: identityOf('listed').location }]));
  const { services } = createSink({
    api: { counts },
    ids: idsWith('DEFAULT_GROUP'),
    settings: { addresses: [], copyType: 'ephemeral', persistentServices: [] },
    history: { hasRecentIn: (group: string) => group.includes('written') },
    context: { informer: { cache: { sizeOf: () => 0 } } },
  } as unknown as SinkOptions);
  const lacks = async (name: string) =>
    services.kind === 'implied' && services.lacks?.(serviceIdOf(identityOf(name)), signal);
  expect(await Promise.all(['new', 'listed', 'written'].map(lacks))).toEqual([true, false, false]);
  expect(counts).toHaveBeenCalledOnce();
});
