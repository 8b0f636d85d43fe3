// A real Consul in dev mode. Its bare reader keeps blocking queries open for the names and the critical checks.

import { writesPerTransaction } from '../../../../daemon/registry/drivers/consul/transactions.ts';
import { inBatches } from '../../../../daemon/support/batches.ts';
import { startConsul as startServer } from '../../../interop/consul/consul-server.ts';
import { serverPids } from '../../process-tree.ts';
import { importingSite, metadata, type Registry } from '../registry.ts';
import { Http, repeat, type Call, type Json } from './http.ts';

const node = { Node: 'applications', Address: '127.0.0.1' };
const nodeOfCopies = { Node: `syncer-${importingSite}`, Address: '127.0.0.1' };

export async function startConsul(): Promise<Registry<Call>> {
  const server = await startServer();
  const http = new Http(`${server.url}/v1`);
  const block = (path: string, signal: AbortSignal): Promise<void> => {
    let index = '0';
    return repeat(0, signal, async () => {
      const { headers } = await http.send(
        { method: 'GET', path: `${path}?index=${index}` },
        signal,
      );
      index = String(headers['x-consul-index']);
    });
  };
  return {
    pids: serverPids(server.port),
    daemon: { registries: [server.url], flags: ['--sc-plugin', 'consul'] },
    register: ({ name, host }) =>
      http.write('PUT', '/catalog/register', {
        ...node,
        Service: { ID: host, Service: name, Address: host, Port: 8_080, Meta: metadata },
      }),
    remove: ({ host }) =>
      http.write('PUT', '/catalog/deregister', { Node: node.Node, ServiceID: host }),
    lookUp: (name) => http.text(`/health/service/${name}?passing`),
    async readBare(_intervalMs, signal) {
      await Promise.all(
        ['/catalog/services', '/health/state/critical'].map((path) => block(path, signal)),
      );
    },
    async readCopies() {
      const { Services } = await http.json(`/catalog/node-services/${nodeOfCopies.Node}`);
      const operations = (Services as Json[]).map(
        ({ ID, Service, Address, Port, Tags, Meta, Weights }) => ({
          Service: {
            Verb: 'set',
            Node: nodeOfCopies.Node,
            Service: { ID, Service, Address, Port, Tags, Meta, Weights },
          },
        }),
      );
      const batches = [...inBatches(operations, writesPerTransaction)];
      return {
        stages: [
          [{ method: 'PUT', path: '/catalog/register', body: JSON.stringify(nodeOfCopies) }],
          batches.map((batch) => ({ method: 'PUT', path: '/txn', body: JSON.stringify(batch) })),
        ],
        instances: operations.length,
      };
    },
    send: (call) => http.send(call),
    async [Symbol.asyncDispose]() {
      await http.close();
      await server.close();
    },
  };
}
