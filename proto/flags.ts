// The flags that set keys of the configuration, without dashes. The daemon reads them, and the page shows and finds them.

/** By key. The first also names the variable. A second one suits every kind of registry, where the first is the Go syncer's. */
export const flagsByKey: Readonly<Record<string, readonly string[]>> = {
  mode: ['mode'],
  node: ['node'],
  clusterName: ['cluster-name'],
  dataDir: ['data-dir'],
  'registry.kind': ['sc-plugin', 'registry-kind'],
  'registry.addresses': ['sc-addr', 'registry-addr'],
  'gossip.bind': ['bind-addr'],
  'gossip.advertise': ['advertise-addr'],
  'gossip.join': ['join-addr'],
  'gossip.profile': ['profile'],
  'gossip.keys': ['encrypt'],
  'rpc.bind': ['rpc-addr'],
  'rpc.advertise': ['rpc-advertise-addr'],
  'tls.ca': ['tls-ca'],
  'tls.cert': ['tls-cert'],
  'tls.key': ['tls-key'],
  'cluster.port': ['cluster-port'],
  'cluster.etcd': ['etcd-addr'],
  'cluster.etcdBinary': ['etcd-bin'],
  'goSyncer.dataDir': ['go-syncer-data'],
  'metrics.bind': ['metrics-addr'],
  'notify.urls': ['notify-url'],
  'ui.bind': ['ui-addr'],
  'log.level': ['log-level'],
  'log.format': ['log-format'],
};

/** The flags of 1.4. Those of 1.3 are ours. */
export const goSyncerFlags = [
  { flag: 'registry', argument: 'url,url', key: 'registry.addresses' },
  { flag: 'plugin', argument: 'name', key: 'registry.kind' },
  { flag: 'cluster', argument: 'name', key: 'clusterName' },
  { flag: 'join', argument: 'host:port,host:port', key: 'gossip.join' },
  { flag: 'peer-addr', argument: 'host:port', key: 'cluster.port' },
] as const;

/** Returns the flags of a key as they are typed. */
export function flagsOf(key: string): readonly string[] {
  return (flagsByKey[key] ?? []).map((flag) => `--${flag}`);
}
