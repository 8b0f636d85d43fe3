// Deploys applications with kubectl, and starts the syncer of a cluster. Pods get into slices only if the server runs its controllers.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import type { ApiServer } from './api-server.ts';
import type { ClusterClients } from './programs.ts';

export interface Deployment {
  readonly name: string;
  readonly namespace: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Keys without a slash get the prefix of the syncer. */
  readonly annotations?: Readonly<Record<string, string>>;
  readonly spec: object;
}

/** Creates or changes a Service. */
export async function applyService(
  { kubectl }: ClusterClients,
  { name, namespace, labels, annotations = {}, spec }: Deployment,
): Promise<void> {
  const prefixed = Object.entries(annotations).map(([key, value]) => [
    key.includes('/') ? key : `servicecenter-syncer/${key}`,
    value,
  ]);
  await kubectl(['apply', '-f', '-'], {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace, labels, annotations: Object.fromEntries(prefixed) as object },
    spec: { selector: { app: name }, ...spec },
  });
}

/** Creates the pod `<app>-0`, and reports it as ready at these addresses, like the kubelet of `node`. */
export async function startPod(
  server: ApiServer,
  { name: app, namespace }: Pick<Deployment, 'name' | 'namespace'>,
  addresses: readonly string[],
): Promise<void> {
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const metadata = { name: `${app}-0`, labels: { app } };
  const containers = [{ name: 'main', image: 'none' }];
  const spec = { nodeName: 'node', hostname: metadata.name, subdomain: app, containers };
  const pod = (await server.call('POST', pods, { metadata, spec })) as { readonly status: object };
  const status = {
    ...pod.status,
    phase: 'Running',
    podIP: addresses[0],
    podIPs: addresses.map((ip) => ({ ip })),
    conditions: [{ type: 'Ready', status: 'True' }],
  };
  await server.call('PUT', `${pods}/${metadata.name}/status`, { ...pod, status });
}

/** Starts a daemon with these options of the driver. It tries no address. */
export async function startSyncer(
  { kubeconfig, folder }: ClusterClients,
  cluster: string,
  options: object,
  others: readonly TestDaemon[] = [],
): Promise<TestDaemon> {
  const file = join(folder, `${cluster}.yaml`);
  const registry = { kind: 'kubernetes', options: { kubeconfig, isolate: false, ...options } };
  await writeFile(file, JSON.stringify({ registry, reach: { try: ['off'] } }));
  const daemon = await startDaemon({
    cluster,
    registries: [defaultAddress],
    flags: ['--config', file],
    ...(others.length > 0 && { join: others.map(({ gossip }) => gossip) }),
  });
  // A Kubernetes site admits nobody by itself.
  await askSyncer(daemon.dataDir, ['accept', '127.0.0.1']);
  return daemon;
}
