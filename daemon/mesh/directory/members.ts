// One list of members from two sources: gossip, and the routes over links.

import { isDeepStrictEqual } from 'node:util';
import type { Member as MemberRecord } from '../../../proto/gen/syncer/link/v1/link.ts';
import { runIdTag, type PoolEvent, type PoolMember } from '../gossip/pool.ts';
import { readTags, withDialsOut } from './tags.ts';
import type { Member } from './types.ts';

export type MemberEvent = Extract<PoolEvent, { member: unknown } | { type: 'name-conflict' }>;

/** A member that is or was announced over a link. */
export interface LinkedMember {
  readonly member: MemberRecord;
  readonly status: 'alive' | 'failed' | 'left';
  readonly sinceMs: number;
}

/**
 * Returns what counts of a member. A route proves life, whatever gossip says: gossip takes a member that it cannot dial
 * for a failed one.
 */
export function mergeMember(
  gossiped: PoolMember | undefined,
  linked: LinkedMember | undefined,
  self: Pick<MemberRecord, 'site' | 'node' | 'dialsOut'>,
): PoolMember | undefined {
  if (gossiped?.name === self.node) {
    return self.dialsOut ? { ...gossiped, tags: withDialsOut(gossiped.tags) } : gossiped;
  }
  if (linked === undefined) return gossiped;
  const { member, status } = linked;
  const isApart = member.dialsOut || self.dialsOut;
  // Replicas judge each other by gossip alone. One that it lacks may be a clone behind another router.
  if (member.site === self.site) {
    return gossiped ?? (isApart && status === 'alive' ? asPoolMember(linked) : undefined);
  }
  if (gossiped === undefined) return asPoolMember(linked);
  const isLive = gossiped.status === 'alive' || gossiped.status === 'leaving';
  let isGossipRight: boolean;
  if (status === 'alive') isGossipRight = isLive && !isApart;
  else if (gossiped.tags[runIdTag] === member.tags[runIdTag]) {
    isGossipRight = gossiped.status === 'left' || (isLive && !member.dialsOut);
  } else isGossipRight = isLive || gossiped.sinceMs > linked.sinceMs;
  return isGossipRight ? gossiped : asPoolMember(linked);
}

/** Keeps the object with the tags of a linked member, as gossip does, so that `withInfo` parses them once. */
const converted = new WeakMap<LinkedMember, PoolMember>();

export function asPoolMember(linked: LinkedMember): PoolMember {
  let member = converted.get(linked);
  if (member === undefined) converted.set(linked, (member = convert(linked)));
  return member;
}

function convert({ member, status, sinceMs }: LinkedMember): PoolMember {
  const { node: name, host: address, port, tags, dialsOut } = member;
  const shown = dialsOut ? withDialsOut(tags) : tags;
  return { name, address, port, status, tags: shown, roundTripMs: undefined, sinceMs };
}

/** Gossip keeps the object with a member's tags until they change, and hundreds of members are read every second. */
const parsed = new WeakMap<PoolMember['tags'], Member['info']>();

export function withInfo(member: PoolMember): Member {
  if (!parsed.has(member.tags)) parsed.set(member.tags, readTags(member));
  return { ...member, info: parsed.get(member.tags) };
}

/** Returns the event for this change of a member, if any. */
export function eventOf(
  before: PoolMember | undefined,
  member: PoolMember | undefined,
): MemberEvent | undefined {
  if (member === undefined) return before && { type: 'member-reaped', member: before };
  if (member.status !== before?.status) {
    if (member.status === 'alive') return { type: 'member-joined', member };
    if (member.status === 'failed') return { type: 'member-failed', member };
    if (member.status === 'left') return { type: 'member-left', member };
  }
  const factsOf = (one: PoolMember | undefined): unknown => [one?.address, one?.port, one?.tags];
  const isSame = isDeepStrictEqual(factsOf(before), factsOf(member));
  return isSame ? undefined : { type: 'member-updated', member };
}
