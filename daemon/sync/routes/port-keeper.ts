// Keeps the port table in line with the plans and with the copies in the registry, and has a service planned again when
// one of its routes changes. It does nothing until an import rule has `via: pool`.

import { isDeepStrictEqual } from 'node:util';
import { instanceDigest } from '../../model/call-consent.ts';
import { readCallTarget, type CallGateway } from '../../model/calls.ts';
import type { PortRange } from '../../model/dial-policy.ts';
import { callPortsPrefix, type LeaderValues } from '../../store/leader-values.ts';
import { sleep, type Clock, type Timer } from '../../support/clock.ts';
import { hash52 } from '../../support/hash.ts';
import type { Logger } from '../../support/logger.ts';
import type { LocalCopy } from '../local/local-view.ts';
import type { DesiredInstance, LeftOut } from '../plan/desired.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import type { ServicePlan } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import { isRouted, stampedPorts, type Route, type RoutePort } from '../rules/routed-copy.ts';
import { Listeners, type CallAddress } from './listeners.ts';
import { PortTable } from './port-table.ts';
import { instanceAt, type Router } from './router.ts';

export interface PortSettings {
  readonly range: PortRange;
  readonly from: readonly string[];
  /** Asked every few seconds. Resolves with `undefined` if it cannot tell now, and never rejects. */
  readonly findAddress: (ownership?: string) => Promise<CallAddress | undefined>;
  /** When the stored state was lost or restored, if that was recently. */
  readonly lostMs?: number | undefined;
  /** `reach.try` is `off`. */
  readonly isProbingOff?: boolean;
}

interface PortKeeperOptions {
  readonly state: SyncState;
  readonly dirty: DirtySet;
  readonly router: Router;
  readonly gateway: CallGateway | undefined;
  readonly settings: PortSettings | undefined;
  readonly openValues: () => Promise<LeaderValues>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly changed: () => void;
}

/** An instance that needs ports. */
export type Claim = (DesiredInstance | LeftOut) & { readonly route: Route };

/** The end of a rest is noticed at most this late. */
const reviewMs = 60_000;
const markPollMs = 20;

export class PortKeeper {
  /** Grows whenever the claims or the table may have changed. */
  revision = 0;
  readonly #options: PortKeeperOptions;
  /** The services with routes or routed copies, by key. */
  readonly #services = new Map<string, { claims: readonly Claim[]; signature: string }>();
  readonly #subscriptions: (() => void)[] = [];
  #opening: Promise<void> | undefined;
  #address: CallAddress | undefined;
  #lostMs: number | undefined;
  /** Whether the stored destinations may be older than the copies. */
  #isStale = false;
  #rulesHash: number | undefined;
  #withdrawn: readonly number[] = [];
  #isDue = false;
  #reviewAtMs = 0;
  #isStopped = false;
  #timer: Timer | undefined;

  constructor(options: PortKeeperOptions) {
    this.#options = options;
    this.#lostMs = options.settings?.lostMs;
  }

  get address(): CallAddress | undefined {
    return this.#address;
  }
  get claims(): readonly Claim[] {
    return [...this.#services.values()].flatMap(({ claims }) => claims);
  }
  claimsIn(keyText: string): readonly Claim[] {
    return this.#services.get(keyText)?.claims ?? [];
  }

  /** Opens the stored ports. */
  async start(saved: ReadonlyMap<string, string>): Promise<void> {
    const hasPorts = [...saved.keys()].some((key) => key.startsWith(callPortsPrefix));
    if (hasPorts || this.#options.state.rules.hasVia) await (this.#opening ??= this.#open());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#options.router.open?.listeners.stop();
  }

  /** Runs every few seconds. */
  tick(): void {
    const { router, clock } = this.#options;
    if (router.open === undefined) return;
    void this.#findAddress();
    if (clock.monotonicMs() >= this.#reviewAtMs) this.#schedule();
    else this.#save();
  }

  planned({ keyText, desired }: ServicePlan): void {
    const { state, router } = this.#options;
    if (!state.rules.hasVia && router.open === undefined && this.#services.size === 0) return;
    const withheld = desired.leftOut.filter(({ code }) =>
      ['unreachable', 'fallback'].includes(code),
    );
    const claims = [...desired.instances, ...withheld].filter(
      (each): each is Claim => each.route !== undefined,
    );
    if (claims.length + this.#copiesIn(keyText).length > 0) {
      const signature = this.#signatureOf(
        keyText,
        claims.map(({ route }) => route),
      );
      this.#services.set(keyText, { claims, signature });
    } else if (!this.#services.delete(keyText)) return;
    this.#isDue = true;
    this.revision += 1;
  }

  /** Only changes the table when all services are planned, because any of them may have a copy with a port. */
  settle(): void {
    const { state, dirty, router, clock, logger, changed } = this.#options;
    if (this.#isStopped) return;
    if (state.rules.hasVia) {
      this.#opening ??= this.#open().catch((error: unknown) => {
        logger.error({ error: String(error) }, 'the ports for calls could not be read');
        this.#opening = undefined;
      });
    }
    if (router.open === undefined || !this.#isDue) return;
    const { table, listeners } = router.open;
    if (state.viewed && dirty.isEmpty) {
      this.#isDue = false;
      this.#reviewAtMs = clock.monotonicMs() + reviewMs;
      this.#update(table);
    }
    this.#listen(table, listeners);
    this.#requestKept(table);
    this.#save();
    for (const [keyText, { claims, signature }] of this.#services) {
      const routes = claims.map(({ contribution, source }) =>
        state.desired.routeOf(contribution, source),
      );
      if (this.#signatureOf(keyText, routes) !== signature) dirty.mark(keyText);
    }
    this.revision += 1;
    changed();
  }

  /** Takes all routed copies out of service, and waits for that for up to `timeoutMs`. */
  async markAll(timeoutMs: number): Promise<void> {
    const { state, router, dirty, clock } = this.#options;
    if (router.isStopping) return;
    router.isStopping = true;
    for (const keyText of this.#services.keys()) dirty.mark(keyText);
    const isDue = ({ instance }: LocalCopy): boolean => instance.status === 'UP';
    const untilMs = clock.monotonicMs() + timeoutMs;
    while (state.leads && this.#copies().some(isDue) && clock.monotonicMs() < untilMs) {
      await sleep(clock, markPollMs);
    }
  }

  async #open(): Promise<void> {
    const { gateway, settings, router, clock, openValues } = this.#options;
    if (gateway === undefined || settings === undefined) return;
    const values = await openValues();
    if (this.#isStopped) return;
    const table = new PortTable(values, settings.range, clock);
    router.open = { table, listeners: new Listeners(gateway, clock, this.#schedule) };
    this.#isStale = this.#lostMs !== undefined || !values.isOpen;
    this.#subscriptions.push(
      gateway.onChange(this.#schedule),
      values.onChange(() => {
        table.load();
        this.#schedule();
      }),
    );
    this.#schedule();
    void this.#findAddress();
  }

  async #findAddress(): Promise<void> {
    const { settings, router } = this.#options;
    const found = await settings?.findAddress((this.#address ?? router.open?.table)?.ownership);
    if (found === undefined || isDeepStrictEqual(found, this.#address)) return;
    this.#address = found;
    this.#schedule();
  }

  readonly #schedule = (): void => {
    this.#isDue = true;
    if (this.#isStopped) return;
    this.#timer ??= this.#options.clock.after(0, () => {
      this.#timer = undefined;
      this.settle();
    });
  };

  #update(table: PortTable): void {
    const { state, router, gateway, clock } = this.#options;
    const writes = state.leads && table.isOpen;
    const copies = this.#copies();
    const stamped = copies.flatMap(({ instance }) => stampedPorts(instance));
    if (writes) {
      if (table.adopt(stamped)) this.#lostMs = clock.nowMs();
      if (this.#lostMs !== undefined) table.restUnknown(this.#lostMs);
      this.#lostMs = undefined;
      table.giveUp((port) => gateway?.portState(port) === 'taken');
      const move = state.moves.active.find(({ from, to }) => [from, to].includes(state.cluster));
      table.setParity(move && (move.from === state.cluster ? 0 : 1));
    }
    const claimed = this.#allocate(table, writes);
    this.#isStale = false;
    this.#rulesHash = hash52(JSON.stringify(state.rules.source.import));
    this.#withdrawn = this.#withdrawnPorts();
    if (!writes) return;
    for (const port of this.#withdrawn) table.disconnect(port);
    // A registry that has lost copies gets them back with their ports.
    const kept = new Set([...claimed, ...stamped.map(({ local }) => local)]);
    for (const port of table.keepFollowers(kept)) kept.add(port);
    const hasFreed = state.isAnswering && table.freeAllBut(kept);
    if (hasFreed && router.denied.size > 0) this.#schedule();
    if (state.rules.hasVia && this.#address !== undefined)
      table.ownership = this.#address.ownership;
    if (state.rules.hasVia) table.address = router.host ?? table.address;
    else table.clearIfRested();
  }

  /** Gives each instance all its ports or none, and returns them. */
  #allocate(table: PortTable, writes: boolean): readonly number[] {
    const free = table.free();
    const [served, denied] = [new Set<string>(), new Set<string>()];
    // After an application has restarted, its old and its new instance share a port, which leads to the new one.
    const claims = newestFirst(this.claims);
    const reusable = table.reusable(this.#wantedOwners());
    for (const { route, contribution } of claims) {
      const lacking = route.ports.filter(({ owner }) => !table.isServed(owner));
      // Reusing comes first, or deployments would leave no port for other services.
      const stockOf = ({ group }: RoutePort): number[] => {
        const own = reusable.get(group) ?? [];
        return own.length > 0 ? own : free;
      };
      const fresh = new Set(lacking.flatMap((each) => (stockOf(each) === free ? each.owner : [])));
      if (fresh.size > free.length) {
        for (const { owner } of lacking) denied.add(owner);
        continue;
      }
      for (const port of route.ports) {
        if (writes && !served.has(port.owner))
          table.claim(
            port,
            { site: contribution.peer.cluster, target: port.target },
            stockOf(port),
          );
        served.add(port.owner);
      }
    }
    this.#options.router.denied = new Set([...denied].filter((owner) => !served.has(owner)));
    return Array.from(served, (owner) => table.portOf(owner));
  }

  #wantedOwners(): ReadonlySet<string> {
    return new Set(this.claims.flatMap(({ route }) => route.ports.map(({ owner }) => owner)));
  }

  /** Asks each site about the instances whose copies no current record keeps right. */
  #requestKept(table: PortTable): void {
    const used = [...table.entries.values()].flatMap(({ to, freedMs }) =>
      to !== undefined && freedMs === undefined ? to : [],
    );
    const bySite = Map.groupBy(used, ({ site }) => site);
    const { peers } = this.#options.state;
    for (const [site, peer] of peers.all) {
      // The export of a site that has paused it is `unknown` too.
      const isFrozen =
        peers.isPaused(site) || peer.health.state !== 'healthy' || peer.excess !== undefined;
      const kept = (bySite.get(site) ?? []).filter(
        (to) => isFrozen || instanceAt(to, peer)?.unproven !== false,
      );
      peer.calls.kept = [
        ...new Set(kept.map(({ target }) => instanceDigest(...readCallTarget(target)))),
      ];
    }
  }

  /** Returns the ports of copies that the rules no longer send through the pool. */
  #withdrawnPorts(): readonly number[] {
    const { peers, desired, rules } = this.#options.state;
    const wanted = this.#wantedOwners();
    const isWithdrawn = ({ stamp }: LocalCopy): boolean => {
      const source = peers.all.get(stamp.originCluster)?.service(stamp.originService);
      const verdict = source && desired.contributionOf(source)?.verdict;
      if (verdict === undefined) return !rules.hasViaFor(stamp.originCluster);
      return verdict.via === undefined || source?.instances.has(stamp.originInstance) === true;
    };
    return this.#copies()
      .filter(isWithdrawn)
      .flatMap(({ instance }) => stampedPorts(instance))
      .flatMap(({ local, owner }) => (wanted.has(owner) ? [] : local));
  }

  #listen(table: PortTable, listeners: Listeners): void {
    const copies = this.#copies();
    // A follower's table may be behind, and a registry may bring back an old copy.
    const closed = new Set(this.#withdrawn);
    const called = copies.filter(({ instance }) => instance.status === 'UP');
    for (const { local, owner } of called.flatMap(({ instance }) => stampedPorts(instance))) {
      if (table.entries.get(local)?.owner !== owner) closed.add(local);
    }
    // The rules also hold while the registry has not shown any copy yet.
    for (const [site, entries] of Map.groupBy(table.entries, ([, { to }]) => to?.site)) {
      if (site === undefined || this.#options.state.rules.hasViaFor(site)) continue;
      for (const [port] of entries) closed.add(port);
    }
    const ports = [...table.entries]
      .filter(([, entry]) => entry.owner !== '' && entry.isGivenUp !== true && table.isInUse(entry))
      .map(([port, { to, freedMs }]) => {
        if (this.#isStale || closed.has(port)) return { port };
        return freedMs === undefined ? { port, to } : { port, formerSite: to?.site };
      });
    const sites = [
      ...this.claims.map(({ contribution }) => contribution.peer.cluster),
      ...copies.map(({ stamp }) => stamp.originCluster),
    ];
    listeners.watch(new Set([...ports.map(({ port }) => port), ...sites]));
    if (this.#address === undefined) return;
    const byPort = new Map(ports.map((each) => [each.port, each]));
    for (const [port, entry] of table.entries) {
      if (entry.follows === undefined || !table.isInUse(entry)) continue;
      ports.push({ ...byPort.get(table.portOf(entry.follows)), port });
    }
    const from = this.#address.onlyFrom ?? this.#options.settings?.from ?? [];
    const allowing = this.claims.flatMap(
      ({ contribution: { peer, source }, source: { instanceId } }) =>
        peer.callConsent(source.serviceId, instanceId) === 'allowed' ? peer.cluster : [],
    );
    listeners.listen(this.#address, {
      from,
      ports,
      allowedBy: [...new Set(allowing)],
      rulesHash: this.#rulesHash,
    });
  }

  #save(): void {
    const { open } = this.#options.router;
    void open?.table
      .save((port) => open.listeners.works(port))
      .then((isSaved) => (isSaved ? this.#schedule() : undefined));
  }

  #signatureOf(keyText: string, routes: readonly (Route | undefined)[]): string {
    const { router, state } = this.#options;
    return JSON.stringify([
      routes.map(
        (route) =>
          route && [
            route.contentKey,
            route.isReady,
            route.obstacle?.reason.key,
            route.leftOut?.code,
          ],
      ),
      this.#copiesIn(keyText).map((copy) => {
        const peer = state.peers.all.get(copy.stamp.originCluster);
        return copy.instance.status === 'UP'
          ? router.isBroken(copy, peer)
          : peer && router.isWorking(copy, peer);
      }),
    ]);
  }

  #copies(): readonly LocalCopy[] {
    return [...this.#services.keys()].flatMap((keyText) => this.#copiesIn(keyText));
  }

  #copiesIn(keyText: string): readonly LocalCopy[] {
    const { view, lost, cluster } = this.#options.state;
    const parked = lost.parkedOf(keyText).map(({ copy }) => copy);
    // A registry's own replication may bring the copies that another site has of our instances.
    return [...(view.byKey(keyText)?.copies.values() ?? []), ...parked].filter(
      ({ instance, stamp }) => isRouted(instance) && stamp.originCluster !== cluster,
    );
  }
}

/** Dates order the claims. Those of one site for the same port go by revision, because its clock may have been set back. */
function newestFirst(claims: readonly Claim[]): readonly Claim[] {
  const placeOf = ({ contribution, route }: Claim): string =>
    `${contribution.peer.cluster} ${route.ports[0]?.owner}`;
  const rivals = Map.groupBy(
    claims.toSorted((a, b) => a.source.revision - b.source.revision),
    placeOf,
  );
  return claims
    .toSorted((a, b) => b.source.originTimeMs - a.source.originTimeMs)
    .map((claim) => rivals.get(placeOf(claim))?.pop() ?? claim);
}
