// What a running syncer does about recovery files: makes their keys, takes over with one, and follows the takeovers of others.

import { SyncerError } from '../../proto/errors.ts';
import type {
  CreateRecoveryKeyResponse,
  Recovery,
  TakeoverPlan,
  TakeOverRequest,
} from '../../proto/gen/syncer/control/v1/recovery.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { Config } from '../config/schema.ts';
import { every, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { withPort } from './invite-addresses.ts';
import type { ClosedPool } from './trust/closed-pool.ts';
import { exchangeProofs } from './trust/exchange.ts';
import { expulsionsOf } from './trust/member-list.ts';
import { takeOver } from './trust/recover.ts';
import { nextUseOf } from './trust/recovery.ts';
import { signedTexts, type Statement } from './trust/statement.ts';

export interface PoolRecovery {
  /** Throws `pool.not-closed`, `pool.limited` or `pool.expelled`. */
  create(upgradeKey: string): CreateRecoveryKeyResponse;
  announce(announcement: string): void;
  /** Restarts the daemon, unless it is a dry run. */
  takeOver(request: TakeOverRequest): Promise<TakeoverPlan>;
  /** Returns the marks of the next use of each recovery file that holds this key for upgrades. */
  nextUses(upgradeKey: string): readonly string[];
}

interface RecoveryParts {
  readonly config: Config;
  readonly pool: ClosedPool | undefined;
  /** Throws `pool.expelled`. */
  current(): ClosedPool | undefined;
  nameToJoinWith(): string;
  closeSite(site: string, isOpen: boolean): void;
  restart(): void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const defaultRpcPort = 30_191;
/** Also how long a takeover waits for further sites after the first. An edge without a relay dials every 3 s. */
const checkMs = 8_000;

export function createPoolRecovery(parts: RecoveryParts): PoolRecovery & { stop(): void } {
  const { config, pool, clock } = parts;
  const fullMember = (): ClosedPool => {
    const own = parts.current();
    if (own?.roster.isClosed !== true) throw new SyncerError('pool.not-closed');
    if (own.roster.rights.isLimited(own.root))
      throw new SyncerError('pool.limited', { site: own.site });
    return own;
  };
  return {
    stop: pool === undefined ? () => undefined : followTakeovers(pool, parts),
    create(upgradeKey) {
      const own = fullMember();
      const { secret, announcement } = own.makeRecoveryKey(upgradeKey);
      const workstation = isWorkstation(config);
      return { site: own.site, workstation, secret, announcement: JSON.stringify(announcement) };
    },
    announce(announcement) {
      const own = fullMember();
      own.publish(signedTexts(announcement));
      own.confirm();
    },
    async takeOver(request) {
      const sites = pool?.roster.siteNames.filter((name) => name !== pool.site) ?? [];
      // Only a member that a file can replace may give up its membership for that.
      if (sites.length > 0 && pool?.roster.siteOf(pool.root) !== undefined && !isReplaceable(pool))
        throw new SyncerError('recovery.in-pool', { sites: sites.join(', ') });
      const { dataDir, node } = config;
      const self = { dataDir, node, site: parts.nameToJoinWith(), pool };
      const plan = await takeOver(
        { ...request, address: request.address && withPort(request.address, defaultRpcPort) },
        { ...self, isWorkstation: isWorkstation(config) },
        clock,
      );
      if (request.dryRun) return plan;
      pool?.end();
      parts.restart();
      return plan;
    },
    nextUses: (upgradeKey) =>
      (pool?.roster.recoveryKeys ?? [])
        .filter(({ announcement }) => announcement.upgradeKey === upgradeKey)
        .map((key) => nextUseOf(key)),
  };
}

/** Returns nothing for a member that cannot make a recovery file, in a pool that has none. */
export function viewRecovery(pool: ClosedPool): { readonly recovery?: Recovery } {
  const { roster, root, site } = pool;
  const full = roster.rootIds.filter((one) => !roster.rights.isLimited(one));
  const covered = full.filter((one) => roster.recoveryKeysOf(one).length > 0);
  const sites = [...new Set(covered.flatMap((one) => roster.siteOf(one) ?? []))];
  if (!roster.isClosed || !full.includes(root))
    return sites.length === 0 ? {} : { recovery: { state: '', sites } };
  if (roster.isTakingOver(root)) return { recovery: { state: 'waiting', sites } };
  const isNeeded = full.length === 1 && roster.siteNames.length > 1;
  const state = sites.includes(site) ? 'saved' : isNeeded ? 'needed' : 'possible';
  return { recovery: { state, sites } };
}

function isReplaceable({ roster, root }: ClosedPool): boolean {
  return roster.recoveryKeysOf(root).length > 0;
}

/** Returns the function that stops it. */
function followTakeovers(pool: ClosedPool, parts: RecoveryParts): () => void {
  const { roster } = pool;
  let hadHeard = false;
  const timer = every(parts.clock, checkMs, () => {
    if (hadHeard && roster.isTakingOver(pool.root)) pool.finishTakeover();
    // An heir begins with one gossip key of its own, and only a member tells it another.
    hadHeard = pool.keys.length > 1;
    // If a thief has expelled this site, a takeover may undo that.
    if (roster.siteOf(pool.root) === undefined && roster.recoveryKeys.length > 0)
      for (const { rpc } of pool.neighbours) void exchangeProofs(pool, rpc, []);
  });
  const reopen = (news: readonly Statement[]): void => {
    const voids = expulsionsOf(news).flatMap((one) => one.voids ?? []);
    if (voids.length === 0) return;
    for (const one of expulsionsOf([...roster.ignored])) {
      const site = pool.siteOfExpelled(one);
      if (one.removesCopies && voids.includes(one.id) && site !== pool.site && roster.has(site))
        parts.closeSite(site, true);
    }
  };
  reopen(pool.sinceStart);
  const stopListening = pool.onChange(({ added }) => reopen(added));
  return () => {
    timer.cancel();
    stopListening();
  };
}
