// What people do with a closed pool: invite, join, expel, secure.

import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import type {
  ExpelRequest,
  ExpelResponse,
  InviteRequest,
  InviteResponse,
  JoinPoolRequest,
  JoinPoolResponse,
  Pool,
  SecureRequest,
  SecureResponse,
  SignReplacementRequest,
} from '../../proto/gen/syncer/control/v1/control.ts';
import { maxUses } from '../../proto/text/invite-code.ts';
import type { Config } from '../config/schema.ts';
import { asNeighbour } from './directory/addresses.ts';
import type { Directory } from './directory/directory.ts';
import type { Member } from './directory/types.ts';
import type { GossipPool } from './gossip/pool.ts';
import type { Links } from './links/links.ts';
import type { MemberCalls } from './member-calls.ts';
import { createPoolRecovery, viewRecovery, type PoolRecovery } from './pool-recovery.ts';
import type { ReplicaQueries } from './replica-queries.ts';
import { serveInvitations, type SiteInvitations } from './site-invitations.ts';
import type { Transport } from './transport/transport.ts';
import type { Endpoint } from './transport/types.ts';
import { followRulesMarks } from './follow-rules-marks.ts';
import { createPool } from './trust/enrolment.ts';
import { ClosedPool } from './trust/closed-pool.ts';
import { startExchange, type Exchange } from './trust/exchange.ts';
import { keepRing } from './trust/gossip-keys.ts';
import type { InvitationKind } from './trust/invitations.ts';
import { joinPool, locateInviter, type AdoptSettings, type Location } from './trust/join.ts';
import type { Neighbour } from './trust/pool-file.ts';
import { shareTokens, type TokenList } from './trust/shared-tokens.ts';
import type { Statement } from './trust/statement.ts';
import { every, type Clock, type Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { PoolSetup } from './security-mode.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import { inviteAddresses } from './invite-addresses.ts';

/** The members of the pool, and everything that changes them (docs/concepts/security.md). */
export interface PoolAdmin {
  readonly invitations: SiteInvitations;
  readonly recovery: PoolRecovery;
  view(): Pool;
  /** Rejects with `invite.…`, or `pool.…` if there is no pool to invite to. */
  invite(request: InviteRequest, kind?: InvitationKind): Promise<InviteResponse>;
  /** Joins a pool and restarts the daemon, or learns a new address of its own pool. Rejects with `invite.…` or `pool.in-another`. */
  join(
    request: JoinPoolRequest,
    asReplica?: { readonly site: string; readonly adopt: AdoptSettings },
  ): Promise<JoinPoolResponse>;
  /** `isAtMachine`: no manager has ordered it. */
  expel(request: ExpelRequest, isAtMachine?: boolean): Promise<ExpelResponse>;
  /** Throws `pool.not-closed` or `request.not-found`. */
  signReplacement(request: SignReplacementRequest): string;
  secure(request: SecureRequest): Promise<SecureResponse>;
}

export interface PoolAdminOptions {
  readonly config: Config;
  /** The settings may have a name that the present membership overrides. */
  readonly nameToJoinWith?: () => string;
  readonly place: PoolSetup;
  readonly directory: Directory;
  readonly transport: Transport;
  readonly gossip: Pick<GossipPool, 'join' | 'setKeys'>;
  readonly calls: Pick<MemberCalls, 'forceLeave'>;
  readonly queries: ReplicaQueries;
  /** Only in a closed pool. */
  readonly links?: Pick<Links, 'rejoin'> | undefined;
  readonly rpcPort: number;
  readonly tokens: TokenList;
  /** Closes a site, which removes its copies, or reopens it. */
  closeSite(site: string, isOpen: boolean): void;
  restart(): void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const defaultValidityMs = 86_400_000;
const maxValidityMs = 365 * 86_400_000;
/** How often we check that we are in the pool, and whether each member has a certificate. */
const pollIntervalMs = 3_000;
const restartDelayMs = 200;

/** Returns these actions, and a function to stop. */
export function createPoolAdmin(parts: PoolAdminOptions): PoolAdmin & { stop(): void } {
  const { config, place, directory, gossip, clock, logger } = parts;
  const { pool, ring } = place;
  const self = { dataDir: config.dataDir, site: config.clusterName, node: config.node };
  let exchange: Exchange | undefined;
  let timer: Timer | undefined;
  const stops: (() => void)[] = [];

  const others = (): readonly Member[] =>
    directory.members().filter(({ name, status }) => name !== directory.node && status !== 'left');
  /** Members without a certificate. */
  const waiting = (): readonly Member[] => {
    const known = new Set(
      pool?.roster.sites.flatMap(({ name, members }) =>
        members.map(({ node }) => `${name} ${node}`),
      ),
    );
    return others().filter((one) => !known.has(`${one.info?.cluster ?? ''} ${one.name}`));
  };
  const neighboursOf = ({ info, ...member }: Member): readonly Neighbour[] =>
    info === undefined ? [] : [asNeighbour({ ...member, info }, self.site)];
  const neighbours = (): readonly Neighbour[] => others().flatMap(neighboursOf);
  /** How the others see this member. */
  const own = (): readonly Neighbour[] =>
    directory
      .members()
      .filter(({ name }) => name === directory.node)
      .flatMap(neighboursOf);
  /** Names of members without a certificate, also of those that are away. */
  const waitingNames = (): string[] => {
    const present = new Set(neighbours().map(({ site }) => site));
    const away = (pool?.neighbours ?? []).filter(
      ({ site }) => !present.has(site) && pool?.roster.rootsOf(site).length === 0,
    );
    return [...waiting().map(({ name }) => name), ...away.map(({ site }) => site)];
  };
  /** Nobody waits for one: it asks for the news when it is back. */
  const isAbsentWorkstation = (name: string): boolean =>
    directory.workstations().has(name) &&
    !others().some(({ status, info }) => status === 'alive' && info?.cluster === name);
  const acquaintances = (): readonly Endpoint[] => {
    const seen = [...neighbours(), ...(pool?.neighbours ?? [])];
    // Sites behind different routers may have the same address.
    const peers = new Map(seen.map(({ site, rpc }) => [`${site} ${rpc}`, { site, address: rpc }]));
    for (const { site, rpc } of own()) peers.delete(`${site} ${rpc}`);
    return [...peers.values()].filter(({ site }) => !isAbsentWorkstation(site));
  };
  /** Founded just now: the daemon is about to restart with it. */
  let begun: ClosedPool | undefined;
  const restart = (): void => void clock.after(restartDelayMs, () => parts.restart());

  /** This works even after a month, when the key has changed: the exchange has brought the new one. */
  const rejoinIfAlone = async ({ neighbours: stored, expulsion }: ClosedPool): Promise<void> => {
    const isAlone = !others().some(({ status }) => status === 'alive');
    if (!isAlone || stored.length === 0 || expulsion !== undefined) return;
    await gossip.join(stored.map((one) => one.gossip)).catch(() => undefined);
  };

  const check = async (): Promise<void> => {
    if (pool === undefined || exchange === undefined) return;
    const expelled = new Set(pool.roster.expelledSites);
    for (const { name, status, info } of others()) {
      if (status === 'failed' && expelled.has(info?.cluster ?? ''))
        void parts.calls.forceLeave(name, true).catch(() => undefined);
    }
    await (parts.links?.rejoin() ?? rejoinIfAlone(pool));
    // One member closes the pool; the others need not.
    if (pool.roster.isClosed || waitingNames().length > 0 || !pool.isFirst) return;
    const { told, present: asked } = await exchange.broadcast();
    // A member that answered uses its certificate.
    if (told === asked && waitingNames().length === 0) {
      pool.close();
      logger.info({}, 'every member has a certificate: the pool is closed');
    }
  };
  const checkInBackground = (): void => {
    check().catch((error: unknown) =>
      logger.error({ err: error }, 'the pool could not be checked'),
    );
  };

  /** Returns the pool, and founds it if there is none. */
  const found = (isClosed: boolean): ClosedPool => {
    if (place.mode === 'own') {
      throw new SyncerError('pool.own-certificates', { key: 'tls.ca, tls.cert' });
    }
    if (begun !== undefined) return begun;
    const beginning = { isClosed, gossipKey: config.gossip.keys[0], neighbours: neighbours() };
    createPool(self, beginning, clock.nowMs());
    restart();
    begun = new ClosedPool(config.dataDir, clock);
    return begun;
  };
  const current = (): ClosedPool | undefined => {
    if (pool?.expulsion === undefined) return pool;
    const { by, atMs } = pool.expulsion;
    throw new SyncerError('pool.expelled', { by, at: new Date(atMs).toISOString() });
  };
  /** The other sites of our pool. None if this site was expelled, or an earlier join was interrupted. */
  const otherMembers = (): readonly string[] =>
    pool?.roster.siteOf(pool.root) === self.site
      ? pool.roster.siteNames.filter((name) => name !== self.site)
      : [];
  const findInviter = async (own: ClosedPool, code: string): Promise<Location> => {
    // The others may have expelled this site a moment ago.
    const [location] = await Promise.all([
      locateInviter(own, code, clock.nowMs()),
      exchange?.broadcast(),
    ]);
    return location;
  };
  /** Throws `pool.in-another` unless the inviter is a member at a new address. */
  const takeAddress = ({ inviter, failure = 'none' }: Location): JoinPoolResponse => {
    const isKnown = [...own(), ...(pool?.neighbours ?? [])].some(
      ({ site, rpc }) => site === inviter?.site && rpc === inviter.rpc,
    );
    if (inviter === undefined || isKnown) {
      throw new SyncerError('pool.in-another', { sites: otherMembers().join(', '), failure });
    }
    directory.reportReached(inviter);
    pool?.confirm();
    checkInBackground();
    return { site: inviter.site, sites: view().sites, newAddress: inviter.rpc };
  };
  const view = (): Pool => ({
    standing: pool === undefined ? place.mode : pool.roster.isClosed ? 'closed' : 'closing',
    sites: pool?.roster.siteNames.filter((name) => !directory.workstations().has(name)) ?? [],
    ...(directory.workstations().size > 0 && {
      workstations: { names: [...directory.workstations()] },
    }),
    waiting: pool === undefined || pool.roster.isClosed ? [] : waitingNames(),
    expelledBy: pool?.expulsion?.by ?? '',
    expelled: pool?.roster.expelledSites.filter((name) => !pool.roster.isFormerName(name)) ?? [],
    certificateEndsMs: pool?.certificate.endMs,
    used: pool && { invitations: [...pool.inviter.usedInvitations] },
    ...(pool && limitsOf(pool)),
    ...(pool && renamesOf(pool)),
    ...(pool && viewRecovery(pool)),
  });
  const nameToJoinWith = (): string => parts.nameToJoinWith?.() ?? self.site;
  const recovery = createPoolRecovery({ ...parts, pool, current, nameToJoinWith, restart });
  stops.push(() => recovery.stop());

  if (pool !== undefined && ring !== undefined) {
    exchange = startExchange(pool, acquaintances, { ...parts, paths: parts.transport.paths });
    const otherSites = (): readonly string[] =>
      acquaintances().flatMap(({ site, address }) => (site === self.site ? [address] : []));
    stops.push(() => exchange?.stop(), keepRing(pool, ring, gossip, parts));
    stops.push(shareTokens(pool, parts.tokens, otherSites, parts));
    stops.push(followRulesMarks(directory, pool));
    const applyStatements = (news: readonly Statement[]): void => {
      for (const one of news) {
        if (one.kind !== 'expel' || !pool.roster.rights.mayExpel(one.by, one.root)) continue;
        const site = pool.siteOfExpelled(one);
        if (pool.roster.isFormerName(site)) continue;
        const { node = '' } = pool.roster.admissionOf(one.root) ?? {};
        const who = pool.roster.has(site) && one.dismissal ? `${node} of ${site}` : site;
        logger.warn({ site, by: one.by }, `${who} was expelled from the pool`);
        // Gossip would keep trying its address, and version 0.5.0 would keep listing it.
        if (one.by === pool.root && one.root !== pool.root && one.dismissal !== undefined)
          void parts.calls.forceLeave(node, true).catch(() => undefined);
        if (one.removesCopies && pool.roster.expelledSites.includes(site)) {
          parts.closeSite(site, false);
        }
      }
    };
    stops.push(pool.onChange(({ added: news }) => applyStatements(news)));
    // The port for members has been open for a while.
    applyStatements(pool.sinceStart);
    timer = every(clock, pollIntervalMs, checkInBackground);
    checkInBackground();
  }

  return {
    view,
    recovery,
    invitations: serveInvitations(() => pool ?? begun, directory.node, parts.queries),
    async invite(request, kind) {
      const {
        forMs = defaultValidityMs,
        addresses,
        uses = 1,
        limited,
        ownSite,
        replacement,
      } = request;
      // A replica has the rights of its site.
      if (ownSite === true && limited === true)
        throw new SyncerError('invite.mixed-options', { option: 'own-site', other: 'limited' });
      if (uses < 1 || uses > maxUses) throw wrongArgument('uses', String(uses), `1 … ${maxUses}`);
      if (!(forMs >= 60_000 && forMs <= maxValidityMs)) {
        throw wrongArgument('for_ms', String(forMs), '1m … 365d');
      }
      const reachable = await inviteAddresses(config, parts.rpcPort, addresses);
      if (reachable.length === 0) throw new SyncerError('invite.no-address');
      const known = current();
      const open = neighbours().map(({ site }) => site);
      if (known === undefined && open.length > 0) {
        throw new SyncerError('pool.others-are-open', { sites: [...new Set(open)].join(', ') });
      }
      const invited = (known ?? found(true)).inviter.invite(reachable, forMs, {
        ...kind,
        ...(ownSite === true && { isForOwnSite: true }),
        ...(uses > 1 && { uses }),
        ...(limited === true && { isLimited: true }),
        ...(replacement && { replacement }),
      });
      return { ...invited, addresses: [...reachable], restarts: known === undefined };
    },
    async join({ code, leavePool = false }, asReplica) {
      if (place.mode === 'own') {
        throw new SyncerError('pool.own-certificates', { key: 'tls.ca, tls.cert' });
      }
      const location = pool && otherMembers().length > 0 ? await findInviter(pool, code) : {};
      if (otherMembers().length > 0 && (location.inviter !== undefined || !leavePool))
        return takeAddress(location);
      const isReplica = config.mode === 'cluster' || asReplica !== undefined;
      const { site, sites } = await joinPool(
        code,
        {
          ...self,
          site: nameToJoinWith(),
          ...asReplica,
          isReplica,
          isWorkstation: isWorkstation(config),
        },
        clock.nowMs(),
      );
      pool?.end();
      logger.info({ site }, `${site} has let this site into its pool`);
      restart();
      return { site, sites: [...sites], ...(asReplica && { replica: true }) };
    },
    async expel({ site, removeCopies, dismiss }, isAtMachine) {
      const known = current();
      if (known?.roster.isClosed !== true || exchange === undefined) {
        throw new SyncerError('pool.not-closed');
      }
      const dismissal = dismiss === true ? 'removed' : undefined;
      const invited = known.expel(site, removeCopies, dismissal, isAtMachine);
      const told = await exchange.broadcast();
      known.confirm();
      return { invited: [...invited], ...told };
    },
    signReplacement(request) {
      const known = current();
      if (known?.roster.isClosed !== true) throw new SyncerError('pool.not-closed');
      return known.signReplacement(request);
    },
    async secure({ finish }) {
      const reachable =
        finish || waiting().length === 0 ? [] : await inviteAddresses(config, parts.rpcPort, []);
      const known = current();
      const now = known ?? found(neighbours().length === 0 && others().length === 0);
      if (finish && !now.roster.isClosed) now.close();
      now.confirm();
      const left = now.roster.isClosed ? [] : waiting();
      const invited = new Set<string>();
      const invitations = left.flatMap(({ name: node, info: told }) => {
        if (told === undefined || told.api === 0) return [];
        const { cluster: site } = told;
        // Only the first syncer of another site can let in the other ones of that site.
        const isTheirs = now.roster.rootsOf(site).length > 0 || invited.has(site);
        if (site !== self.site && isTheirs) return [];
        invited.add(site);
        return [{ site, node, code: now.inviter.invite(reachable, defaultValidityMs).code }];
      });
      const securityMode = now.roster.isClosed ? 'closed' : 'closing';
      const pool = { ...view(), standing: securityMode, waiting: left.map(({ name }) => name) };
      return { pool, invitations, restarts: known === undefined };
    },
    stop() {
      timer?.cancel();
      for (const stop of stops) stop();
    },
  };
}

function renamesOf({ roster }: ClosedPool): Pick<Pool, 'renamed' | 'moving'> {
  const { renames } = roster;
  const moving = [...roster.successions()].flatMap(([present, [former = '']]) =>
    roster.has(former) ? { former, present } : [],
  );
  return {
    ...(renames.length > 0 && { renamed: { sites: [...renames] } }),
    ...(moving.length > 0 && { moving: { sites: moving } }),
  };
}

function limitsOf({ roster, root }: ClosedPool): Pick<Pool, 'limited'> {
  const names = [...roster.limitedSites];
  if (names.length === 0) return {};
  const related = [...roster.rights.relatedTo(root)].flatMap((one) => roster.siteOf(one) ?? []);
  return { limited: { names, related: names.filter((name) => related.includes(name)) } };
}
