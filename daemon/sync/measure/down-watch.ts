// Notices services with nothing up here: none of their instances is UP, or they have lost them all. All versions count as
// one service. It is reported until it is up again, a person dismisses it, or it counts as ended.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { titleOf, type Outage } from '../../model/outage.ts';
import type { Person } from '../../model/person.ts';
import { because } from '../../model/reason.ts';
import {
  parseServiceKey,
  withoutVersion,
  type Instance,
  type ServiceKey,
} from '../../model/service.ts';
import { isAlias } from '../../model/stamp.ts';
import { Moment } from '../../support/clock.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import { lookupName, namingOf } from '../plan/lookup-names.ts';
import { Departures } from './departures.ts';
import { DownStore, type DownRecord, type DownStoreDependencies } from './down-store.ts';
import { isExplained, judgeLoss, providedNames } from './loss-cause.ts';

/** An application that restarts is gone for a moment, and one that is starting is not up either. */
const patienceMs = 30_000;
/** The heartbeat that tells of an export rule follows its removals. */
const settleMs = 3_000;
/** A dismissed service without instances is remembered for this long, so that no other replica reports it again. */
const rememberMs = 3_600_000;
/** A service without instances counts as ended after this long. */
const endedAfterMs = 7 * 86_400_000;
/** Where names come and go by the thousand, all but this many end after `rememberMs`. */
const maxEmpty = 500;
/** Only the newest outages begin an incident, because the quarantine of a large site takes thousands of services down. */
const maxNewest = 20;

interface Down extends DownRecord {
  readonly key: ServiceKey;
  readonly since: Moment;
  dismissed?: Moment;
  instances: number;
  isReported: boolean;
  /** Monotonic. Nothing is concluded before. */
  dueMs: number;
  /** Its `lookupName`, if this process saw its last instance go. */
  name?: string;
  /** It is only known from the checkpoint. */
  isRecalled?: boolean;
}

interface Dependencies extends DownStoreDependencies {
  readonly decisions: Pick<DecisionLog, 'add' | 'servicesDown'>;
}

export class DownWatch {
  readonly #deps: Dependencies;
  readonly #store: DownStore;
  readonly #departures = new Departures();
  /** By `withoutVersion`. */
  readonly #down = new Map<string, Down>();
  /** The native services of the last run, until they are compared with the registry. */
  #formerNatives: readonly string[] | undefined = [];

  constructor(deps: Dependencies) {
    this.#deps = deps;
    this.#store = new DownStore(deps);
    deps.state.view.onRemoved = (local, instance, copy) => this.#removed(local, instance, copy);
  }

  load(saved: ReadonlyMap<string, string>): void {
    const { natives = [], unshared = [] } = this.#store.checkpointIn(saved) ?? {};
    this.#formerNatives = natives;
    for (const [id, record] of unshared) this.#begin(id, record).isRecalled = true;
    for (const [key, value] of saved) this.overrideChanged(key, value);
  }

  /** Follows the leader, or a dismissal at another replica. Returns whether the override was about a service. */
  overrideChanged(key: string, value: string | undefined): boolean {
    const taken = this.#store.take(key, value);
    if (taken === undefined) return false;
    const { id, record } = taken;
    if (record === undefined) this.#down.delete(id);
    else this.#begin(id, record).isReported = true;
    this.check(`${id}|`);
    return true;
  }

  /** Returns what is reported, the oldest first; `undefined` while the registry does not answer. */
  outages(): readonly Outage[] | undefined {
    const { isAnswering, cluster, view } = this.#deps.state;
    if (!isAnswering) return undefined;
    const outages: Outage[] = [];
    for (const [id, down] of this.#down) {
      const { key, instances, since, origin, formerHomes, isReported, dismissedMs } = down;
      if (!isReported || dismissedMs !== undefined) continue;
      const isForgotten = instances === 0 && [...view.versionsOf(`${id}|`)].length === 0;
      const site = origin?.site ?? cluster;
      outages.push({ id, key, instances, sinceMs: since.pastMs, isForgotten, site, formerHomes });
    }
    return outages.sort((a, b) => a.sinceMs - b.sinceMs || (a.id < b.id ? -1 : 1));
  }

  /** Looks at a service that may have changed. A healthy one costs a look at its first instance. */
  check(keyText: string): void {
    const instances = this.#countUnlessUp(keyText);
    if (instances === undefined && this.#down.size === 0) return;
    const id = withoutVersion(keyText);
    if (instances === undefined) this.#down.delete(id);
    else if (instances > 0) {
      const down = this.#down.get(id) ?? this.#begin(id);
      Object.assign(down, {
        instances,
        origin: undefined,
        formerHomes: undefined,
        isLost: undefined,
        isRecalled: false,
      });
    }
  }

  /** Reports, records and stores what has begun or ended. The registry must be answering. */
  record(): void {
    const { state, clock } = this.#deps;
    for (const id of this.#formerNatives ?? []) {
      if (!this.#down.has(id) && this.#countUnlessUp(`${id}|`) === 0)
        this.#begin(id).isRecalled = true;
    }
    this.#formerNatives = undefined;
    this.#departures.forgetOld();
    let names: ReadonlySet<string> | undefined;
    const isProvided = (name: string): boolean => (names ??= providedNames(state)).has(name);
    for (const [id, down] of this.#down) {
      const instances = this.#countUnlessUp(`${id}|`);
      down.instances = instances ?? 0;
      down.sinceMs = down.since.dateMs;
      const isDue = clock.monotonicMs() >= down.dueMs;
      if (instances === undefined || (isDue && !this.#judge(down, isProvided)))
        this.#down.delete(id);
      else if (down.isReported && state.leads) this.#store.share(id, down);
    }
    this.#forgetEnded();
    if (state.leads) this.#store.deleteAllBut(this.#down);
    this.#store.checkpoint(this.#down, false);
    this.#recordIncidents();
  }

  stop(): void {
    // Until the registry has been read, the checkpoint of the last run knows more.
    if (this.#formerNatives === undefined) this.#store.checkpoint(this.#down, true);
  }

  /** Dismisses these services, or all, and returns their titles. Throws before any change if a name is wrong. */
  dismiss(names: readonly string[] | undefined, by?: Person): readonly string[] {
    const { decisions, clock } = this.#deps;
    const chosen =
      names?.map((name) => this.#find(name)) ?? [...this.#down].filter(([, one]) => one.isReported);
    const titles: string[] = [];
    for (const [id, down] of chosen) {
      if (down.dismissedMs !== undefined) continue;
      down.dismissedMs = clock.nowMs();
      this.#store.share(id, down);
      const about = { cluster: '', service: down.key.name, instance: '', ...(by && { by }) };
      decisions.add({ action: 'dismissed', ...about, reason: because('dismissed') });
      titles.push(titleOf(down.key));
    }
    this.#recordIncidents();
    return titles;
  }

  #find(name: string): readonly [string, Down] {
    const all = [...this.#down];
    const exact = all.filter(([id, { key }]) => id === name || titleOf(key) === name);
    const named = all.filter(([, { key }]) => [key.name, `${key.app}/${key.name}`].includes(name));
    const [first, ...others] = exact.length > 0 ? exact : named;
    if (first === undefined) throw new SyncerError('request.not-found', { kind: 'outage', name });
    if (others.length === 0) return first;
    const choices =
      exact.length > 0 ? exact.map(([id]) => id) : named.map(([, { key }]) => titleOf(key));
    throw wrongArgument('service', name, choices.join(', '));
  }

  #begin(id: string, record?: DownRecord): Down {
    const { clock } = this.#deps;
    const since = record === undefined ? new Moment(clock) : Moment.stored(clock, record.sinceMs);
    const down = {
      ...record,
      since,
      sinceMs: since.dateMs,
      key: parseServiceKey(id),
      instances: 0,
      isReported: false,
      dueMs: clock.monotonicMs() + patienceMs,
    };
    this.#down.set(id, down);
    return down;
  }

  #removed(local: LocalService, { endpoints }: Instance, copy: LocalCopy | undefined): void {
    const { state, clock } = this.#deps;
    let remaining = 0;
    for (const { natives, copies } of state.view.versionsOf(local.keyText))
      remaining += natives.size + copies.size;
    const site = copy?.stamp.originCluster ?? state.cluster;
    const departure = { site, endpoint: endpoints[0], at: new Moment(clock) };
    this.#departures.add(withoutVersion(local.keyText), remaining, departure);
    if (remaining + local.natives.size + local.copies.size === 0) this.#emptied(local, copy);
  }

  #emptied({ keyText, service }: LocalService, last: LocalCopy | undefined): void {
    const { state, clock } = this.#deps;
    const id = withoutVersion(keyText);
    // These only repeat another service.
    if (
      last !== undefined &&
      (isAlias(last.instance) || last.stamp.originCluster === state.cluster)
    ) {
      this.#down.delete(id);
      return;
    }
    const down = this.#down.get(id) ?? this.#begin(id);
    down.instances = 0;
    down.formerHomes = this.#departures.take(id);
    down.dueMs = Math.max(down.dueMs, clock.monotonicMs() + settleMs);
    down.name = lookupName(service, namingOf(state.driver.kind));
    down.origin = last && {
      site: last.stamp.originCluster,
      serviceId: last.stamp.originService,
      instanceId: last.stamp.originInstance,
    };
  }

  /** Decides whether a service is reported. Returns false if it can be forgotten. */
  #judge(down: Down, isProvided: (name: string) => boolean): boolean {
    const { state, clock } = this.#deps;
    const { instances, origin, name, dismissedMs } = down;
    if (instances > 0) return (down.isReported = true);
    if (dismissedMs !== undefined)
      return (down.dismissed ??= Moment.stored(clock, dismissedMs)).agoMs < rememberMs;
    // The leader was there meanwhile, and may have seen it dismissed.
    if (down.isRecalled === true && !down.isReported && !state.leads) return false;
    if (down.isLost === true) {
      down.isReported = true;
      return origin === undefined || !isExplained(state.peers, origin);
    }
    const verdict = judgeLoss(state.peers, origin);
    down.isReported = down.isLost = verdict === 'lost';
    if (verdict !== 'lost') return verdict === 'unknown';
    return name === undefined || !isProvided(name);
  }

  #forgetEnded(): void {
    const { clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    // What was loaded is not due at once, which gives a wrong wall clock time to be set.
    const empty = [...this.#down].filter(
      ([, { instances, dueMs }]) => instances === 0 && nowMs >= dueMs,
    );
    for (const [rank, [id, { since }]] of newestFirst(empty, ([, down]) => down).entries()) {
      if (since.agoMs >= (rank < maxEmpty ? endedAfterMs : rememberMs)) this.#down.delete(id);
    }
  }

  #recordIncidents(): void {
    const { decisions, clock } = this.#deps;
    const about = { cluster: '', instance: '' };
    const open = new Set(decisions.servicesDown);
    const lasting = [...this.#down.values()].filter(({ dismissedMs }) => dismissedMs === undefined);
    const names = new Set(lasting.map(({ key }) => key.name));
    for (const service of [...open].filter((name) => !names.has(name))) {
      decisions.add({ action: 'down-ended', ...about, service, reason: because('down-ended') });
      open.delete(service);
    }
    const reported = lasting.filter(({ isReported }) => isReported);
    for (const { key, instances, since } of newestFirst(reported, (down) => down).slice(
      0,
      maxNewest,
    )) {
      if (open.has(key.name)) continue;
      const time = { durationMs: Math.max(0, Math.round(clock.nowMs() - since.pastMs)) };
      const reason = because('down', { instances, time });
      decisions.add({ action: 'down', ...about, service: key.name, reason });
      open.add(key.name);
    }
  }

  /** Returns the number of instances in all versions, or `undefined` if one of them is UP. */
  #countUnlessUp(keyText: string): number | undefined {
    let instances = 0;
    for (const { natives, copies } of this.#deps.state.view.versionsOf(keyText)) {
      for (const { status } of natives.values()) if (status === 'UP') return undefined;
      for (const { instance } of copies.values()) if (instance.status === 'UP') return undefined;
      instances += natives.size + copies.size;
    }
    return instances;
  }
}

function newestFirst<Item>(items: readonly Item[], downOf: (item: Item) => Down): readonly Item[] {
  return items
    .map((item) => ({ item, sinceMs: downOf(item).since.pastMs }))
    .sort((a, b) => b.sinceMs - a.sinceMs)
    .map(({ item }) => item);
}
