// A real Eureka, without its response cache. It has no watch, so its bare reader polls the delta.

import { fastServer, startEureka as startServer } from '../../../interop/eureka/eureka-server.ts';
import { serverPids } from '../../process-tree.ts';
import { generated, metadata, type Registry } from '../registry.ts';
import { Http, repeat, type Call, type Json } from './http.ts';

/** By default, a delta repeats the changes of three minutes, so the server would not be idle for that long. */
const shortDelta = [
  '--eureka.server.retentionTimeInMSInDeltaQueue=5000',
  '--eureka.server.deltaRetentionTimerIntervalInMs=1000',
];
/** The fields of an answer that a registration accepts. */
const fields = [
  ...['instanceId', 'hostName', 'app', 'ipAddr', 'status', 'port', 'securePort', 'vipAddress'],
  ...['secureVipAddress', 'dataCenterInfo', 'metadata', 'lastDirtyTimestamp'],
];

export async function startEureka(): Promise<Registry<Call>> {
  const server = await startServer([...fastServer, ...shortDelta]);
  const http = new Http(server.url);
  const pathOf = (name: string): string => `/apps/${name.toUpperCase()}`;
  return {
    pids: serverPids(server.port),
    daemon: { registries: [server.url], flags: ['--sc-plugin', 'eureka'] },
    register: ({ name, host }) =>
      http.write('POST', pathOf(name), {
        instance: {
          instanceId: host,
          hostName: host,
          ipAddr: host,
          app: name.toUpperCase(),
          vipAddress: name,
          status: 'UP',
          port: { $: 8_080, '@enabled': 'true' },
          leaseInfo: { renewalIntervalInSecs: 30, durationInSecs: 900 },
          dataCenterInfo: {
            '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
            name: 'MyOwn',
          },
          metadata,
        },
      }),
    remove: ({ name, host }) => http.send({ method: 'DELETE', path: `${pathOf(name)}/${host}` }),
    lookUp: (name) => http.text(pathOf(name)),
    readBare: (intervalMs, signal) =>
      repeat(intervalMs, signal, () =>
        // The server keeps its answers packed.
        http.send({ method: 'GET', path: '/apps/delta' }, signal, { 'accept-encoding': 'gzip' }),
      ),
    async readCopies() {
      const { applications } = await http.json('/apps');
      const calls = (applications.application as Json[])
        .filter(({ name }) => String(name).includes(generated.toUpperCase()))
        .flatMap(({ instance }) => (instance as Json[]).map(registrationOf));
      return { stages: [calls], instances: calls.length };
    },
    send: (call) => http.send(call),
    async [Symbol.asyncDispose]() {
      await http.close();
      await server.close();
    },
  };
}

function registrationOf(listed: Json): Call {
  const { renewalIntervalInSecs, durationInSecs } = listed.leaseInfo as Json;
  const instance = {
    ...Object.fromEntries(fields.map((field) => [field, listed[field]])),
    leaseInfo: { renewalIntervalInSecs, durationInSecs },
  };
  const path = `/apps/${encodeURIComponent(listed.app as string)}`;
  return { method: 'POST', path, body: JSON.stringify({ instance }) };
}
