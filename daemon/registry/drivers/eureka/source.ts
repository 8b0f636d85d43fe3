// Reads a Eureka: `/apps/delta` for changes, and `/apps` for everything. The cursor is the status of each listed
// instance, because the hash that comes with a delta is made of their counts.

import { leaseSecondsOf } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type {
  Entry,
  InformerContext,
  ListResult,
  PageOutput,
  Read,
  Source,
  Step,
  Tools,
} from '../../assemble.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import { isOfNacosSync } from '../../codec/other-tools.ts';
import { nameCollisions } from '../../codec/name-collisions.ts';
import type { DriverEnvironment } from '../../driver.ts';
import { badAnswer } from '../../result.ts';
import type { EurekaApi } from './api.ts';
import { isCopy, decodeInstance, formerRefOf, identityIn } from './codec.ts';
import { Cursor } from './cursor.ts';
import { createLookUp } from './lookup.ts';
import type { EurekaSettings } from './options.ts';
import { createOwnRegion } from './own-region.ts';
import { PollChoice } from './poll-choice.ts';
import type { ServerMonitor } from './server-monitor.ts';
import { Unproven } from './unproven.ts';
import { hashOfAll, keyOf, type EurekaInstance } from './wire.ts';

/** A delta contains the changes of 180 s. After this long without one, everything is read. */
const deltaReachMs = 150_000;
/** The hash can stay wrong if a server's lists are from different moments, so repairs are limited. */
const repairLimit: Step = { share: 0.1, minIntervalMs: 500 };
/** While polls read the list, deltas prove the removals that another server has not learnt of. */
const proofStep: Step = { share: 0.1, maxPauseMs: 3_000 };
/** Without such removals, a delta only has to show whether it is still long. */
const deltaCheckMs = 30_000;
/** A renewal doubles the registered lease. */
const leaseFactor = 2;
/** The most that the server spends on an answer, and on each instance in it. Any further time is waiting for a busy machine. */
const maxCostMs = { answer: 10, instance: 0.06 };

/** What the cache keeps of an instance besides the usual: the name of its application. */
export type App = string;

export interface SourceOptions extends Pick<DriverEnvironment, 'clock' | 'logger'> {
  readonly api: EurekaApi;
  readonly settings: EurekaSettings;
  readonly informer: InformerContext<App>;
  readonly tools: Tools;
  readonly monitor: ServerMonitor;
}

export function createSource(options: SourceOptions): Source<App> {
  const { api, settings, informer, tools, monitor, clock, logger } = options;
  const { cache } = informer;
  const region = createOwnRegion(api, settings.auditMs, clock, logger);
  const cursor = new Cursor();
  const choice = new PollChoice();
  const unproven = new Unproven();
  const isLoadBalanced = (): boolean => settings.addresses.length === 1 && monitor.mayHavePeers;
  let lastReadMs = -Infinity;
  let lastDeltaMs = -Infinity;
  /** Some servers never have deltas, and a Netflix server has none for five minutes after a start. */
  let noDeltasUntilMs = -Infinity;
  let repairs = 0;
  /** The number of instances in the last answer. */
  let answerSize = 0;
  let lastTookMs = 0;
  let hasLastRun = false;
  /** Until the first report: the deregistrations that the server remembers. */
  let ended: ReadonlyMap<string, string> | undefined;

  /** Whether the cache has this state of a copy. Every delta repeats it for three minutes. */
  const isRepeated = (copy: EurekaInstance): boolean => {
    const cached = cache.get(keyOf(copy));
    return (
      cached?.listed === true &&
      cached.version === copy.lastDirty &&
      cached.registration === String(copy.registeredMs) &&
      cursor.statusOf(cached.key) === copy.status
    );
  };

  /** A server's delta has each of its removals. One that knows nothing of a missing instance has never had it. */
  const isOtherServer = async (missing: readonly string[]): Promise<boolean> => {
    const nowMs = clock.monotonicMs();
    const hasDeltas = nowMs >= noDeltasUntilMs && nowMs - lastReadMs <= deltaReachMs;
    if (missing.length === 0 || informer.afterGap || !hasDeltas) return false;
    const delta = await region.delta();
    if (!delta.ok || delta.value === undefined) return false;
    const changed = new Set(delta.value.entries.map(({ instance }) => keyOf(instance)));
    return missing.some((key) => !changed.has(key));
  };

  const readAll = async (output: PageOutput<App>): Promise<ListResult> => {
    const listing = await region.all();
    if (!listing.ok) return listing;
    const { entries, hash, remote } = listing.value;
    answerSize = entries.length;
    const instances = entries.map(({ instance }) => instance);
    const found = hashOfAll(instances);
    if (found !== hash) {
      const detail = `GET /apps: its hash is '${hash}', what it lists gives '${found}'`;
      return { ok: false, error: badAnswer(detail) };
    }
    if (await isOtherServer(cursor.reset(instances))) informer.replaced();
    output.emit({ entries: entriesOf(instances, options), complete: true });
    const renamed = informer.synced ? [] : instances.flatMap((each) => formerRefOf(each) ?? []);
    const remoteInCache = remote.flatMap((each) => cache.get(keyOf(each)) ?? []);
    output.emit({
      disowned: [
        ...renamed.filter((ref) => cache.find(ref) === undefined),
        ...remoteInCache.filter(({ listed }) => !listed).map(({ ref }) => ref),
      ],
    });
    return { ok: true, coverage: 'all' };
  };

  const fetchDelta: typeof region.delta = async () => {
    const delta = await region.delta();
    if (delta.ok) choice.deltaSize = delta.value?.entries.length ?? 0;
    lastDeltaMs = clock.monotonicMs();
    return delta;
  };

  /** If all instances were replaced since the last run, only the delta shows that the server has kept its data. */
  const readEnded = async (): Promise<typeof ended> => {
    const delta = await region.delta();
    // With another hash, it may be from another server than the list.
    if (!delta.ok || delta.value?.hash !== cursor.hash) return undefined;
    const cancelled = delta.value.entries.filter(
      ({ action, instance }) => action === 'DELETED' && instance.cancelled === true,
    );
    return new Map(
      cancelled.map(({ instance }) => [keyOf(instance), String(instance.registeredMs)]),
    );
  };

  const readDelta = async (read: Read, output: PageOutput<App>): Promise<ListResult> => {
    const delta = await fetchDelta();
    if (!delta.ok) return delta;
    if (delta.value === undefined) {
      noDeltasUntilMs = clock.monotonicMs() + settings.auditMs;
      logger.info({}, 'this Eureka gives no deltas: everything is read each round');
      return readAll(output);
    }
    answerSize = delta.value.entries.length;
    const copies = delta.value.entries.map(({ instance }) => instance).filter(isCopy);
    const repeated = new Set(copies.filter(isRepeated));
    const { present, deleted } = cursor.advance(delta.value.entries);
    const fits = cursor.hash === delta.value.hash;
    // A delta that does not fit may be from another site's registry, and only the list shows that ours is gone.
    const isTaken = (each: EurekaInstance): boolean => fits || cache.get(keyOf(each)) !== undefined;
    const changed = present.filter((each) => !repeated.has(each) && isTaken(each));
    output.emit({ entries: entriesOf(changed, options), deleted: unproven.settle(deleted) });
    if (fits) return { ok: true };
    repairs += 1;
    read.requestAll(repairLimit);
    return { ok: true, exhaustive: false };
  };

  const readChanges = async (read: Read, output: PageOutput<App>): Promise<ListResult> => {
    const beganMs = clock.monotonicMs();
    // Behind a load balancer, each removal without a proof takes 30 lookups.
    if (!informer.settled || isLoadBalanced()) choice.doubt(beganMs);
    if (!choice.takesList(cursor.size, beganMs)) return readDelta(read, output);
    const needsDelta = unproven.needsDelta(beganMs) || beganMs - lastDeltaMs > deltaCheckMs;
    const delta =
      needsDelta && read.isDue(proofStep) ? await read.run(proofStep, fetchDelta) : undefined;
    if (delta?.ok === false) return delta;
    const listing = await region.list();
    if (!listing.ok) return listing;
    const instances = listing.value.entries.map(({ instance }) => instance);
    const isComplete = hashOfAll(instances) === listing.value.hash;
    if (!isComplete || !choice.takesList(instances.length, clock.monotonicMs())) {
      return readDelta(read, output);
    }
    answerSize = instances.length;
    // The two answers may be from different moments, so only the list says what is there.
    const proofs = delta?.value === undefined ? [] : cursor.advance(delta.value.entries).deleted;
    cursor.reset(instances);
    for (const { key, listed } of cache.entries()) {
      if (listed && !cursor.has(key)) unproven.add(key, clock.monotonicMs());
    }
    const deleted = unproven.settle(proofs.filter(({ key }) => unproven.has(key)));
    output.emit({ entries: entriesOf(instances, options), deleted, complete: true });
    return { ok: true };
  };

  return {
    traits: { isInMemory: true },
    async list(read, output) {
      const beganMs = clock.monotonicMs();
      unproven.prune(cache, beganMs);
      if (informer.afterGap) {
        unproven.clear();
        region.forget();
        noDeltasUntilMs = -Infinity;
      }
      const needsAll = read.scope === 'all' || beganMs - lastReadMs > deltaReachMs;
      const result = await (needsAll ? readAll(output) : readChanges(read, output));
      if (result.ok) lastReadMs = beganMs;
      lastTookMs = result.ok ? clock.monotonicMs() - beganMs : 0;
      ended = result.ok && hasLastRun && !informer.synced ? await readEnded() : undefined;
      return result;
    },
    start(memory) {
      hasLastRun = (memory?.witnesses?.length ?? 0) > 0;
    },
    // The API does not tell the start of a server, so no run continues another.
    history: () =>
      informer.synced ? undefined : ended && { run: '', unbrokenSince: Infinity, ended },
    lookUp: createLookUp({
      api,
      clock,
      isLoadBalanced,
      contradicted: (key) => informer.contradicted(key),
      awaitsDelta: (key) => unproven.has(key),
      entryOf: (raw) => entryOf(raw, options),
    }),
    afterRead: (read) => monitor.afterRead(read, cache, cursor.size),
    pacing: () => ({
      fullReadMs: clock.monotonicMs() < noDeltasUntilMs ? 0 : settings.fullReadMs,
      maxCostMs: maxCostMs.answer + answerSize * maxCostMs.instance,
      // If the server itself is slow, it still gets a pause.
      minIntervalMs: Math.max(monitor.minIntervalMs, lastTookMs),
    }),
    status: () => ({
      address: api.address().shown,
      expectsOneAnswer: settings.addresses.length === 1 && !monitor.mayHavePeers,
    }),
    facts() {
      if (!informer.synced) return { version: 'unknown', findings: {} };
      const findings = {
        ...monitor.findings,
        deltas: clock.monotonicMs() < noDeltasUntilMs ? 'refused' : 'read',
        'full-reads-by-hash': String(repairs),
        ...tools.findings,
        'names-alike': nameCollisions([...cache.services()].map(({ key }) => key.name)),
      };
      return { version: 'unknown', findings };
    },
    stop: () => monitor.idle(),
  };
}

function* entriesOf(
  instances: readonly EurekaInstance[],
  options: SourceOptions,
): Generator<Entry<App>> {
  for (const each of instances) yield entryOf(each, options);
}

function entryOf(raw: EurekaInstance, { tools }: SourceOptions): Entry<App> {
  const identity = identityIn(raw);
  const instance = decodeInstance(raw, identity);
  // nacos-sync may copy a stamp. Our copies never have its marks.
  const isOurs = (): boolean =>
    !isOfNacosSync(raw.metadata) && readInstanceStamp(instance.properties) !== undefined;
  return {
    instance,
    key: keyOf(raw),
    serviceKey: identity.key,
    leaseMs: leaseFactor * Math.max(leaseSecondsOf(instance), raw.durationSeconds) * 1_000,
    registration: raw.registeredMs?.toString(),
    serviceContent: raw.metadata[contentKeys.service],
    version: raw.lastDirty,
    data: raw.app,
    tool: tools.of(raw.metadata, isOurs),
  };
}
