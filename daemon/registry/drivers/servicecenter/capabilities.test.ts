// What a server does to leases: 2.x raises health checks to the minimum values in its settings.

import { expect, it } from 'vitest';
import type { Instance } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { Cache } from '../../informer/cache.ts';
import { createApi } from './api.ts';
import { findCapabilities, type Capabilities } from './capabilities.ts';
import { ok, refused } from './driver.fixture.ts';
import { MongoDb } from './mongodb.ts';
import { Protections } from './protections.ts';
import { createServerDefaults } from './server-defaults.ts';
import { createSink } from './sink.ts';

const tenant = { domain: 'default', project: 'default' };
const { signal } = new AbortController();

/** A 2.x whose only instance is `there`. It shows `settings` to administrators only. */
function serverOf(settings: object | undefined, there?: Instance) {
  const writes: string[] = [];
  const api = createApi({
    address: '',
    close: async () => undefined,
    async call({ method, path }) {
      if (path === '/v4/default/registry/version') return ok({ version: '2.2.0' });
      if (path.endsWith('/admin/dump?options=config')) {
        return settings === undefined ? refused(403, '403205') : ok({ appConf: settings });
      }
      if (path.endsWith('/heartbeats')) return ok({ instances: [] });
      if (method !== 'GET') writes.push(`${method} ${path}`);
      return there === undefined ? refused(400, '400012') : ok({ instance: there });
    },
  });
  return { api, writes };
}

async function capabilitiesFor(settings: object | undefined): Promise<Capabilities> {
  const found = await findCapabilities(serverOf(settings).api, tenant);
  if (!found.ok) throw new Error(JSON.stringify(found.error));
  return found.value;
}

it('knows the settings of a 2.x that change leases', async () => {
  const minimum = {
    'registry.instance.minInterval': '1m10s',
    'registry.instance.minTimes': 4,
    'registry.instance.ttl': 600,
  };
  expect(await capabilitiesFor(minimum)).toMatchObject({
    healthFloor: { interval: 70, times: 4 },
    floorIsSure: true,
    ttlSeconds: 600,
  });
  const floor = { healthFloor: { interval: 5, times: 3 }, ttlSeconds: undefined };
  expect(await capabilitiesFor({})).toMatchObject({ ...floor, floorIsSure: true });
  expect(await capabilitiesFor(undefined)).toMatchObject({ ...floor, floorIsSure: false });
});

it('recognises a 2.x by an account that may use only some services', async () => {
  const api = createApi({
    address: '',
    close: async () => undefined,
    async call({ path }) {
      if (path.endsWith('/version')) return ok({ version: '2.2.0' });
      // It knows neither the service of the heartbeat nor its labels.
      return path.endsWith('/heartbeats')
        ? { ...refused(401, '401201'), message: 'no valid resouce scope' }
        : refused(403, '403205');
    },
  });
  const floor = { interval: 5, times: 3 };
  expect(await findCapabilities(api, tenant)).toMatchObject({ value: { healthFloor: floor } });
});

it('does not replace a copy again and again because the server raises its health check', async () => {
  const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
  const copy: Instance = {
    serviceId: 's',
    instanceId: 'i',
    endpoints: ['rest://10.0.0.1:80'],
    hostName: 'host',
    status: 'UP',
    version: '1.0.0',
    dataCenterInfo: undefined,
    properties: stampInstance({}, stamp, undefined),
    healthCheck: { mode: 'push', port: 0, interval: 10, times: 3, url: '' },
  };
  const raised = { mode: 'push', port: 0, interval: 15, times: 3, url: '' } as const;
  const key = { ...tenant, environment: '', app: 'a', name: 'n', version: '1.0.0' };
  const put = async (settings: object | undefined): Promise<readonly string[]> => {
    const server = await capabilitiesFor(settings);
    const existing = { ...copy, healthCheck: raised };
    const { api, writes } = serverOf(settings, existing);
    const capabilities = (): Capabilities => server;
    const sink = createSink({
      api,
      clock: new VirtualClock(),
      capabilities,
      keepsAccessLists: () => false,
      mongodb: new MongoDb(api, capabilities),
      defaults: createServerDefaults(capabilities, () => 0),
      informer: { wrote: () => undefined, deleted: () => undefined, cacheOf: () => new Cache() },
      logger: silentLogger,
      lacks: () => false,
      lacksService: () => false,
      creating: () => undefined,
      detailsWritten: () => undefined,
      protections: new Protections({
        clock: new VirtualClock(),
        capabilities: () => undefined,
        count: () => undefined,
      }),
    });
    const ref = { ...tenant, serviceId: 's', instanceId: 'i' };
    const result = await sink.put(
      { intent: 'put', ref, key, copy, existing, confirmed: true, service: undefined },
      signal,
    );
    expect(result).toEqual(writes.length === 0 ? 'unchanged' : { ok: true, value: undefined });
    return writes;
  };
  expect(await put({ 'registry.instance.minInterval': '15s' })).toEqual([]);
  expect(await put(undefined)).toEqual([]);
  // The application itself had the longer one before.
  expect(await put({})).not.toEqual([]);
});
