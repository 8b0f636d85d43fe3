// Groups the members of the pool into sites to replicate with: a pure function, run again on every change.

import type { GoSite } from '../../model/go-site.ts';
import type { PoolMember } from '../gossip/pool.ts';
import { describeMember } from './claim.ts';
import type { RegistryComparer } from './registry-comparer.ts';
import { readTags, rpcAddressOf, type SyncerTags } from '../directory/tags.ts';
import { compareStrings } from '../../support/compare-strings.ts';

/** A site as the pool shows it. */
export interface PeerSite {
  readonly cluster: string;
  readonly registry: string;
  /** RPC addresses (`host:port`) of the members to dial, live ones first; the order is stable. */
  readonly addresses: readonly string[];
  readonly tls: boolean;
  /** `live`: a member is alive; `silent`: all have failed; `left`: all have announced leaving. */
  readonly presence: 'live' | 'silent' | 'left';
  /** False for a site of Go syncers, which mesh/go-syncer exchanges instances with. */
  readonly replicates: boolean;
}

/** Two sites with the same site name. Replicating with both would mix their registries. */
export interface IdentityConflict {
  readonly cluster: string;
  /** The registry identity that keeps the name, and the members that have it. */
  readonly kept: string;
  readonly keptMembers: readonly string[];
  readonly refusedMembers: readonly string[];
  /** Whether it is our own name, so that we are one of the two sites. */
  readonly own: boolean;
}

/** Syncers that use the registry of another syncer without being its replicas. */
export interface SharedRegistry {
  /** Their site. It equals `beside` if several single syncers use one registry. */
  readonly cluster: string;
  /** The site whose registry they use: ours, or another one. */
  readonly beside: string;
  readonly members: readonly string[];
}

export interface PoolView {
  readonly peers: readonly PeerSite[];
  readonly conflicts: readonly IdentityConflict[];
  /** Missing if there are none. */
  readonly sharedRegistries?: readonly SharedRegistry[];
  /** Replicas of our own site, including this one. */
  readonly replicas: readonly PoolMember[];
  /** Added for the status: what mesh/go-syncer knows of the Go sites that it exchanges instances with. */
  readonly goSites?: readonly GoSite[];
}

interface Candidate {
  readonly member: PoolMember;
  readonly tags: SyncerTags;
}

/** Compares the registries of members, by name. */
export type CompareRegistries = Pick<RegistryComparer, 'compare' | 'similarTo'>;

const neverCompared: CompareRegistries = { compare: () => undefined, similarTo: () => new Set() };

/**
 * Groups the pool by site. `pins` keeps the registry identity that each site name was first seen with. A member
 * that comes later with another registry is refused and reported. The contents of two registries count more than their
 * addresses. A member that calls itself a duplicate (claim.ts) is refused even if it is the only one, and so are the
 * `misnamed` ones, which have no key of their site.
 */
export function viewPool(
  members: readonly PoolMember[],
  own: { readonly cluster: string; readonly registry: string; readonly node?: string },
  pins: Map<string, string>,
  registries: CompareRegistries = neverCompared,
  misnamed: readonly PoolMember[] = [],
): PoolView {
  const bySite = new Map<string, Candidate[]>();
  for (const member of [...members].sort((a, b) => compareStrings(a.name, b.name))) {
    const tags = readTags(member);
    if (tags === undefined || member.status === 'none') continue;
    const list = bySite.get(tags.cluster);
    if (list === undefined) bySite.set(tags.cluster, [{ member, tags }]);
    else list.push({ member, tags });
  }
  const peers: PeerSite[] = [];
  const conflicts: IdentityConflict[] = [];
  const sharedRegistries: SharedRegistry[] = [];
  const isAlone = bySite
    .get(own.cluster)
    ?.some(({ member, tags }) => member.name === own.node && tags.clusterPort === 0);
  const isDuplicate = members.some(
    (member) => member.name === own.node && readTags(member)?.claim === 'duplicate',
  );
  let replicas: readonly PoolMember[] = [];
  for (const [site, all] of bySite) {
    const candidates = all.filter(
      ({ member, tags }) => tags.claim !== 'duplicate' && !misnamed.includes(member),
    );
    // Others that use our name are refused, unless we are the duplicate.
    const kept = site === own.cluster ? own.registry : pinFor(site, candidates, pins);
    const owner = site === own.cluster ? own.node : ownerOf(site, kept, candidates, pins);
    const belongs = ({ member, tags }: Candidate): boolean => {
      const isOwner = owner === undefined || member.name === owner;
      const similarity = isOwner ? undefined : registries.compare(owner, member.name);
      // The last sample of a member that is gone is out of date.
      const areLive = isLive(member) && candidates.some((one) => isNamed(one, owner));
      if (similarity === 'other' && areLive) return false;
      return similarity === 'same' || agrees(tags, kept);
    };
    const accepted = isDuplicate && site === own.cluster ? candidates : candidates.filter(belongs);
    // Only live members can be in conflict.
    const refused = all.filter((one) => isLive(one.member) && !accepted.includes(one));
    if (refused.length > 0) {
      conflicts.push({
        cluster: site,
        kept,
        keptMembers: accepted.filter(({ member }) => isLive(member)).map(nameOf),
        refusedMembers: refused.map(nameOf),
        own: site === own.cluster,
      });
    }
    if (site !== own.cluster) {
      if (accepted.length > 0) peers.push(peerOf(site, kept, inCharge(accepted)));
    } else if (!isDuplicate) replicas = accepted.filter(isOurs).map(({ member }) => member);
    const { node } = own;
    const beside = accepted.filter(({ member, tags }) => {
      if (node === undefined || member.name === node || !isLive(member)) return false;
      const isReplica = site === own.cluster && !(tags.clusterPort === 0 && isAlone === true);
      return !isReplica && registries.compare(node, member.name) === 'same';
    });
    if (beside.length > 0) {
      sharedRegistries.push({ cluster: site, beside: own.cluster, members: beside.map(nameOf) });
    }
  }
  sharedRegistries.push(...sharedRegistriesElsewhere(bySite, peers, registries));
  return {
    peers,
    conflicts,
    replicas,
    ...(sharedRegistries.length === 0 ? {} : { sharedRegistries }),
  };
}

/** Returns other sites that use the same registry. */
function sharedRegistriesElsewhere(
  bySite: ReadonlyMap<string, readonly Candidate[]>,
  peers: readonly PeerSite[],
  registries: CompareRegistries,
): readonly SharedRegistry[] {
  const speakers = peers.flatMap(({ cluster }) => {
    const speaker = bySite.get(cluster)?.find(({ member }) => isLive(member));
    return speaker === undefined ? [] : [{ cluster, speaker }];
  });
  return speakers.flatMap(({ cluster, speaker }, index) => {
    const { name } = speaker.member;
    const similar = registries.similarTo(name);
    if (similar.size === 0) return [];
    const first = speakers
      .slice(0, index)
      .map((other) => ({ cluster: other.cluster, name: other.speaker.member.name }))
      .find((other) => similar.has(other.name) && registries.compare(other.name, name) === 'same');
    return first === undefined
      ? []
      : [{ cluster, beside: first.cluster, members: [nameOf(speaker)] }];
  });
}

/** Returns the member whose registry owns the site name. It stays the same as long as it is present. */
function ownerOf(
  site: string,
  kept: string,
  candidates: readonly Candidate[],
  pins: Map<string, string>,
): string | undefined {
  const key = `${site}\n`;
  const present = candidates.filter(
    ({ member, tags }) => member.status !== 'left' && agrees(tags, kept),
  );
  const before = present.find(({ member }) => member.name === pins.get(key));
  const owner = before ?? present.find(({ member }) => isLive(member)) ?? present[0];
  if (owner !== undefined) pins.set(key, owner.member.name);
  return owner?.member.name;
}

/**
 * Returns the members that speak for a site while its Go syncers are replaced, or come back: ours if one is live,
 * otherwise the kind that is live, or was so last.
 */
function inCharge(candidates: readonly Candidate[]): readonly Candidate[] {
  const live = candidates.filter(({ member }) => isLive(member));
  const last = candidates.toSorted((a, b) => b.member.sinceMs - a.member.sinceMs).slice(0, 1);
  const areOurs = (live.length > 0 ? live : last).some(isOurs);
  return candidates.filter((candidate) => isOurs(candidate) === areOurs);
}

function isOurs({ tags }: Candidate): boolean {
  return tags.api > 0;
}

function peerOf(site: string, registry: string, candidates: readonly Candidate[]): PeerSite {
  const live = candidates.filter(({ member }) => isLive(member));
  const silent = candidates.filter(({ member }) => member.status === 'failed');
  const dialled = [...live, ...silent];
  const speaker = live[0] ?? silent[0] ?? candidates[0];
  return {
    cluster: site,
    registry,
    addresses: [...new Set(dialled.map(({ member, tags }) => rpcAddressOf(member, tags)))],
    tls: speaker?.tags.tls ?? false,
    presence: live.length > 0 ? 'live' : silent.length > 0 ? 'silent' : 'left',
    replicates: (speaker?.tags.api ?? 0) > 0,
  };
}

/**
 * Returns the registry identity that owns a site name: the one first seen, otherwise that of the first live member.
 * Another one can take over only when all members of the first have left. A failed site keeps its name: otherwise a
 * site with an empty registry could pass for it.
 */
function pinFor(site: string, candidates: readonly Candidate[], pins: Map<string, string>): string {
  const pinned = pins.get(site);
  const present = candidates.filter(({ member }) => member.status !== 'left');
  if (
    pinned !== undefined &&
    (present.length === 0 || present.some(({ tags }) => agrees(tags, pinned)))
  ) {
    return pinned;
  }
  const first = present.find(({ member }) => isLive(member)) ?? candidates[0];
  const chosen = first?.tags.registry ?? '';
  if (chosen !== '') pins.set(site, chosen);
  return chosen;
}

/** A member that does not announce its registry, like a Go syncer, is always accepted. */
function agrees(tags: SyncerTags, registry: string): boolean {
  return tags.registry === '' || registry === '' || tags.registry === registry;
}

function isLive(member: PoolMember): boolean {
  return member.status === 'alive' || member.status === 'leaving';
}

function isNamed({ member }: Candidate, name: string | undefined): boolean {
  return member.name === name && isLive(member);
}

function nameOf({ member }: Candidate): string {
  return describeMember(member);
}
