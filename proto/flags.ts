// The flags that set keys of the configuration, without dashes. The daemon reads them, and the page shows and finds them.

interface KeyFlags {
  /** The first also names the variable. A second one suits every kind of registry, where the first is the Go syncer's. */
  readonly names: readonly string[];
  /** As `--help` shows it. */
  readonly argument: string;
}

/** In the order of `--help`. */
export const flagsByKey: Readonly<Record<string, KeyFlags>> = {
  mode: { names: ['mode'], argument: 'single|cluster' },
  node: { names: ['node'], argument: 'name' },
  clusterName: { names: ['cluster-name'], argument: 'name' },
  dataDir: { names: ['data-dir'], argument: 'directory' },
  'registry.kind': { names: ['sc-plugin', 'registry-kind'], argument: 'name|path|package' },
  'registry.addresses': { names: ['sc-addr', 'registry-addr'], argument: 'url,url' },
  'gossip.bind': { names: ['bind-addr'], argument: 'host:port' },
  'gossip.advertise': { names: ['advertise-addr'], argument: 'host:port' },
  'gossip.join': { names: ['join-addr'], argument: 'host:port,host:port' },
  'gossip.profile': { names: ['profile'], argument: 'lan|wan|local' },
  'gossip.keys': { names: ['encrypt'], argument: 'key,key' },
  'rpc.bind': { names: ['rpc-addr'], argument: 'host:port' },
  'rpc.advertise': { names: ['rpc-advertise-addr'], argument: 'host:port' },
  'tls.ca': { names: ['tls-ca'], argument: 'file' },
  'tls.cert': { names: ['tls-cert'], argument: 'file' },
  'tls.key': { names: ['tls-key'], argument: 'file' },
  'cluster.port': { names: ['cluster-port'], argument: 'port' },
  'cluster.etcd': { names: ['etcd-addr'], argument: 'url,url' },
  'cluster.etcdBinary': { names: ['etcd-bin'], argument: 'file' },
  'goSyncer.dataDir': { names: ['go-syncer-data'], argument: 'directory|none' },
  'metrics.bind': { names: ['metrics-addr'], argument: 'host:port' },
  'notify.urls': { names: ['notify-url'], argument: 'url,url' },
  'ui.bind': { names: ['ui-addr'], argument: 'host:port' },
  'log.level': { names: ['log-level'], argument: 'debug|info|warn|error' },
  'log.format': { names: ['log-format'], argument: 'auto|pretty|json' },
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
  return (flagsByKey[key]?.names ?? []).map((flag) => `--${flag}`);
}
