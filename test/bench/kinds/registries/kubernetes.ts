// A real Kubernetes API server with its etcd, without controllers: each native has a slice of its own. Its bare reader
// watches Services and slices.

import { defaultAddress } from '../../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startApiServer } from '../../../interop/kubernetes/api-server.ts';
import { kubeconfigOf } from '../../../interop/kubernetes/fixture.ts';
import { configFile } from '../../measured-daemon.ts';
import { serverPids } from '../../process-tree.ts';
import { generated, metadata, type Registry } from '../registry.ts';
import { Http, type Call, type Json } from './http.ts';

const servicesPath = '/api/v1/namespaces/default/services';
const slicesPath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
const serviceLabel = 'kubernetes.io/service-name';
const ports = [{ name: 'http', port: 8_080 }];

export async function startKubernetes(): Promise<Registry<Call>> {
  const server = await startApiServer();
  const http = new Http(`https://127.0.0.1:${server.port}`, {
    authorization: 'Bearer syncer-admin',
  });
  const kubeconfig = await configFile(JSON.parse(kubeconfigOf(server.port, 'default')) as object);
  const options = { kubeconfig: kubeconfig.path, address: 'pod' };
  const config = await configFile({ registry: { kind: 'kubernetes', options } });
  const copiesAt = async (path: string, contentOf: (item: Json) => Json): Promise<Call[]> =>
    ((await http.json(path)).items as Json[])
      .filter((item) => String(item.metadata.name).includes(generated))
      .map((item) => {
        const { name, labels, annotations } = item.metadata as Json;
        const body = JSON.stringify({
          ...contentOf(item),
          metadata: { name, labels, annotations },
        });
        return { method: 'POST', path, body };
      });
  const watch = async (path: string, signal: AbortSignal): Promise<void> => {
    const version = (await http.json(`${path}?limit=1`)).metadata.resourceVersion as string;
    await http.send({ method: 'GET', path: `${path}?watch=1&resourceVersion=${version}` }, signal);
  };
  return {
    pids: serverPids(server.port),
    daemon: { registries: [defaultAddress], flags: ['--config', config.path] },
    createService: (name) =>
      http.write('POST', servicesPath, { metadata: { name, labels: metadata }, spec: { ports } }),
    register: ({ name, host }) =>
      http.write('POST', slicesPath, {
        metadata: { name: `${name}-${host}`, labels: { [serviceLabel]: name } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [host], conditions: { ready: true } }],
        ports,
      }),
    remove: ({ name, host }) =>
      http.send({ method: 'DELETE', path: `${slicesPath}/${name}-${host}` }),
    // From the cache that also feeds the watches of kube-proxy and DNS.
    lookUp: (name) =>
      http.text(`${slicesPath}?resourceVersion=0&labelSelector=${serviceLabel}%3D${name}`),
    async readBare(_intervalMs, signal) {
      await Promise.all([servicesPath, slicesPath].map((path) => watch(path, signal)));
    },
    // The driver also writes `Endpoints`.
    async readCopies() {
      const services = await copiesAt(servicesPath, ({ spec }) => ({
        spec: { ports: spec.ports },
      }));
      const slices = await copiesAt(slicesPath, (slice) => slice);
      return { stages: [services, slices], instances: slices.length };
    },
    send: (call) => http.send(call),
    async [Symbol.asyncDispose]() {
      await http.close();
      await server.close();
      await config[Symbol.asyncDispose]();
      await kubeconfig[Symbol.asyncDispose]();
    },
  };
}
