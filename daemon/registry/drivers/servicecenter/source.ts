// The change feed: reads all tenants when timetable.ts says so, runs the audit, and determines the
// condition (servicecenter.md §11, §12).

import type { Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { RegistryMemory, RegistryObserver, Span } from '../../driver.ts';
import { badAnswer, isAway, type RegistryError } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import { createServerCheck } from './server-check.ts';
import { findCapabilities, type Capabilities } from './capabilities.ts';
import { createEtcdFollower, type EtcdFollowerParts } from './etcd-follower.ts';
import type { LeaseHabits } from './server-defaults.ts';
import { createLostRights } from './lost-permissions.ts';
import { ChangeTeller } from '../../informer/change-reporter.ts';
import { createRoundLoop, type RoundLoop } from '../../informer/poll-loop.ts';
import { tenantsOf, type ServiceCenterSettings, type Tenant } from './options.ts';
import {
  createTenantReader,
  type Glance,
  type RoundContext,
  type TenantReader,
  type TenantRound,
} from './tenant-reader.ts';
import { createTimetable } from './timetable.ts';

/** Services per second whose details the sweep reads. If a dump shows changes, fewer are enough. */
const sweepPerSecond = { withDump: 2, withoutDump: 20 };

/** How many unreadable services the findings name. */
const mostNamed = 5;

export interface Reader {
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  readonly loop: Pick<RoundLoop, 'wake' | 'roundMs' | 'intervalMs'>;
  /** Call this when somebody waits for changes, or nobody does any more. */
  awaited(isAwaited: boolean): void;
  stopWaiting(): void;
  /** Returns some registrations, for a later run. */
  witnesses(): readonly string[];
  /** Call this when a connection was refused or closed, or another address is in use. */
  interrupted(): void;
  /** Call this when a read was answered. */
  answered(): void;
  /** Call this after we wrote something of a service that no list shows. */
  written(tenant: Tenant, serviceId: string): void;
  /** Call this after we registered a copy. */
  registered(tenant: Tenant, copy: Instance): void;
  /** Call this after we removed an instance, or a service if `instanceId` is missing. */
  takenOut(tenant: Tenant, serviceId: string, instanceId?: string): void;
  /** Returns whether a list has contained this service. */
  knows(tenant: Tenant, serviceId: string): boolean;
  /** Returns whether the view is complete and lacks this instance. */
  lacks(tenant: Tenant, serviceId: string, instanceId: string): boolean;
  readonly capabilities: Capabilities | undefined;
  readonly findings: Readonly<Record<string, string>>;
}

/** Returns the reader. It sends no calls before `start`. */
export function createReader(
  api: ServiceCenterApi,
  settings: ServiceCenterSettings,
  parts: Pick<EtcdFollowerParts, 'clock' | 'random' | 'logger' | 'connect'>,
  address: () => string,
  leases?: LeaseHabits,
): Reader {
  const { clock, logger } = parts;
  const now = (): number => clock.monotonicMs();
  const tenants = tenantsOf(settings);
  const readers = tenants.map((tenant) => createTenantReader(tenant, api, now, leases));
  const audit = createServerCheck(api, settings, readers, now, address);
  const rights = createLostRights(
    readers.map(({ view }) => view),
    api,
  );
  /** Why services that the last run exported may be missing although they exist. */
  let lack: RegistryError | undefined;
  const readerOf = (tenant: Tenant): TenantReader | undefined =>
    readers.find(({ view }) => sameTenant(view.tenant, tenant));

  const teller = new ChangeTeller({ ...parts, ownersWaitMs: settings.ownersWaitMs, address });
  let capabilities: Capabilities | undefined;
  let revisionsForgotten = false;
  let interruptions = 0;
  /**
   * The value of `interruptions` when `capabilities` were found. Since then, somebody may have
   * updated the server.
   */
  let foundAfter = 0;
  /**
   * The newest registrations of each tenant before the interruptions, until a full round has
   * followed.
   */
  let witnesses: ReadonlyMap<TenantReader, readonly string[]> | undefined;
  let isAwaited = true;
  let auditedAtMs = -Infinity;
  let sweptAtMs = 0;
  let auditing: Promise<void> | undefined;
  const pending: TenantRound['change'][] = [];
  /**
   * When the registry received the instances that are still to be reported, on the monotonic clock.
   */
  const spans = new Map<Instance, Span>();

  const tell = (change: TenantRound['change']): void => {
    const isByApplication = ({ properties }: Instance): boolean =>
      readInstanceStamp(properties) === undefined;
    if (teller.whole && change.instances.some(isByApplication)) timetable.changed();
    const offsetMs = clock.nowMs() - now();
    const since = (instance: Instance): Span | undefined => {
      const span = spans.get(instance);
      if (span === undefined || span.fromMs === -Infinity) return undefined;
      return { fromMs: span.fromMs + offsetMs, toMs: span.toMs + offsetMs };
    };
    teller.tellChange({ ...change, since }, (witnesses) =>
      readers.some(({ view }) => view.hasKept(witnesses)),
    );
    spans.clear();
  };

  /** Rounds and looks run one after the other. */
  let turn: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(read: () => Promise<T>): Promise<T> => {
    const done = turn.then(read);
    turn = done.catch(() => undefined);
    return done;
  };

  const etcd =
    settings.etcdAccess &&
    createEtcdFollower({
      ...parts,
      access: settings.etcdAccess,
      tenants,
      settings,
      started: () => loop.wake(),
      look: (tenant, services) =>
        inTurn(async () => {
          const reader = readerOf(tenant);
          if (reader === undefined || capabilities === undefined || !teller.whole) return [];
          const look = await reader.look(contextOf(capabilities, 0), services);
          if (settle(look) && look.unsettled) loop.wake();
          return look.postponed;
        }),
    });

  const round = async (hinted: boolean): Promise<void> => {
    if (!hinted && !revisionsForgotten && capabilities !== undefined) {
      const due = timetable.due();
      if (due.glance && !(await glance(capabilities))) return;
      if (!due.round) {
        timetable.glanced();
        return;
      }
    }
    if (capabilities === undefined || foundAfter !== interruptions) {
      const before = interruptions;
      const found = await findCapabilities(
        api,
        tenants[0] ?? { domain: 'default', project: 'default' },
      );
      if (!found.ok) {
        failed(found.error);
        return;
      }
      if (capabilities?.version !== found.value.version) {
        logger.info({ ...found.value, address: address() }, 'found a ServiceCenter');
      }
      capabilities = found.value;
      foundAfter = before;
    }
    const seen = interruptions;
    if (revisionsForgotten) {
      revisionsForgotten = false;
      for (const reader of readers) reader.forgetRevisions();
      timetable.listSoon();
    }
    const listDue = !teller.whole || timetable.isListDue();
    const sweep = sweepCount();
    let trouble: RegistryError | undefined;
    let findMs = 0;
    let costMs: number | undefined;
    let listMs: number | undefined;
    const changes: TenantRound['change'][] = [];
    for (const reader of readers) {
      const done = await reader.round(contextOf(capabilities, sweep), listDue);
      changes.push(done.change);
      findMs += done.findMs;
      if (done.costMs !== undefined) costMs = (costMs ?? 0) + done.costMs;
      listMs = done.listMs ?? listMs;
      trouble = done.trouble;
      if (trouble !== undefined) break;
    }
    if (listDue && trouble === undefined) timetable.listed(listMs);
    publish(changes, trouble);
    if (trouble !== undefined) {
      failed(trouble);
      return;
    }
    if (listDue) lack = await rights.check();

    if (witnesses !== undefined && seen === interruptions) {
      teller.readAfterGaps(
        [...witnesses].every(([reader, before]) => reader.hasKeptNewest(before)),
      );
      witnesses = undefined;
    }

    await etcd?.compare(readers);
    timetable.roundDone({
      costMs: costMs ?? findMs,
      usesCache: usesCache(capabilities),
      isAwaited,
    });
    const isAuditDue = isAwaited || now() - auditedAtMs >= settings.auditMs;
    if (isAuditDue) auditedAtMs = now();
    if (isAuditDue)
      auditing ??= audit
        .look(capabilities.cache)
        .catch((error: unknown) => logger.error({ err: error }, 'the audit broke'))
        .finally(() => {
          auditing = undefined;
        });
    judge(lack ?? readers.find((reader) => reader.lack !== undefined)?.lack);
  };

  const usesCache = ({ cache }: Capabilities): boolean => cache && !audit.cacheSeemsOff;

  const contextOf = (found: Capabilities, sweep: number): RoundContext => ({
    continuity: () => teller.continuity,
    cacheOff: !usesCache(found),
    mostBetween: timetable.mostGlanced(),
    nodesDiffer: audit.nodesDiffer !== undefined,
    sweep,
    told: (change) => {
      const whatIsNew = { ...change, removedInstances: [], removedServices: [] };
      if (teller.whole) tell(whatIsNew);
      else pending.push(whatIsNew);
    },
    noted(instance, { fromMs, toMs }) {
      if (!teller.whole) return;
      // With an etcd, rounds are far apart, and its report dates a change better. But if rounds were missed, this process
      // or the network stood still, and the report may be late too.
      const isSteady = toMs - fromMs <= 2 * (loop.intervalMs ?? 0);
      const reportedMs =
        (isSteady ? etcd?.changedAfterMs(instance.serviceId) : undefined) ?? -Infinity;
      spans.set(instance, { fromMs: Math.min(toMs, Math.max(fromMs, reportedMs)), toMs });
    },
  });

  /** Reads only the names that changed recently. Returns false if that failed. */
  const glance = async (found: Capabilities): Promise<boolean> => {
    for (const reader of readers) {
      if (reader.livelyNames(now(), 1) === 0) continue;
      if (!settle(await reader.glance(contextOf(found, 0), timetable.mostGlanced()))) return false;
    }
    return true;
  };

  /** Reports the result of a glance. Returns false if it failed. */
  const settle = ({ change, trouble, unsettled }: Glance): boolean => {
    publish([change], trouble);
    if (trouble !== undefined) failed(trouble);
    else if (unsettled) timetable.roundSoon();
    return trouble === undefined;
  };

  /** Reports the changes. The first report waits until all tenants were read completely. */
  const publish = (
    changes: readonly TenantRound['change'][],
    trouble: RegistryError | undefined,
  ): void => {
    for (const change of changes) pending.push(change);
    if (!teller.whole && trouble !== undefined) return;
    const all = pending.splice(0);
    tell({
      services: all.flatMap(({ services }) => services),
      instances: all.flatMap(({ instances }) => instances),
      removedInstances: all.flatMap(({ removedInstances }) => removedInstances),
      removedServices: all.flatMap(({ removedServices }) => removedServices),
    });
  };

  const judge = (trouble?: RegistryError): void =>
    teller.tellCondition({
      trouble,
      nodesDiffer: audit.nodesDiffer,
      held: readers.flatMap((reader) => reader.held() ?? []),
      neverNamed: readers.every((reader) => reader.emptyFromStart),
    });

  const interrupted = (): void => {
    teller.interrupted();
    interruptions += 1;
    witnesses ??= new Map(readers.map((reader) => [reader, reader.view.witnesses()]));
    revisionsForgotten = true;
  };

  const failed = (trouble: RegistryError): void => {
    timetable.failed();
    // Another server may answer at this address next time, or its database may be back with older data.
    if (trouble.kind === 'failed' || trouble.status >= 500) interrupted();
    if (isAway(trouble)) capabilities = undefined;
    judge(trouble);
  };

  const sweepCount = (): number => {
    if (!teller.whole || !isAwaited) return 0;
    const rate = audit.usesDump ? sweepPerSecond.withDump : sweepPerSecond.withoutDump;
    const count = Math.floor(((now() - sweptAtMs) / 1_000) * rate);
    if (count > 0) sweptAtMs = now();
    return Math.min(count, rate * 2);
  };

  const loop = createRoundLoop({
    ...parts,
    pollMinMs: settings.pollMinMs,
    round: (hinted) => inTurn(() => round(hinted)),
    broke: (detail) => failed(badAnswer(detail)),
  });
  const timetable = createTimetable({
    loop,
    now,
    pollMinMs: settings.pollMinMs,
    names: () => readers.reduce((sum, { view }) => sum + view.names.size, 0),
    livelyNames: (most) =>
      readers.reduce((sum, reader) => sum + reader.livelyNames(now(), most), 0),
    isWatched: () => etcd?.isProven === true,
  });

  return {
    start(observer, memory) {
      teller.start(observer, memory);
      const exported = new Set(memory?.exported?.map((key) => key.split('/', 1)[0] ?? ''));
      for (const reader of readers) reader.remember(exported);
      // Without a login, every service is listed.
      if (settings.credentials !== undefined) rights.start(exported);
      loop.start();
      etcd?.start();
    },
    async stop() {
      teller.stop();
      etcd?.stop();
      await loop.stop();
      await auditing;
    },
    loop,
    awaited(is) {
      if (is && !isAwaited) loop.wake();
      isAwaited = is;
    },
    stopWaiting: () => teller.stopWaiting(),
    witnesses: () => readers.flatMap(({ view }) => view.witnesses()),
    interrupted,
    answered: () => teller.answered(),
    written: (tenant, serviceId) => readerOf(tenant)?.written(serviceId),
    registered: (tenant, copy) => readerOf(tenant)?.view.registered(copy, now()),
    takenOut: (tenant, serviceId, instanceId) =>
      readerOf(tenant)?.takenOut(serviceId, instanceId, now()),
    knows: (tenant, serviceId) => readerOf(tenant)?.view.entryOf(serviceId) !== undefined,
    lacks(tenant, serviceId, instanceId) {
      const reader = readerOf(tenant);
      if (!teller.whole || reader === undefined) return false;
      const entry = reader.view.entryOf(serviceId);
      return entry !== undefined && !entry.instances.has(`${serviceId}/${instanceId}`);
    },
    get capabilities() {
      return capabilities;
    },
    get findings() {
      const unreadable = readers.flatMap(({ view }) => view.unreadable.describe());
      const named = unreadable.slice(0, mostNamed).join(', ');
      const more = unreadable.length > mostNamed ? `, … (${unreadable.length})` : '';
      return {
        ...audit.findings,
        ...(etcd === undefined ? {} : { etcd: etcd.standing }),
        ...(named === '' ? {} : { 'unreadable-services': named + more }),
      };
    },
  };
}

function sameTenant(left: Tenant, right: Tenant): boolean {
  return left.domain === right.domain && left.project === right.project;
}
