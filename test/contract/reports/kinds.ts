// The drivers that have a published report, each with the registry that it was tested on.

import type { RegistryFixture } from '../registry-driver.ts';
import { labFixture } from '../lab-fixture.ts';
import { consulFixture } from '../../interop/consul/fixture.ts';
import { eurekaFixture } from '../../interop/eureka/fixture.ts';
import { closeServer, kubernetesFixture } from '../../interop/kubernetes/fixture.ts';
import { nacosFixture } from '../../interop/nacos/fixture.ts';
import { fastLists, startNacos } from '../../interop/nacos/nacos-server.ts';
import {
  consulMissing,
  eurekaMissing,
  kubernetesMissing,
  nacosMissing,
  zookeeperMissing,
} from '../../interop/servers/servers.ts';
import { realFixture } from '../../interop/servicecenter/fixture.ts';
import { zookeeperFixture } from '../../interop/zookeeper/fixture.ts';
import { serviceCenterBinary } from '../../support/servicecenter.ts';

/** Fixtures of one kind, until `close`. */
export interface Registries {
  makeFixture(): Promise<RegistryFixture>;
  close(): Promise<void>;
}

export interface ReportedKind {
  /** The folder of its report. */
  readonly folder: string;
  /** What `--sc-plugin` calls the driver. */
  readonly kind: string;
  /** The title of the page. `version` is the one that the server reports. */
  title(version: string): string;
  /** Why it cannot be tested on this machine, if so. */
  readonly missing: string | undefined;
  open(): Promise<Registries>;
}

/** A registry for each fixture. */
const each =
  (makeFixture: () => Promise<RegistryFixture>): (() => Promise<Registries>) =>
  async () => ({ makeFixture, close: async () => undefined });

export const builtInKinds: readonly ReportedKind[] = [
  {
    folder: 'lab',
    kind: 'servicecenter',
    // It only reports the version of its API.
    title: () => 'ServiceComb ServiceCenter (the lab)',
    missing: undefined,
    open: each(labFixture),
  },
  {
    folder: 'servicecenter',
    kind: 'servicecenter',
    title: () => 'ServiceComb ServiceCenter',
    missing: 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined,
    open: each(() => realFixture()),
  },
  {
    folder: 'eureka',
    kind: 'eureka',
    // It does not report its version.
    title: () => 'Netflix Eureka',
    missing: eurekaMissing,
    open: each(eurekaFixture),
  },
  {
    folder: 'nacos',
    kind: 'nacos',
    title: (version) => `Alibaba Nacos ${version}`,
    missing: nacosMissing,
    async open() {
      const server = await startNacos({ properties: fastLists });
      return { makeFixture: () => nacosFixture(server), close: () => server.close() };
    },
  },
  {
    folder: 'consul',
    kind: 'consul',
    title: (version) => `HashiCorp Consul ${version}`,
    missing: consulMissing,
    open: each(consulFixture),
  },
  {
    folder: 'kubernetes',
    kind: 'kubernetes',
    title: (version) => `Kubernetes ${version}`,
    missing: kubernetesMissing,
    open: () => Promise.resolve({ makeFixture: kubernetesFixture, close: closeServer }),
  },
  {
    folder: 'zookeeper',
    kind: 'zookeeper',
    title: (version) => `Apache ZooKeeper ${version}`,
    missing: zookeeperMissing,
    open: each(zookeeperFixture),
  },
];
