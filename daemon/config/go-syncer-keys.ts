// The YAML keys of the original Go syncer, in both of its dialects (go-syncer.md §1), and
// what to write instead. They are rejected with that advice, because most of them had no
// effect there, and using them now would change what a site does.

/** Old path → new key, or `none`. */
const replacements: ReadonlyMap<string, string> = new Map([
  // 1.3.0
  ['log_file', 'log.file'],
  ['join_addr', 'gossip.join'],
  ['ticker_interval', 'none'],
  ['profile', 'gossip.profile'],
  ['enable_compression', 'none'],
  ['auto_sync', 'none'],
  ['tls_config', 'tls'],
  ['servicecenter', 'registry'],
  ['cluster_port', 'cluster.port'],
  // 1.4.0 to 2.0.0
  ['listener', 'gossip.bind, gossip.advertise, rpc.bind, cluster.port'],
  ['join', 'gossip.join'],
  ['task', 'none'],
  ['registry.plugin', 'registry.kind'],
  ['registry.address', 'registry.addresses'],
  ['registry.tlsMount', 'registry.tls'],
  ['tlsConfigs', 'tls, registry.tls'],
]);

/**
 * Returns the replacement for a key of the Go syncer, or `undefined` if it is not one. `cluster`
 * only counts as one if its value is a text, because ours is a group.
 */
export function originalKeyReplacement(path: string, value: unknown): string | undefined {
  if (path === 'cluster' && typeof value === 'string') return 'clusterName';
  return replacements.get(path);
}
