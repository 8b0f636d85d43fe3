// Which sites exist, where they are, how they are reached, and what each has announced. Gossip, the roster, the links
// and replication report into it, and everything else only reads it.

import { Emitter } from '../../../proto/system/emitter.ts';
import type { Member as MemberRecord } from '../../../proto/gen/syncer/link/v1/link.ts';
import { isTooOld } from '../../model/oldest-version.ts';
import type { Successions } from '../../model/succession.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { expiringMap } from '../../support/expiring-map.ts';
import type { Logger } from '../../support/logger.ts';
import { runIdTag, type GossipPool, type PoolEvent, type PoolMember } from '../gossip/pool.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { dismissedNodes } from '../trust/dismissal.ts';
import type { Neighbour } from '../trust/pool-file.ts';
import { asPoolMember, eventOf, mergeMember, withInfo } from './members.ts';
import type { LinkedMember, MemberEvent } from './members.ts';
import { routableHosts, withReached } from './addresses.ts';
import { routesFrom } from './routes.ts';
import { Successors } from './successors.ts';
import { announcesWorkstation, belongsToSite, readTags } from './tags.ts';
import type {
  Admission,
  ImportPath,
  RoutingStatus,
  Member,
  Routes,
  SiteEntry,
  Syncer,
} from './types.ts';

export interface DirectoryOptions {
  readonly site: string;
  readonly node: string;
  readonly closedPool?: ClosedPool | undefined;
  /** Sites outside the pool (`peers.static`). */
  readonly named?: readonly {
    readonly cluster: string;
    readonly address: { readonly host: string };
  }[];
  /** As of the last run. */
  readonly successions?: Successions;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A site that is refused for its clock tries again well within the time for which that is shown. */
const wrongClocks = { ttlMs: 90_000, max: 1_000 };

export class Directory {
  readonly site: string;
  readonly node: string;
  readonly successors: Successors;
  readonly #options: DirectoryOptions;
  readonly #started: Moment;
  /** Of the sites that were admitted while this syncer ran. */
  readonly #admitted = new Map<string, Moment>();
  /** By name. */
  readonly #linked = new Map<string, LinkedMember>();
  /** Members with our name that the links have reported. */
  readonly #linkedConflicts = new WeakSet<PoolMember>();
  /** Each member as the last event has described it. */
  readonly #announced = new Map<string, PoolMember>();
  /** By member. Gossip runs in another thread, so it can only report a date. */
  readonly #since = new Map<string, { readonly reportedMs: number; readonly moment: Moment }>();
  /** In an open pool: sites whose last syncer has come back under another name. */
  readonly #abandoned = new Set<string>();
  readonly #imports = new Map<string, ImportPath>();
  readonly #clockAheadMs;
  readonly #events = new Emitter<[MemberEvent]>();
  readonly #admissionChanges = new Emitter();
  readonly onAdmissions = this.#admissionChanges.on;
  /** The site of each node that has left for good. */
  #dismissed: ReadonlyMap<string, string>;
  #gossiped: () => readonly PoolMember[] = () => [];
  #links: RoutingStatus | undefined;
  #lastDialled: readonly string[] = [];
  /** Asked for every endpoint that might be probed, so it is kept until a member changes. */
  #hosts: ReadonlyMap<string, readonly string[]> | undefined;
  /** Kept until a member or the roster changes. */
  #workstations: ReadonlySet<string> | undefined;
  /** Asked for every frame, so it is kept until a member changes. */
  #tooOld: ReadonlySet<string> | undefined;

  constructor(options: DirectoryOptions) {
    const { site, node, closedPool, clock } = options;
    this.site = site;
    this.node = node;
    this.successors = new Successors(site, closedPool, options.successions);
    this.#options = options;
    this.#started = new Moment(clock);
    this.#clockAheadMs = expiringMap<string, number>(clock, wrongClocks);
    this.#dismissed = closedPool ? dismissedNodes(closedPool.roster) : new Map();
    closedPool?.onChange(({ added }) => {
      for (const one of added)
        if (one.kind === 'admit') this.#admitted.set(one.site, new Moment(clock));
      this.#workstations = undefined;
      const before = this.#dismissed;
      this.#dismissed = dismissedNodes(closedPool.roster);
      for (const name of this.#dismissed.keys()) if (!before.has(name)) this.#announce(name);
      // A machine that is set up again has its former name.
      for (const name of before.keys()) if (!this.#dismissed.has(name)) this.#linked.delete(name);
      this.#admissionChanges.emit();
    });
  }

  /** Returns all members, including this one. */
  readonly members = (): readonly Member[] => {
    const gossiped = new Map(this.#gossiped().map((member) => [member.name, member]));
    return [...new Set([...gossiped.keys(), ...this.#linked.keys()])]
      .flatMap((name) => this.#merge(name, gossiped.get(name)) ?? [])
      .map(withInfo);
  };

  /** The same without plain serf agents. */
  syncers(): readonly Syncer[] {
    return this.members().filter((member): member is Syncer => member.info !== undefined);
  }

  /** Returns the names of the members without a registry, also our own. */
  workstations(): ReadonlySet<string> {
    return (this.#workstations ??= this.#findWorkstations());
  }

  #findWorkstations(): ReadonlySet<string> {
    const { roster } = this.#options.closedPool ?? {};
    const syncers = this.syncers();
    const announced = roster?.isClosed === true ? [] : syncers.filter(announcesWorkstation);
    const names = new Set([
      ...(roster?.workstations ?? []),
      ...announced.map(({ info }) => info.cluster),
    ]);
    // A member may run with a registry again before the roster says so.
    for (const one of syncers) {
      if (one.status === 'alive' && !announcesWorkstation(one)) names.delete(one.info.cluster);
    }
    return names;
  }

  /** Returns every other site of which anything is known, and no workstation. */
  sites(): ReadonlyMap<string, SiteEntry> {
    const bySite = Map.groupBy(this.syncers(), ({ info }) => info.cluster);
    const routeTo = routesFrom(this.site, this.#links);
    const admissions = this.admissions();
    const state = this.#options.closedPool?.roster.isClosed === true ? 'refused' : 'open';
    const sources = [bySite, this.#imports, this.#links?.sites, admissions];
    const names = new Set(sources.flatMap((source) => [...(source?.keys() ?? [])]));
    for (const name of [this.site, ...this.workstations()]) names.delete(name);
    const entryOf = (name: string, syncers = bySite.get(name) ?? []): SiteEntry => ({
      name,
      admission: admissions.get(name) ?? { state, sinceMs: this.#started.dateMs },
      syncers,
      route: {
        ...routeTo(name, syncers, this.#imports.get(name)),
        clockAheadMs: this.#clockAheadMs.get(name),
      },
    });
    return new Map([...names].map((name) => [name, entryOf(name)]));
  }

  routes(): Routes {
    const { dialsOut, refusesRelay, links, clones } = this.#links ?? {};
    return {
      dialsOut,
      refusesRelay,
      clones,
      links,
      uplink: links?.find(({ site, direction }) => direction === 'out' && site !== this.site),
      sites: new Map([...this.sites()].map(([name, { route }]) => [name, route])),
    };
  }

  /** Returns the present and the expelled sites of a closed pool. */
  admissions(): ReadonlyMap<string, Admission> {
    const { roster } = this.#options.closedPool ?? {};
    const admissions = new Map<string, Admission>();
    if (roster?.isClosed !== true) return admissions;
    for (const [root, { atMs: sinceMs }] of roster.expelled) {
      const site = roster.admissionOf(root)?.site;
      if (site !== undefined) admissions.set(site, { state: 'expelled', sinceMs });
    }
    for (const site of roster.siteNames) {
      const sinceMs = (this.#admitted.get(site) ?? this.#started).dateMs;
      admissions.set(site, { state: 'admitted', sinceMs });
    }
    return admissions;
  }

  /** The sites that will never report another change. `onAdmissions` tells of changes. */
  get endedSites(): readonly string[] {
    return this.#options.closedPool?.roster.expelledSites ?? [...this.#abandoned];
  }

  /** Whether a syncer has left its site for good. It is no member any more, even while it runs. */
  isDismissed(site: string, node: string): boolean {
    return node !== this.node && this.#dismissed.get(node) === site;
  }

  /** Whether we may exchange instances with a site. */
  admits(site: string): boolean {
    const { roster } = this.#options.closedPool ?? {};
    return roster?.isClosed !== true || roster.has(site);
  }

  /** Whether another site runs a syncer that is too old. No instances cross to or from that site. */
  isTooOld(site: string): boolean {
    this.#tooOld ??= new Set(
      this.syncers()
        .filter(({ status, info }) => status === 'alive' && isTooOld(info))
        .map(({ info }) => info.cluster),
    );
    return site !== this.site && this.#tooOld.has(site);
  }

  /** Whether a key of the site that a member names has signed the announcement of this run. */
  isSigned(member: PoolMember): boolean {
    const signed = this.#linked.get(member.name)?.member;
    if (signed === undefined) return this.#linkedConflicts.has(member);
    return belongsToSite(member, signed.site) && signed.tags[runIdTag] === member.tags[runIdTag];
  }

  /** The other sites that ought to be heard: those of a closed pool, unless it has expelled us or we import nothing. */
  get expected(): readonly string[] {
    const { roster, site, expulsion } = this.#options.closedPool ?? {};
    if (roster?.isClosed !== true || expulsion !== undefined) return [];
    const workstations = this.workstations();
    if (workstations.has(this.site)) return [];
    return roster.siteNames.filter((name) => name !== site && !workstations.has(name));
  }

  /** Returns what the names in a setting stand for now: the site or its successors, whichever is alive, or else all. */
  resolve(names: readonly string[]): readonly string[] {
    const resolved = names.flatMap((name) => {
      const all = this.successors.withSuccessors(name);
      if (all.length === 1) return all;
      const syncers = this.syncers().filter(({ status }) => status === 'alive');
      const alive = all.filter((site) => syncers.some(({ info }) => info.cluster === site));
      return alive.length > 0 ? alive : all;
    });
    return [...new Set(resolved)];
  }

  /** Returns the hosts of a site's syncers that certainly lead to that site. */
  hostsOf(site: string): readonly string[] {
    this.#hosts ??= routableHosts(this.syncers(), this.node, this.#options.named ?? []);
    return this.#hosts.get(site) ?? [];
  }

  /** A listener that throws keeps no other one from the event. */
  readonly onEvent = (listener: (event: MemberEvent) => void): (() => void) =>
    this.#events.on((event) => {
      try {
        listener(event);
      } catch (error) {
        this.#options.logger.error({ err: error }, `handling ${event.type} has failed`);
      }
    });

  /** Gossip reports from now on. */
  follow(gossip: Pick<GossipPool, 'members' | 'onEvent'>): void {
    this.#gossiped = () => gossip.members();
    this.#hosts = undefined;
    this.#tooOld = undefined;
    this.#workstations = undefined;
    for (const member of this.members()) this.#announced.set(member.name, member);
    gossip.onEvent((event) => this.#receive(event));
  }

  /** Takes what another member has announced over the links, or the loss of the route to it. */
  reportMember(member: MemberRecord, hasRoute: boolean): void {
    const status = member.hasLeft ? 'left' : hasRoute ? 'alive' : 'failed';
    const before = this.#linked.get(member.node);
    const sinceMs = before?.status === status ? before.sinceMs : this.#options.clock.nowMs();
    this.#linked.set(member.node, { member, status, sinceMs });
    this.#announce(member.node);
  }

  /** Takes a running member that has our name. */
  reportNameConflict(member: MemberRecord): void {
    const other = asPoolMember({ member, status: 'alive', sinceMs: this.#options.clock.nowMs() });
    this.#linkedConflicts.add(other);
    this.#events.emit({ type: 'name-conflict', other });
  }

  reportLinks(links: RoutingStatus): void {
    this.#links = links;
    const dialled = links.links.flatMap((link) => (link.direction === 'out' ? link.address : []));
    if (dialled.length > 0) this.#lastDialled = dialled;
    // Whether we dial out is a part of our own entry.
    this.#announce(this.node);
  }

  /** The addresses of the links that we have dialled. Without any, those of the last ones. */
  get lastDialled(): readonly string[] {
    return this.#lastDialled;
  }

  /** Takes an address that has worked, although its site announces another one, or dials out. */
  reportReached(neighbour: Neighbour): void {
    const { closedPool } = this.#options;
    if (closedPool) closedPool.neighbours = withReached(closedPool.neighbours, neighbour);
  }

  reportClock(site: string, aheadMs: number | undefined): void {
    if (aheadMs === undefined) this.#clockAheadMs.delete(site);
    else this.#clockAheadMs.set(site, aheadMs);
  }

  reportImport(site: string, path: ImportPath | undefined): void {
    if (path === undefined) this.#imports.delete(site);
    else this.#imports.set(site, path);
  }

  /** Takes an operator's word that a member which the links have lost is gone. `prune` also removes it from the list. */
  reportGone(node: string, prune: boolean): void {
    const linked = this.#linked.get(node);
    if (linked === undefined || linked.status === 'alive') return;
    if (prune) this.#linked.delete(node);
    else this.#linked.set(node, { ...linked, status: 'left' });
    this.#announce(node);
  }

  #merge(name: string, gossiped: PoolMember | undefined): PoolMember | undefined {
    const { node, site, closedPool } = this.#options;
    const self = { site: closedPool?.site ?? site, node, dialsOut: this.#links?.dialsOut === true };
    const member = mergeMember(gossiped, this.#linked.get(name), self);
    const isListed =
      member &&
      !(this.#dismissed.has(name) && this.isDismissed(readTags(member)?.cluster ?? '', name));
    if (isListed) return this.#redated(member);
    this.#since.delete(name);
    return undefined;
  }

  #redated(member: PoolMember): PoolMember {
    const { name, sinceMs: reportedMs } = member;
    let known = this.#since.get(name);
    if (known?.reportedMs !== reportedMs) known = undefined;
    known ??= { reportedMs, moment: new Moment(this.#options.clock, reportedMs) };
    this.#since.set(name, known);
    return known.moment.stepMs === 0 ? member : { ...member, sinceMs: known.moment.dateMs };
  }

  #receive(event: PoolEvent): void {
    if (event.type === 'name-conflict') this.#events.emit(event);
    if (!('member' in event)) return;
    const { name } = event.member;
    if (event.type === 'member-reaped' && this.#linked.get(name)?.status !== 'alive') {
      this.#linked.delete(name);
    }
    this.#announce(name);
  }

  /** Tells the listeners of a member if it has changed. */
  #announce(name: string): void {
    const gossiped = this.#gossiped().find((member) => member.name === name);
    const now = this.#merge(name, gossiped);
    const before = this.#announced.get(name);
    const event = eventOf(before, now);
    if (now === undefined) this.#announced.delete(name);
    else this.#announced.set(name, now);
    if (event === undefined) return;
    this.#hosts = undefined;
    this.#tooOld = undefined;
    this.#workstations = undefined;
    this.#events.emit(event);
    if (now !== undefined)
      this.#noteSite(before && readTags(before)?.cluster, readTags(now)?.cluster);
  }

  #noteSite(former: string | undefined, present: string | undefined): void {
    if (present === undefined || present === former) return;
    const isAbandoned =
      former !== undefined &&
      this.#options.named?.some(({ cluster }) => cluster === former) !== true &&
      ![...this.#announced.values()].some((one) => belongsToSite(one, former));
    if (isAbandoned) this.#abandoned.add(former);
    if (this.#abandoned.delete(present) || isAbandoned) this.#admissionChanges.emit();
  }
}
