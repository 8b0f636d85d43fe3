// Decides whether this syncer may represent its site, or is a duplicate: a clone, an old machine that was switched on
// again, or another site with the same name. The duplicate itself remembers the verdict and publishes it, so that it
// also holds at sites that restart, or that never saw both machines.

import type { GossipPool, PoolEvent, PoolMember } from '../gossip/pool.ts';
import { hashesIn, compareSamples } from '../../model/registry-sample.ts';
import { hostPort } from '../../support/address.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import {
  announcesWorkstation,
  belongsToSite,
  readTags,
  type ClaimTag,
  type SyncerTags,
} from '../directory/tags.ts';

/** What the data directory remembers (claim-file.ts). Writes may throw. */
export interface ClaimStore {
  /** As of the start. */
  readonly isDuplicate: boolean;
  /** Whether the data directory last spoke for its site from another machine or address. */
  hasMoved(address: string): boolean;
  saveLocation(address: string): void;
  setDuplicate(isDuplicate: boolean): void;
}

export type ClaimPool = Pick<GossipPool, 'node' | 'members' | 'ping' | 'onEvent'>;

export interface ClaimOptions {
  readonly own: Pick<SyncerTags, 'cluster' | 'registry' | 'clusterPort'>;
  readonly store: ClaimStore;
  /** A sample of what our registry holds. Empty while unknown. */
  readonly registrySample: () => string;
  /** Whether a member has a key of our site; `undefined` while that is being checked. Without one it is no rival. */
  readonly hasKey: (member: PoolMember) => boolean | undefined;
  /** Called once, when we have become a duplicate or ceased to be one. The daemon restarts then. */
  readonly verdictChanged: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Of two syncers with one site name, the lower rank gives way; of equal ranks, the one that started later. */
const rank = {
  /** Runs at another location than before. */
  moved: 0,
  /** Of a version that publishes no claim. */
  unpublished: 1,
  started: 2,
  /** Has been in the pool without a senior rival. */
  establishedAfterMove: 3,
  established: 4,
} as const;

const checkIntervalMs = 1_000;
const pingTimeoutMs = 2_000;
/** Gossip notices a failure sooner than this, so a rival that we cannot ping is running all the same. */
const failureDetectionMs = 120_000;
/** The samples of one registry may differ for this long, because they are published only every few seconds. */
const sampleDelayMs = 15_000;
/** A syncer that we ran beside keeps the better claim for this long, because it may only be restarting. */
const holderReturnsMs = 600_000;

/** A syncer with our site name and a better claim. */
interface Rival {
  readonly member: PoolMember;
  readonly tags: SyncerTags;
  readonly seen: {
    readonly sinceMs: number;
    /** Right after a crash, gossip still lists the machine that a restored site replaces. Only an answer counts. */
    answeredMs: number | undefined;
    sample: string;
    wasSame: boolean;
    differsSinceMs: number | undefined;
  };
}

export class Claim {
  readonly #options: ClaimOptions;
  readonly #startedMs: number;
  readonly #rivals = new Map<string, Rival>();
  /** Members with our node name. The pool lists only one member per name. */
  readonly #nameConflicts = new Map<string, PoolMember>();
  #pool: ClaimPool | undefined;
  #hasMoved = true;
  #isDuplicate: boolean;
  #isEstablished = false;
  #hadPeers = false;
  #rivalSeenMs = -Infinity;
  #timer: Timer | undefined;
  #stopListening: (() => void) | undefined;

  constructor(options: ClaimOptions) {
    this.#options = options;
    this.#startedMs = options.clock.nowMs();
    this.#isDuplicate = options.store.isDuplicate;
  }

  get tag(): ClaimTag {
    if (this.#isDuplicate) return 'duplicate';
    const established = this.#hasMoved ? rank.establishedAfterMove : rank.established;
    const starting = this.#hasMoved ? rank.moved : rank.started;
    return { rank: this.#isEstablished ? established : starting, startedMs: this.#startedMs };
  }

  /** False for a duplicate, and as long as it is open whether we are one. */
  mayExport(): boolean {
    if (this.#isDuplicate) return false;
    this.#findRivals();
    return [...this.#rivals.values()].every((rival) => {
      const similarity = this.#similarity(rival);
      // A replica passes on the export of its leader, also while its own registry does not answer.
      const isUnread = this.#isSingle && this.#options.registrySample() === '';
      return rival.seen.wasSame || (similarity !== 'other' && !isUnread);
    });
  }

  /** Returns the syncer that represents our site, if one is running. */
  runningHolder(): string | undefined {
    const holder = this.#higherRanked()[0]?.member;
    return holder && describeMember(holder);
  }

  /** `changed` is called after every check, so that the tag can be published. */
  start(pool: ClaimPool, changed: () => void): void {
    const { store, clock } = this.#options;
    this.#pool = pool;
    this.#hasMoved = store.hasMoved(ownAddress(pool));
    const check = (): void => {
      this.#check(pool);
      changed();
    };
    this.#stopListening = pool.onEvent((event: PoolEvent) => {
      if (event.type === 'name-conflict')
        this.#nameConflicts.set(describeMember(event.other), event.other);
      const member = event.type === 'member-joined' ? event.member : undefined;
      const isOurSite =
        member !== undefined && readTags(member)?.cluster === this.#options.own.cluster;
      if (event.type === 'name-conflict' || isOurSite) this.#findRivals();
    });
    this.#timer = every(clock, checkIntervalMs, check);
    check();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#stopListening?.();
  }

  get #isSingle(): boolean {
    return this.#options.own.clusterPort === 0;
  }

  #check(pool: ClaimPool): void {
    this.#findRivals();
    const higher = this.#rivals.size === 0 ? [] : this.#higherRanked();
    const listed = new Set(higher.map(({ member }) => describeMember(member)));
    for (const [key, rival] of this.#rivals) {
      const isListed = listed.has(key);
      if (rival.seen.answeredMs === undefined) {
        if (isListed) this.#prove(rival);
        else {
          this.#rivals.delete(key);
          this.#nameConflicts.delete(key);
        }
        continue;
      }
      this.#rivalSeenMs = this.#options.clock.monotonicMs();
      const verdict = this.#judge(rival, isListed);
      if (verdict === (this.#isDuplicate ? 'same' : 'other')) {
        this.#changeVerdict(rival);
        return;
      }
      // A rival that has gone is judged once, as soon as our registry can be compared with its last sample. So is a
      // member with our name, whose tags are not kept up to date.
      if (this.#options.registrySample() === '') continue;
      if (!isListed) this.#rivals.delete(key);
      if (rival.seen.differsSinceMs === undefined) this.#nameConflicts.delete(key);
    }
    this.#establish(pool);
  }

  #establish(pool: ClaimPool): void {
    const { store, clock, logger } = this.#options;
    if (this.#isEstablished || this.#isDuplicate) return;
    const hadCompany = this.#hadPeers;
    // Members arrive one by one, so the first check of a pool may lack the rival.
    this.#hadPeers = pool.members().some((one) => one.name !== pool.node && isAlive(one));
    // A clone of a machine with its registry differs only later, when the leases there have expired.
    const isBesideHolder =
      this.#isSingle && clock.monotonicMs() - this.#rivalSeenMs < holderReturnsMs;
    const isOpen = [...this.#rivals.values()].some(({ seen }) => !seen.wasSame);
    if (!hadCompany || !this.#hadPeers || isBesideHolder || isOpen) return;
    this.#isEstablished = true;
    try {
      store.saveLocation(ownAddress(pool));
    } catch (error) {
      logger.warn({ error: String(error) }, 'the address of this machine could not be stored');
    }
  }

  /** Returns the running syncers of our site that we would give way to. */
  #higherRanked(): readonly Pick<Rival, 'member' | 'tags'>[] {
    const { own, hasKey } = this.#options;
    const pool = this.#pool;
    if (pool === undefined) return [];
    const others = pool
      .members()
      .filter((member) => member.name !== pool.node && belongsToSite(member, own.cluster));
    return [...others, ...this.#nameConflicts.values()].flatMap((member) => {
      const tags = readTags(member);
      const isOurSite = tags?.cluster === own.cluster && tags.api > 0 && isAlive(member);
      const isRival = isOurSite && outranks(tags.claim, this.tag) && hasKey(member) !== false;
      return isRival && !announcesWorkstation(member) ? [{ member, tags }] : [];
    });
  }

  #findRivals(): void {
    // Replicas that have not moved use several servers of one registry, which may disagree for a long time.
    if (!this.#isSingle && !this.#hasMoved && !this.#isDuplicate) return;
    for (const { member, tags } of this.#higherRanked()) {
      const known = this.#rivals.get(describeMember(member));
      const seen = known?.seen ?? {
        sinceMs: this.#options.clock.monotonicMs(),
        answeredMs: undefined,
        sample: '',
        wasSame: false,
        differsSinceMs: undefined,
      };
      seen.sample = tags.holds ?? '';
      this.#rivals.set(describeMember(member), { member, tags, seen });
      if (known === undefined) this.#prove({ member, tags, seen });
    }
  }

  #prove({ member, seen }: Rival): void {
    const { clock, hasKey } = this.#options;
    if (hasKey(member) !== true) return;
    if (clock.monotonicMs() - (seen.differsSinceMs ?? seen.sinceMs) >= failureDetectionMs) {
      seen.answeredMs = clock.monotonicMs();
    }
    const take = (answered: boolean): void => {
      if (answered) seen.answeredMs = clock.monotonicMs();
      // No event reports that a member with our name has failed.
      else this.#nameConflicts.delete(describeMember(member));
    };
    const address = { host: member.address, port: member.port };
    this.#pool?.ping(member.name, address, pingTimeoutMs).then(
      ({ udp, tcp }) => take(udp || tcp),
      () => take(false),
    );
  }

  /** The contents of two registries count more than their addresses. */
  #similarity({ tags, seen }: Rival): 'same' | 'other' | undefined {
    const { own, registrySample } = this.#options;
    const sample = registrySample();
    const hasOtherAddress = this.#isSingle && sample !== '' && tags.registry !== own.registry;
    return (
      compareSamples(sample, seen.sample) ??
      (hasOtherAddress && !seen.wasSame ? 'other' : undefined)
    );
  }

  #judge(rival: Rival, isListed: boolean): 'same' | 'other' | undefined {
    const { seen } = rival;
    const similarity = this.#similarity(rival);
    const nowMs = this.#options.clock.monotonicMs();
    seen.wasSame ||= similarity === 'same';
    seen.differsSinceMs = similarity === 'other' ? (seen.differsSinceMs ?? nowMs) : undefined;
    if (seen.differsSinceMs === undefined) return isListed ? similarity : undefined;
    const isClear =
      !seen.wasSame &&
      hashesIn(seen.sample).length > 0 &&
      compareSamples(this.#options.registrySample(), seen.sample) === 'other';
    if (isClear) return 'other';
    // The sample of a syncer that has crashed stays as it was, while the registry changes.
    const dueMs = seen.differsSinceMs + sampleDelayMs;
    if ((seen.answeredMs ?? 0) >= dueMs) return 'other';
    if (nowMs >= dueMs) this.#prove(rival);
    return undefined;
  }

  #changeVerdict({ member }: Rival): void {
    const { own, store, logger, verdictChanged } = this.#options;
    const about = { cluster: own.cluster, holder: describeMember(member) };
    this.#isDuplicate = !this.#isDuplicate;
    this.stop();
    if (this.#isDuplicate) {
      const text = `two sites use the name '${own.cluster}': ${about.holder} keeps it`;
      logger.error(about, `${text}, and this syncer exports nothing; see “syncer status”`);
    } else logger.info(about, `this syncer now has the same registry as ${about.holder}`);
    try {
      store.setDuplicate(this.#isDuplicate);
    } catch (error) {
      // A restart would forget the verdict, so it applies in memory.
      logger.error({ ...about, error: String(error) }, 'this could not be stored');
      return;
    }
    verdictChanged();
  }
}

function outranks(other: ClaimTag | undefined, own: ClaimTag): boolean {
  if (other === 'duplicate') return false;
  if (own === 'duplicate') return true;
  const { rank: otherRank, startedMs } = other ?? { rank: rank.unpublished, startedMs: 0 };
  return otherRank === own.rank ? startedMs < own.startedMs : otherRank > own.rank;
}

function ownAddress(pool: ClaimPool): string {
  return pool.members().find(({ name }) => name === pool.node)?.address ?? '';
}

function isAlive({ status }: PoolMember): boolean {
  return status === 'alive';
}

export function describeMember({ name, address, port }: PoolMember): string {
  return `${name} (${hostPort(address, port)})`;
}
