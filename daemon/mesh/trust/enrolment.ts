// The two ways into a closed pool: creating one, and being admitted to one.

import { SyncerError } from '../../../proto/errors.ts';
import type { JoinResponse } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { beginPool, type Neighbour, type PoolContent, type StoredPool } from './pool-file.ts';
import { newestOf, newKey } from './pool-keys.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import { admission, consentText, signStatement } from './statement.ts';

export interface EnrolmentTarget {
  readonly dataDir: string;
  readonly site: string;
  readonly node: string;
}

export interface InitialState {
  readonly isClosed: boolean;
  /** The gossip key that the members of an open pool already use. */
  readonly gossipKey?: string | undefined;
  /** Of the open pool. */
  readonly neighbours: readonly Neighbour[];
}

/** Creates a pool with this syncer as its only member. Throws `store.unwritable`. */
export function createPool(place: EnrolmentTarget, beginning: InitialState, atMs: number): void {
  const { content, key } = newPool(place, beginning, atMs);
  beginPool(place.dataDir, content, key);
}

/** Returns a pool with this syncer as its only member, without storing it. */
export function newPool(
  { site, node }: Omit<EnrolmentTarget, 'dataDir'>,
  { isClosed, gossipKey, neighbours }: InitialState,
  atMs: number,
): StoredPool {
  const key = makeSiteKey();
  const consent = key.sign(consentText(site));
  const first = admission(key, { site, node, root: key.root, atMs, consent, knowsLimits: true });
  const closing = isClosed ? [signStatement<'close'>(key, { kind: 'close', atMs })] : [];
  const keys = [gossipKey === undefined ? newKey(0) : { number: 0, key: gossipKey }];
  const statements = [first, ...closing].map(({ signed }) => signed);
  const content: PoolContent = {
    site,
    node,
    asked: node,
    founder: key.id,
    statements,
    keys,
    invitations: [],
    neighbours: [...neighbours],
  };
  return { content, key, roster: new Roster(key.id, statements), file: undefined };
}

/**
 * Takes up the membership that a pool has given to the owner of `key`; returns all sites. Throws `invite.unknown` if
 * the answer contains none.
 */
export function enterPool(
  { dataDir, site, node }: EnrolmentTarget,
  key: SiteKey,
  answer: JoinResponse,
): readonly string[] {
  const { founder, knowledge, neighbours } = answer;
  const roster = new Roster(founder, knowledge?.statements ?? []);
  const keys = newestOf(knowledge?.keys ?? []);
  if (roster.siteOf(key.id) !== site || keys.length === 0) throw new SyncerError('invite.unknown');
  const statements = [...roster.texts];
  const content: PoolContent = {
    site,
    asked: node,
    node: roster.admissionOf(key.id)?.node ?? node,
    founder,
    statements,
    keys: [...keys],
    invitations: [],
    neighbours: [...neighbours],
  };
  beginPool(dataDir, content, key);
  const { siteNames, workstations } = roster;
  return siteNames.filter((name) => !workstations.includes(name));
}
