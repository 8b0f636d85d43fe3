import { expect, it } from 'vitest';
import { key, refOf } from '../../writer/writer.fixture.ts';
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
