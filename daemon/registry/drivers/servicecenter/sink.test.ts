// Replaces a copy at a registry that takes a registration for a heartbeat of the lease that it has just ended.

import { expect, it } from 'vitest';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import type { Instance } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { codes, createApi } from './api.ts';
import type { Call, Client } from './client.ts';
import { createInstanceWriter, type InstanceWriterParts } from './sink.ts';
import { decodeInstance } from './wire.ts';

const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
const copy: Instance = {
  ...sampleInstance({ instanceId: 'copy', serviceId: 's' }),
  properties: stampInstance({}, stamp, undefined),
};

/** Changes the host of the copy, while the registry ignores so many registrations of it. */
async function replace(ignored: number, tries = 1, ofRemoval: object = { kind: 'ok' }) {
  const stored = new Map([['copy', copy]]);
  let [left, fewest] = [ignored, 1];
  const api = {
    instance: async (_tenant: unknown, _service: string, id: string) => ({
      ok: true,
      value: stored.get(id),
    }),
    async raw(_tenant: unknown, method: string, path: string, body = '') {
      if (method === 'DELETE') stored.delete(path.slice(path.lastIndexOf('/') + 1));
      else {
        const instance = decodeInstance({ ...JSON.parse(body).instance, serviceId: 's' });
        if (instance.instanceId === 'copy' && left > 0) left -= 1;
        else stored.set(instance.instanceId, instance);
      }
      fewest = Math.min(fewest, stored.size);
      return method === 'DELETE' ? ofRemoval : { kind: 'ok' };
    },
  };
  const nothing = (): undefined => undefined;
  const writer = createInstanceWriter({
    api,
    habits: { renewed: nothing, normalise: (instance: Instance) => instance },
    nowMs: () => 0,
    server: nothing,
    isUnknown: () => false,
    registered: nothing,
    takenOut: nothing,
  } as unknown as InstanceWriterParts);
  const moved = { ...copy, hostName: 'moved' };
  const put = () => writer.putInstance(sampleService(), moved, new AbortController().signal);
  let result = await put();
  for (let count = 1; count < tries; count += 1) result = await put();
  return { result, fewest, hosts: [...stored].map(([id, { hostName }]) => `${id} ${hostName}`) };
}

it('registers the copy again, and consumers find it all the time', async () => {
  expect(await replace(1)).toMatchObject({
    result: { ok: true },
    fewest: 1,
    hosts: ['copy moved'],
  });
});

it('also does that if the old copy expired just before its removal', async () => {
  const gone = { kind: 'refused', status: 400, code: codes.instanceGone, message: '' };
  expect(await replace(1, 1, gone)).toMatchObject({ result: { ok: true }, hosts: ['copy moved'] });
});

it('leaves the stand-in and asks for a retry if the copy is never stored', async () => {
  expect(await replace(Infinity)).toMatchObject({
    result: { ok: false, failure: { code: 'server-error', retry: true } },
    fewest: 1,
    hosts: ['next-copy moved'],
  });
});

it('also makes sure of a later registration, while the old lease may be cached', async () => {
  expect(await replace(4, 2)).toMatchObject({
    result: { ok: true },
    hosts: ['next-copy moved', 'copy moved'],
  });
});

it('leaves the connections for reads to the feed while it removes a copy', async () => {
  const calls: string[] = [];
  const call = async ({ method, use }: Call) => {
    calls.push(`${method} ${use}`);
    return { kind: 'ok', status: 200, body: { instance: copy }, summary: '' };
  };
  const writer = createInstanceWriter({
    api: createApi({ call } as Client),
    nowMs: () => 0,
    takenOut: () => undefined,
  } as unknown as InstanceWriterParts);
  const ref = { domain: 'default', project: 'default', serviceId: 's', instanceId: 'copy' };
  await writer.removeInstance(ref, 'south', new AbortController().signal);
  expect(calls).toEqual(['GET write', 'DELETE write']);
});
