// A cluster that imports the services of a lab. Its syncer can be restarted with other options, or as another version.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startApplications } from '../../support/application.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startApiServer, type ApiServerOptions } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';
import { clientsOf } from './programs.ts';

/** Only reached if something never happens, even on a busy machine. */
export const patience = { timeout: 60_000, interval: 300 };

export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec?: object;
  readonly subsets?: readonly object[];
  readonly endpoints?: readonly { readonly addresses: readonly string[] }[] | null;
}

export type ImportingSite = Awaited<ReturnType<typeof startImportingSite>>;

/** Starts everything but the syncer of the cluster. Each function in `undo` ends a part, the last one first. */
export async function startImportingSite(
  options: ApiServerOptions,
  undo: (() => unknown)[],
  ofSouth: Pick<DaemonOptions, 'program'> = {},
) {
  const server = await startApiServer(options);
  undo.push(() => server.close());
  const clients = await clientsOf(server);
  undo.push(() => clients.close());
  const center = await startRegistry('lab');
  undo.push(() => center.close());
  const applications = startApplications(center.url);
  undo.push(() => applications.stop());
  const noProbes = { SYNCER_REACH_TRY: 'off' };
  const south = await startDaemon({
    cluster: 'south',
    registries: [center.url],
    env: noProbes,
    ...ofSouth,
  });
  undo.push(() => south.stop());
  const dataDir = join(clients.folder, 'north');
  let north: TestDaemon | undefined;
  const stopSyncer = async (): Promise<void> => {
    await north?.stop();
    north = undefined;
  };
  undo.push(stopSyncer);

  const list = async (
    kind: string,
    namespace: string,
    selector = '',
  ): Promise<readonly KubeObject[]> => {
    const api = kind === 'endpointslices' ? '/apis/discovery.k8s.io/v1' : '/api/v1';
    const path = `${api}/namespaces/${namespace}/${kind}?labelSelector=${encodeURIComponent(selector)}`;
    return ((await server.call('GET', path)) as { readonly items: readonly KubeObject[] }).items;
  };
  return {
    ...clients,
    server,
    list,
    /** Where the syncer of the lab can be joined. */
    gossip: south.gossip,
    stopSyncer,
    async restartSyncer({ env, program }: Pick<DaemonOptions, 'env' | 'program'> = {}) {
      await stopSyncer();
      north = await startDaemon({
        cluster: 'north',
        registries: [defaultAddress],
        join: [south.gossip],
        flags: ['--sc-plugin', 'kubernetes'],
        dataDir,
        env: { KUBECONFIG: clients.kubeconfig, ...noProbes, ...env },
        ...(program !== undefined && { program }),
      });
    },
    /** Applies a manifest of the manual, and returns the environment that its pod has. */
    async applyManifest(file: string, namespace: string): Promise<Record<string, string>> {
      const manifest = fileURLToPath(new URL(`../../../docs/kubernetes/${file}`, import.meta.url));
      await clients.kubectl(['apply', '-f', manifest]);
      const token = await clients.kubectl(['create', 'token', 'syncer', '-n', namespace]);
      const kubeconfig = join(clients.folder, 'of-pod');
      await writeFile(kubeconfig, kubeconfigOf(server.port, namespace, { token: token.trim() }));
      const value = 'jsonpath={..env[?(@.name=="SYNCER_REGISTRY_DEFAULTS")].value}';
      const defaults = await clients.kubectl([
        'get',
        'statefulset',
        'syncer',
        '-n',
        namespace,
        '-o',
        value,
      ]);
      return { KUBECONFIG: kubeconfig, SYNCER_REGISTRY_DEFAULTS: defaults };
    },
    /** Registers an instance at the lab, and returns what deregisters it. */
    async provide(serviceName: string, endpoint: string, appId = 'default') {
      const serviceId = await applications.service({ serviceName, appId });
      const instanceId = await applications.instance(serviceId, {
        endpoints: [`rest://${endpoint}`],
        // The lease outlasts the tests. If many older instances left at once, the lab's syncer would wait for their return.
        healthCheck: { mode: 'push', interval: 900, times: 3 },
      });
      return () => applications.remove(serviceId, instanceId);
    },
    async get(kind: string, name: string, namespace = 'default') {
      return (await list(kind, namespace)).find(({ metadata }) => metadata.name === name);
    },
    /** Returns the addresses behind a Service, from the same source as kube-proxy and DNS. */
    async behind(name: string, namespace = 'default'): Promise<readonly string[]> {
      const slices = await list('endpointslices', namespace, `kubernetes.io/service-name=${name}`);
      return slices
        .flatMap(({ endpoints }) => endpoints ?? [])
        .flatMap(({ addresses }) => addresses)
        .sort();
    },
    /** Returns the output of a command at the cluster's syncer, on one line. */
    async said(...words: string[]): Promise<string> {
      const { out, error } = await askSyncer(dataDir, words);
      return (out + error).replaceAll(/\s+/g, ' ');
    },
  };
}
