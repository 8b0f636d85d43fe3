// Starts a real registry of each of the six kinds for `callers.test.ts`.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { javaMissing } from '../../support/java-process.ts';
import { serviceCenterBinary } from '../../support/servicecenter.ts';
import { startApiServer } from '../kubernetes/api-server.ts';
import { kubeconfigOf } from '../kubernetes/fixture.ts';
import {
  consulMissing,
  eurekaMissing,
  kubernetesMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import {
  addressMissing,
  atConsul,
  atEureka,
  atKubernetes,
  atNacos,
  atServiceCenter,
  atZooKeeper,
  type Application,
} from './clients/applications.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import type { KindOfSite } from './kind-of-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { zookeeperSite } from './zookeeper-site.ts';

export interface Place {
  /** The address for the syncer. */
  readonly address: string;
  readonly flags: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Starts an application at this registry. */
  application(name: string): Promise<Application>;
  /** Registers an application that runs elsewhere. Missing for Kubernetes. */
  register?: KindOfSite['register'];
  close(): Promise<void>;
}

/** Why no application can be started here. Empty if they can. */
export const applicationsMissing = [javaMissing, addressMissing].flatMap((why) => why ?? []);

interface KindOfPlace {
  /** Why it cannot be started here, or `undefined`. */
  readonly missing: string | undefined;
  start(): Promise<Place>;
}

/** All kinds, by their usual names. */
export const places = {
  ServiceCenter: {
    missing: 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined,
    start: () => placeAt(serviceCenterSite, atServiceCenter),
  },
  Eureka: { missing: eurekaMissing, start: () => placeAt(eurekaSite, atEureka) },
  Consul: { missing: consulMissing, start: () => placeAt(consulSite, atConsul) },
  Nacos: { missing: nacosMissing, start: () => placeAt(nacosSite, atNacos) },
  ZooKeeper: { missing: zookeeperMissing, start: () => placeAt(zookeeperSite, atZooKeeper) },
  Kubernetes: { missing: kubernetesMissing, start: kubernetesPlace },
} as const satisfies Readonly<Record<string, KindOfPlace>>;

async function placeAt(
  start: () => Promise<KindOfSite>,
  startApplication: (url: string, name: string) => Promise<Application>,
): Promise<Place> {
  const { address, flags, url, register, close } = await start();
  return { address, flags, register, close, application: (name) => startApplication(url, name) };
}

async function kubernetesPlace(): Promise<Place> {
  const server = await startApiServer();
  const folder = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  const kubeconfig = join(folder, 'config');
  await writeFile(kubeconfig, kubeconfigOf(server.port, 'default'));
  return {
    address: defaultAddress,
    flags: ['--sc-plugin', 'kubernetes'],
    env: { KUBECONFIG: kubeconfig },
    application: (name) => atKubernetes(server, name),
    async close() {
      await server.close();
      await rm(folder, { recursive: true });
    },
  };
}
