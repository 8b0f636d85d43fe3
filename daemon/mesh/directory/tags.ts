// The tags by which syncers recognise each other in the pool. The first four are the Go syncer's
// (go-syncer.md §2), so that both kinds share a pool; the others are ours.

import { longestAbsenceMs } from '../../model/records.ts';
import { runIdTag, type PoolMember } from '../gossip/pool.ts';
import { hostPort } from '../../support/address.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';

const keys = {
  cluster: 'syncer-cluster-name',
  clusterPort: 'syncer-cluster-port',
  rpcPort: 'syncer-rpc-port',
  tls: 'syncer-tls-enabled',
  /** The highest supported version of `syncer.replication`. The Go syncer has none. */
  api: 'syncer-api',
  /** The registry that the member uses (`registryIdentity`). */
  registry: 'syncer-registry',
  /** A sample of what that registry holds (model/registry-sample.ts). */
  holds: 'syncer-holds',
  /** A mark that changes with its rules (`rulesMark`). */
  rules: 'syncer-rules',
  /** The version of the etcd that a replica runs. */
  etcd: 'syncer-etcd',
  /** Present if that etcd can use TLS: `true` with a key of a closed pool, otherwise the start of its own root. */
  etcdTls: 'syncer-etcd-tls',
  /** The version of the syncer. */
  version: 'syncer-version',
  /** Present while that version is on trial. One that crashes cannot say so afterwards. */
  trial: 'syncer-trial',
  /** Its claim to the site name (claim.ts). */
  claim: 'syncer-claim',
  /** `host:port` at which other sites reach its RPC port, if that is not its own address (`rpc.advertise`). */
  rpcAddress: 'syncer-rpc-address',
  /** The highest supported version of `syncer.link`. */
  links: 'syncer-links',
  /** For how many milliseconds its site will be away. Set just before it leaves. */
  awayFor: 'syncer-away-for',
  /** Other sites cannot dial it. Never gossiped: the directory adds it to the list of members. */
  dialsOut: 'syncer-dials-out',
} as const;

/** `duplicate`: it has given way to another syncer with its site name, and nobody may follow it. */
export type ClaimTag = 'duplicate' | { readonly rank: number; readonly startedMs: number };

/** What a syncer publishes about itself in the pool. */
export interface SyncerTags {
  readonly cluster: string;
  readonly rpcPort: number;
  readonly tls: boolean;
  readonly clusterPort: number;
  /** 0 for a Go syncer, which does not support our replication. */
  readonly api: number;
  /** Empty if it is not published. */
  readonly registry: string;
  /** Missing if it is not published, or not known now. */
  readonly holds?: string;
  /** Missing before 0.6.0, and outside a closed pool. */
  readonly rules?: string;
  /** Missing if it runs none of its own, or does not publish it. */
  readonly etcd?: string;
  /** Set if its etcd can use TLS: it has a key of a closed pool, and its version supports that. */
  readonly etcdTls?: boolean;
  /** Without a key of a closed pool: the start of the root that it has made for its etcd. */
  readonly etcdKey?: string;
  /** Missing for a Go syncer. */
  readonly version?: string;
  readonly isOnTrial?: boolean;
  /** Missing for a Go syncer. */
  readonly claim?: ClaimTag;
  /** Missing if it is the member's address with `rpcPort`. */
  readonly rpcAddress?: string;
  /** Set if it has links: it is in a closed pool, and its version supports them. */
  readonly hasLinks?: boolean;
  /** Set if other sites cannot dial it. */
  readonly dialsOut?: boolean;
  /** Set if `registry` is `none`. */
  readonly isWorkstation?: boolean;
  /** Set by `syncer leave --for`. */
  readonly awayForMs?: number;
  /** Random for each start. Only gossip reads it. */
  readonly runId?: string;
}

/** Returns the tags of a member, ≤ 512 bytes encoded for any sane site name. */
export function writeTags(tags: SyncerTags): Readonly<Record<string, string>> {
  return {
    [keys.cluster]: tags.cluster,
    [keys.clusterPort]: String(tags.clusterPort),
    [keys.rpcPort]: String(tags.rpcPort),
    [keys.tls]: String(tags.tls),
    [keys.api]: String(tags.api),
    [keys.registry]: tags.registry,
    ...(tags.holds === undefined ? {} : { [keys.holds]: tags.holds }),
    ...(tags.rules === undefined ? {} : { [keys.rules]: tags.rules }),
    ...(tags.etcd === undefined ? {} : { [keys.etcd]: tags.etcd }),
    ...(tags.etcdKey === undefined ? {} : { [keys.etcdTls]: tags.etcdKey }),
    ...(tags.etcdTls === true ? { [keys.etcdTls]: 'true' } : {}),
    ...(tags.version === undefined ? {} : { [keys.version]: tags.version }),
    ...(tags.isOnTrial === true ? { [keys.trial]: '1' } : {}),
    ...(tags.claim === undefined ? {} : { [keys.claim]: claimText(tags.claim) }),
    ...(tags.rpcAddress === undefined ? {} : { [keys.rpcAddress]: tags.rpcAddress }),
    ...(tags.hasLinks === true ? { [keys.links]: '1' } : {}),
    ...(tags.runId === undefined ? {} : { [runIdTag]: tags.runId }),
  };
}

/** Reads the tags of a member; `undefined` if it is not a syncer but a plain serf agent. */
export function readTags(member: Pick<PoolMember, 'tags'>): SyncerTags | undefined {
  const { tags } = member;
  const site = tags[keys.cluster];
  const rpcPort = portOf(tags[keys.rpcPort]);
  if (site === undefined || site === '' || rpcPort === 0) return undefined;
  const { [keys.holds]: holds, [keys.etcd]: etcd, [keys.version]: version } = tags;
  const [rpcAddress] =
    /^(\[[\da-f:.]+\]|[\w.-]+):\d{1,5}$/i.exec(tags[keys.rpcAddress] ?? '') ?? [];
  const awayForMs = Math.min(Number(tags[keys.awayFor]), longestAbsenceMs);
  return {
    cluster: site,
    rpcPort,
    tls: tags[keys.tls] === 'true',
    clusterPort: portOf(tags[keys.clusterPort]),
    api: Number.parseInt(tags[keys.api] ?? '0', 10) || 0,
    registry: tags[keys.registry] ?? '',
    ...(holds === undefined ? {} : { holds }),
    ...(keys.rules in tags ? { rules: tags[keys.rules] ?? '' } : {}),
    ...(etcd === undefined ? {} : { etcd }),
    ...etcdTlsOf(tags[keys.etcdTls]),
    ...(version === undefined ? {} : { version }),
    ...(keys.trial in tags ? { isOnTrial: true } : {}),
    ...claimOf(tags[keys.claim] ?? ''),
    ...(rpcAddress === undefined ? {} : { rpcAddress }),
    ...(awayForMs > 0 ? { awayForMs } : {}),
    ...(announcesWorkstation(member) ? { isWorkstation: true } : {}),
    ...(keys.links in tags ? { hasLinks: true } : {}),
    ...(tags[keys.dialsOut] === 'true' ? { dialsOut: true } : {}),
  };
}

/** Returns whether a member has this site name, without the cost of reading all its tags. */
export function belongsToSite({ tags }: Pick<PoolMember, 'tags'>, site: string): boolean {
  return tags[keys.cluster] === site;
}

export function announcesWorkstation({ tags }: Pick<PoolMember, 'tags'>): boolean {
  return tags[keys.registry] === noRegistry;
}

export function withDialsOut(tags: PoolMember['tags']): PoolMember['tags'] {
  return { ...tags, [keys.dialsOut]: 'true' };
}

export function withAbsence(
  tags: PoolMember['tags'],
  forMs: number | undefined,
): PoolMember['tags'] {
  return forMs === undefined ? tags : { ...tags, [keys.awayFor]: String(forMs) };
}

/** Returns `host:port` at which other sites dial a syncer. */
export function rpcAddressOf({ address }: Pick<PoolMember, 'address'>, tags: SyncerTags): string {
  return tags.rpcAddress ?? hostPort(address, tags.rpcPort);
}

function etcdTlsOf(text: string | undefined): Pick<SyncerTags, 'etcdTls' | 'etcdKey'> {
  if (text === undefined) return {};
  return text === 'true' ? { etcdTls: true } : { etcdKey: text };
}

function claimText(claim: ClaimTag): string {
  return claim === 'duplicate'
    ? claim
    : `${claim.rank}.${Math.round(claim.startedMs).toString(36)}`;
}

function claimOf(text: string): Pick<SyncerTags, 'claim'> {
  if (text === 'duplicate') return { claim: text };
  const [, rank, started] = /^(\d)\.([\da-z]+)$/.exec(text) ?? [];
  if (started === undefined) return {};
  return { claim: { rank: Number(rank), startedMs: Number.parseInt(started, 36) } };
}

function portOf(text: string | undefined): number {
  const port = Number(text ?? '');
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : 0;
}
