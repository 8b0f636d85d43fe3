// Which keys and options a manager may change from afar. The schema marks its own keys.

import { noRegistry } from '../../../proto/status/workstation.ts';
import { driverNames } from '../../registry/driver-names.ts';
import type { consul } from '../../registry/drivers/consul/options.ts';
import type { eureka } from '../../registry/drivers/eureka/options.ts';
import type { kubernetes } from '../../registry/drivers/kubernetes/options.ts';
import type { nacos } from '../../registry/drivers/nacos/options.ts';
import type { servicecenter } from '../../registry/drivers/servicecenter/options.ts';
import type { zookeeper } from '../../registry/drivers/zookeeper/options.ts';
import { optionOf } from '../address-settings.ts';
import { findKey } from '../keys.ts';
import type { LocalReason, RemoteAccess } from '../schema.ts';

type OptionName = keyof (typeof consul.options &
  typeof eureka.options &
  typeof kubernetes.options &
  typeof nacos.options &
  typeof servicecenter.options &
  typeof zookeeper.options);

/** The options of all built-in drivers. `credentials` may name a file with a token. */
const options: Readonly<Record<string, RemoteAccess>> = {
  // A kubeconfig names programs that log in, and its context chooses among them.
  kubeconfig: 'program',
  context: 'program',
  credentials: 'file',
  etcdCa: 'file',
  etcdCert: 'file',
  etcdKey: 'file',

  addAnnotations: 'allowed',
  addLabels: 'allowed',
  address: 'allowed',
  auditMs: 'allowed',
  authScheme: 'allowed',
  chassisRoot: 'allowed',
  consulAnnotations: 'allowed',
  copyType: 'allowed',
  datacenter: 'allowed',
  dubboRoot: 'allowed',
  endpoints: 'allowed',
  etcd: 'allowed',
  etcdPassword: 'allowed',
  etcdUser: 'allowed',
  everyMs: 'allowed',
  export: 'allowed',
  exportCopiesOf: 'allowed',
  fullReadMs: 'allowed',
  group: 'allowed',
  headless: 'allowed',
  isolate: 'allowed',
  labels: 'allowed',
  layouts: 'allowed',
  longestSilenceSeconds: 'allowed',
  namespace: 'allowed',
  namespaces: 'allowed',
  nodeAddress: 'allowed',
  overlapTools: 'allowed',
  ownRoot: 'allowed',
  ownersWaitMs: 'allowed',
  pageSize: 'allowed',
  partition: 'allowed',
  persistentServices: 'allowed',
  preferIpAddress: 'allowed',
  pushPortOffset: 'allowed',
  pushSubscriptions: 'allowed',
  renewEveryMs: 'allowed',
  requestTimeoutMs: 'allowed',
  reserve: 'allowed',
  servicesRoot: 'allowed',
  waitMs: 'allowed',
  writeConnections: 'allowed',
} satisfies Record<OptionName | 'credentials', RemoteAccess>;

/** These choose where a driver connects, and so where it sends credentials that it has found by itself. */
export const connectionKeys: readonly string[] = [
  'registry.kind',
  'registry.addresses',
  'registry.tls.serverName',
  'registry.tls.verify',
];

const isBuiltIn = (kind: unknown): boolean => driverNames.some((name) => name === kind);

/** Whether a driver may run programs, or use credentials of the machine that no setting names. */
export function usesMachine(kind: unknown): boolean {
  return kind === 'kubernetes' || !(isBuiltIn(kind) || kind === noRegistry);
}

/** Returns why a key can only be changed at the machine, with this kind of registry. `undefined` if it can from afar. */
export function localReasonOf(key: string, kind: unknown): LocalReason | undefined {
  const option = optionOf(key);
  // Nobody knows what an external driver does with its options.
  if (option !== undefined && !isBuiltIn(kind)) return 'driver';
  if (connectionKeys.includes(key) && usesMachine(kind)) return 'driver';
  const remote = option === undefined ? findKey(key)?.remote : options[option];
  return remote === 'allowed' ? undefined : remote;
}
