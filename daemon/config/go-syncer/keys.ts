// The flags and YAML keys of the Go syncer, and ours for the same purpose (go-syncer.md §1).

import { goSyncerFlags } from '../../../proto/flags.ts';

const flagsOf13 =
  'mode node bind-addr rpc-addr join-addr sc-addr sc-plugin cluster-name cluster-port config';

/** Whether a word of a command line is a flag of either version, with or without its value. */
export function isGoSyncerFlag(word: string): boolean {
  const name = /^--([\w-]+)(?:=|$)/.exec(word)?.[1] ?? '';
  return flagsOf13.split(' ').includes(name) || goSyncerFlags.some(({ flag }) => flag === name);
}

/** The keys that had an effect in 1.4, and need only another name. */
export const renamedKeys: ReadonlyMap<string, string> = new Map([
  ['mode', 'mode'],
  ['node', 'node'],
  ['cluster', 'clusterName'],
  ['listener.bindAddr', 'gossip.bind'],
  ['listener.rpcAddr', 'rpc.bind'],
  ['listener.peerAddr', 'cluster.port'],
  ['join.address', 'gossip.join'],
  ['registry.address', 'registry.addresses'],
  ['registry.plugin', 'registry.kind'],
]);

/** `none` if we need no such key. */
const keysOf13: ReadonlyMap<string, string> = new Map([
  ['log_file', 'log.file'],
  ['join_addr', 'gossip.join'],
  ['ticker_interval', 'none'],
  ['profile', 'gossip.profile'],
  ['enable_compression', 'none'],
  ['auto_sync', 'none'],
  ['cluster_port', 'cluster.port'],
  ['tls_config', 'tls'],
  ['servicecenter', 'registry'],
  ['servicecenter.addr', 'registry.addresses'],
  ['servicecenter.plugin', 'registry.kind'],
  ['servicecenter.tls_config', 'registry.tls'],
]);

const keysOf14: ReadonlyMap<string, string> = new Map([
  ...renamedKeys,
  ['listener', 'gossip.bind, gossip.advertise, rpc.bind, cluster.port'],
  ['listener.advertiseAddr', 'gossip.advertise'],
  ['listener.tlsMount.enabled', 'tls'],
  ['join', 'gossip.join'],
  ['task', 'none'],
  ['registry.tlsMount', 'registry.tls'],
  ['registry.tlsMount.enabled', 'registry.tls'],
  ['tlsConfigs', 'tls, registry.tls'],
]);

export function isKeyOf13(path: string): boolean {
  return keysOf13.has(path);
}

/**
 * Returns our key for one of the Go syncer, `none`, or `undefined` if the Go syncer has no such key. `cluster` only
 * counts if its value is a text, because ours is a group.
 */
export function originalKeyReplacement(path: string, value: unknown): string | undefined {
  if (path === 'cluster' && typeof value !== 'string') return undefined;
  return keysOf13.get(path) ?? keysOf14.get(path);
}

/** Returns the value of our key for that of the Go syncer. Of the address of its etcd, we only take the port. */
export function translated(key: string, value: unknown): unknown {
  return key === 'cluster.port' && typeof value === 'string' ? value.replace(/^.*:/, '') : value;
}
