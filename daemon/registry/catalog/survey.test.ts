// A move must not take "not looked at" for "nothing there". So each new option needs a decision here: if it can hide
// what a registry holds, `otherContent` or `blindSpots` of its driver must name that, with a test beside the driver.

import { expect, it } from 'vitest';
import { shapeOfAccess } from '../access.ts';
import { driverNames, type DriverName } from '../driver-names.ts';
import { kinds } from './kinds.ts';

interface Decisions {
  /** The report of a move names what these hide. */
  readonly hiding: readonly string[];
  /** With any value of these, the syncer reads the same registrations. */
  readonly harmless: readonly string[];
}

const shared: Decisions = {
  hiding: ['addresses', 'credentials', 'tenants', 'exportCopiesOf'],
  harmless: [
    'cluster',
    'tls',
    'pollMinMs',
    'maxReadShare',
    'requestTimeoutMs',
    'writeConnections',
    'ownersWaitMs',
    'fullReadMs',
    'auditMs',
    'overlapTools',
  ],
};

const byKind: Readonly<Record<DriverName, Decisions>> = {
  servicecenter: {
    hiding: [],
    harmless: ['etcd', 'etcdUser', 'etcdPassword', 'etcdCa', 'etcdCert', 'etcdKey'],
  },
  eureka: { hiding: [], harmless: ['preferIpAddress', 'renewEveryMs'] },
  consul: { hiding: ['datacenter', 'namespace', 'partition'], harmless: ['waitMs'] },
  nacos: {
    hiding: ['namespace'],
    harmless: [
      'group',
      'pageSize',
      'pushPortOffset',
      'pushSubscriptions',
      'longestSilenceSeconds',
      'copyType',
      'persistentServices',
    ],
  },
  kubernetes: {
    hiding: [
      'kubeconfig',
      'context',
      'namespaces',
      'labels',
      'export',
      'address',
      'consulAnnotations',
    ],
    harmless: [
      'namespace',
      'isolate',
      'nodeAddress',
      'reserve',
      'headless',
      'endpoints',
      'addLabels',
      'addAnnotations',
      'everyMs',
    ],
  },
  zookeeper: {
    hiding: ['dubboRoot', 'servicesRoot', 'chassisRoot', 'authScheme'],
    harmless: ['layouts', 'ownRoot'],
  },
};

const namesIn = ({ hiding, harmless }: Decisions): string[] => [...hiding, ...harmless].sort();

it.for(driverNames)(
  'it is decided for each option of %s whether it hides something from a move',
  (kind) => {
    const options = Object.keys({ ...shapeOfAccess(), ...kinds[kind].options });
    const own = options.filter((name) => !namesIn(shared).includes(name));
    expect(own.sort()).toEqual(namesIn(byKind[kind]));
  },
);
