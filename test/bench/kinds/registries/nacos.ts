// A real Nacos with its default settings. Subscriptions report the changes of known services, and cost nothing while
// there are none. So the bare reader only polls the number of services.

import { startNacos as startServer } from '../../../interop/nacos/nacos-server.ts';
import { serverPids } from '../../process-tree.ts';
import { generated, metadata, type Native, type Registry } from '../registry.ts';
import { Http, repeat, type Call, type Json } from './http.ts';

const instancePath = '/v3/client/ns/instance';
const servicesPath = '/v3/admin/ns/service/list?namespaceId=public&pageNo=1';
const lease = { 'preserved.heart.beat.timeout': '900000', 'preserved.ip.delete.timeout': '900000' };
/** The mean wait for such a poll is the half second that the server itself needs to list a change. */
const countIntervalMs = 1_000;

export async function startNacos(): Promise<Registry<Call>> {
  const server = await startServer();
  const http = new Http(server.url, { 'content-type': 'application/x-www-form-urlencoded' });
  return {
    pids: serverPids(server.port),
    daemon: { registries: [server.url], flags: ['--sc-plugin', 'nacos'] },
    register: (native) =>
      http.send(
        registrationOf({
          ...addressOf(native),
          metadata: JSON.stringify({ ...metadata, ...lease }),
        }),
      ),
    remove: (native) =>
      http.send({ method: 'DELETE', path: `${instancePath}?${formOf(addressOf(native))}` }),
    lookUp: (name) => http.text(`${instancePath}/list?serviceName=${name}`),
    readBare: (_intervalMs, signal) =>
      repeat(countIntervalMs, signal, () => http.text(`${servicesPath}&pageSize=1`)),
    async readCopies() {
      const { data } = await http.json(`${servicesPath}&pageSize=10000&withInstances=true`);
      const calls = (data.pageItems as Json[])
        .filter(({ serviceName }) => String(serviceName).includes(generated))
        .flatMap(({ groupName, serviceName, clusterMap }) =>
          Object.values(clusterMap as Json)
            .flatMap(({ hosts }: Json) => hosts as Json[])
            .map(({ ip, port, weight, clusterName, metadata: all }) => {
              const fields = { groupName, serviceName, ip, port, weight, clusterName };
              return registrationOf({ ...fields, metadata: JSON.stringify(all) });
            }),
        );
      return { stages: [calls], instances: calls.length };
    },
    send: (call) => http.send(call),
    async [Symbol.asyncDispose]() {
      await http.close();
      await server.close();
    },
  };
}

function addressOf({ name, host }: Native): Json {
  return { serviceName: name, ip: host, port: 8_080 };
}

function registrationOf(fields: Json): Call {
  return { method: 'POST', path: instancePath, body: formOf(fields) };
}

function formOf(fields: Json): string {
  return new URLSearchParams({ ...fields, ephemeral: 'true' }).toString();
}
