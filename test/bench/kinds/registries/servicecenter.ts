// A real ServiceCenter. Its bare reader polls the cached list of services, and finds all names with their revisions.

import { startRegistry } from '../../../support/registry.ts';
import { readBodies } from '../../import/bare-loader.ts';
import { generated, metadata, type Registry } from '../registry.ts';
import { Http, repeat, type Call, type Json } from './http.ts';

const appId = 'default';
const version = '1.0.0';

export async function startServiceCenter(): Promise<Registry<Call>> {
  const server = await startRegistry('servicecenter');
  const http = new Http(`${server.url}/v4/default/registry`, { 'x-domain-name': 'default' });
  const names: string[] = [];
  return {
    pids: [server.pid],
    daemon: { registries: [server.url] },
    createService(name) {
      names.push(name);
      const service = { serviceId: name, serviceName: name, appId, version };
      return http.write('POST', '/microservices', { service });
    },
    register: ({ name, host }) =>
      http.write('POST', `/microservices/${name}/instances`, {
        instance: {
          instanceId: host,
          hostName: host,
          endpoints: [`rest://${host}:8080`],
          properties: metadata,
          healthCheck: { mode: 'push', interval: 300, times: 3 },
        },
      }),
    remove: ({ name, host }) =>
      http.send({ method: 'DELETE', path: `/microservices/${name}/instances/${host}` }),
    lookUp: (name) => http.text(`/instances?appId=${appId}&serviceName=${name}&version=0.0.0%2B`),
    async readBare(intervalMs, signal) {
      const services = names.map((serviceName) => ({
        service: { appId, serviceName, version: '0.0.0+' },
        rev: '0',
      }));
      await repeat(intervalMs, signal, async () => {
        await http.text('/microservices');
        const body = JSON.stringify({ services });
        const found = await http.send({
          method: 'POST',
          path: '/instances/action?type=query',
          body,
        });
        const updated: Json[] = (JSON.parse(found.text) as Json).services.updated ?? [];
        for (const { index = 0, rev } of updated)
          Object.assign(services[index as number] ?? {}, { rev });
      });
    },
    async readCopies() {
      const all = await readBodies(server.url);
      const services = all.services.filter(({ body }) => body.includes(generated));
      const ids = new Set(services.map(({ serviceId }) => serviceId));
      const instances = all.instances.filter(({ serviceId }) => ids.has(serviceId));
      return {
        stages: [
          services.map(({ body }) => ({ method: 'POST', path: '/microservices', body })),
          instances.map(({ serviceId, body }) => ({
            method: 'POST',
            path: `/microservices/${serviceId}/instances`,
            body,
          })),
        ],
        instances: instances.length,
      };
    },
    send: (call) => http.send(call),
    async [Symbol.asyncDispose]() {
      await http.close();
      await server.close();
    },
  };
}
