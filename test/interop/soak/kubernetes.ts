// A Kubernetes whose pods are called from outside. It has no controllers, so this file does their work: a pod is in a
// slice of its Service while it runs, and is removed after its lease has expired.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import type { RegistryContent } from '../../support/checker/read-registry.ts';
import { layLine } from '../eureka/cut-line.ts';
import type { Applications, NativeWish } from '../kinds/kind-of-site.ts';
import { createNatives, type Native } from '../kinds/natives.ts';
import { startApiServer, type ApiServer } from '../kubernetes/api-server.ts';
import { kubeconfigOf } from '../kubernetes/fixture.ts';
import { pausing, type SoakSite } from './sites.ts';

const servicesPath = '/api/v1/namespaces/default/services';
const slicesPath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
/** Copies have a namespace of their own. */
const allSlicesPath = '/apis/discovery.k8s.io/v1/endpointslices';
/** How long the API server is unreachable in a restart. A real restart would lose all data here. */
const restartMs = 2_000;

interface Slice {
  readonly metadata: { readonly name: string };
  readonly ports: readonly { readonly port: number }[] | null;
  readonly endpoints:
    | readonly {
        readonly addresses: readonly string[];
        readonly conditions?: { readonly ready?: boolean };
      }[]
    | null;
}

/** Starts an API server. The syncer has its own connection to it. */
export async function kubernetesServer(): Promise<SoakSite> {
  const server = await startApiServer();
  const line = await layLine(server.port);
  const folder = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  const kubeconfig = join(folder, 'config');
  await writeFile(kubeconfig, kubeconfigOf(line.port, 'default'));
  const { close, ...applications } = applicationsAt(server);
  return {
    kind: 'kubernetes',
    addresses: [defaultAddress],
    flags: ['--sc-plugin', 'kubernetes'],
    env: { KUBECONFIG: kubeconfig },
    applications,
    servers: [
      {
        read: applications.read,
        async restart() {
          await line.cut();
          await wait(restartMs);
          await line.mend();
        },
        freeze: pausing({ freeze: () => line.hold(), thaw: () => line.release() }),
      },
    ],
    async close() {
      close();
      await line.close();
      await server.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

function applicationsAt(server: ApiServer): Applications & { close(): void } {
  const natives = createNatives();
  /** When the lease of each pod ends, by the name of its slice. */
  const ends = new Map<string, number>();
  const reaping = setInterval(() => {
    for (const [name, endMs] of ends) {
      if (performance.now() < endMs) continue;
      ends.delete(name);
      void server.call('DELETE', `${slicesPath}/${name}`).catch(() => undefined);
    }
  }, 500);

  const pod = ({ name, host, port, leaseSeconds = 60, properties }: NativeWish): Native => {
    const slice = `${name}-${host.replaceAll('.', '-')}-${port}`;
    const heard = (): void => void ends.set(slice, performance.now() + leaseSeconds * 1_000);
    return {
      found: {
        serviceId: name,
        instanceId: slice,
        hostName: host,
        status: 'UP',
        properties,
        endpoints: [`rest://${host}:${port}`],
        dataCenterInfo: undefined,
      },
      async register(annotations) {
        await server
          .call('POST', servicesPath, {
            metadata: { name, annotations: { 'servicecenter-syncer/address': 'pod' } },
            spec: { selector: { app: name }, ports: [{ name: 'http', port }] },
          })
          .catch((error: unknown) => {
            if (!String(error).includes(': 409 ')) throw error;
          });
        const body = {
          metadata: {
            name: slice,
            annotations,
            labels: { 'kubernetes.io/service-name': name },
          },
          addressType: 'IPv4',
          ports: [{ name: 'http', port }],
          endpoints: [{ addresses: [host], conditions: { ready: true } }],
        };
        heard();
        await server
          .call('PUT', `${slicesPath}/${slice}`, body)
          .catch(() => server.call('POST', slicesPath, body));
      },
      async renew() {
        if (ends.has(slice)) heard();
      },
      async remove() {
        ends.delete(slice);
        await server.call('DELETE', `${slicesPath}/${slice}`).catch((error: unknown) => {
          if (!String(error).includes(': 404 ')) throw error;
        });
      },
    };
  };

  return {
    natives,
    register: (wish) => natives.add(pod(wish)),
    async read() {
      const { items } = (await server.call('GET', allSlicesPath)) as { readonly items: Slice[] };
      return { services: new Map(), instances: items.flatMap(instancesIn) };
    },
    close() {
      natives.stop();
      clearInterval(reaping);
    },
  };
}

/** Returns the instances as kube-proxy and DNS see them. */
function instancesIn({ metadata, ports, endpoints }: Slice): RegistryContent['instances'] {
  return (endpoints ?? []).map(({ addresses: [host = ''], conditions }) => ({
    serviceId: '',
    instanceId: metadata.name,
    hostName: host,
    revision: '',
    endpoints: (ports ?? []).map(({ port }) => `rest://${host}:${port}`),
    status: conditions?.ready === false ? 'DOWN' : 'UP',
    properties: {},
    healthCheck: {},
    dataCenterInfo: undefined,
  }));
}
