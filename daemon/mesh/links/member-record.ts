// A member signs what it announces about itself. Otherwise a relay could say that a site has left or has a new name, and
// the absence policy would remove its copies.

import { isIP } from 'node:net';
import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { readTags } from '../directory/tags.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import type { Roster } from '../trust/roster.ts';
import { hasSigned } from '../trust/site-key.ts';

export function signMember(member: Member, { root, signer }: ClosedPool): Member {
  return { ...member, root, signature: signer.sign(signedText(member)) };
}

/** False also while the admission of its root is not known here. */
export function isGenuineMember(member: Member, roster: Roster): boolean {
  const { site, host, signature } = member;
  const root = roster.rootOf(member.root);
  if (root === undefined || roster.siteOf(root.id) !== site) return false;
  if (readTags(member)?.cluster !== site || isIP(host) === 0) return false;
  return hasSigned(root, signedText(member), signature);
}

/**
 * Returns the name by which the pool may know a member. The new site of a move runs under the name of the old one's
 * syncer. It may speak for that name only if the old site signed it as its successor, and otherwise keeps the name with
 * which it was admitted.
 */
export function provenName({ site, node, root }: Member, roster: Roster): string {
  const admitted = roster.admissionOf(root)?.node ?? node;
  return admitted !== node && roster.isNodeOfOther(site, node) ? admitted : node;
}

function signedText({ id, site, node, host, port, tags, rpc, dialsOut, hasLeft }: Member): string {
  const pairs = Object.keys(tags)
    .sort()
    .map((key) => [key, tags[key]]);
  return JSON.stringify(['member', id, site, node, host, port, pairs, rpc, dialsOut, hasLeft]);
}
