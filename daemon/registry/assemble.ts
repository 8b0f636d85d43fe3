// Builds a driver from a source and a sink. This is the only way in which a driver reaches the informer and the writer.

import type { RegistryAccess } from './access.ts';
import { BackgroundWrites } from './background-writes.ts';
import type { ServiceKey } from '../model/service.ts';
import type {
  DriverEnvironment,
  InstanceRef,
  RegistryDriver,
  RegistryObserver,
  BuiltInFeatures,
} from './driver.ts';
import { Informer } from './informer/informer.ts';
import type { Cached, InformerContext, Source } from './informer/source.ts';
import { ToolFilter, type Tools, type ToolSettings } from './informer/tool-filter.ts';
import type { MonitoredServers } from './servers/server-set.ts';
import type { Sink, Traits } from './writer/sink.ts';
import { createWriter, type WriterCache, type WriterContext } from './writer/writer.ts';

export { maxWaitMs } from './informer/schedule-types.ts';
export { hashOf } from './informer/cache.ts';
export { RecentWrites } from './informer/recent-writes.ts';
export { storedHistory } from './informer/since-last-run.ts';
export { snapshotEntries, versionOf, type Snapshot } from './informer/snapshot-feed.ts';
export type * from './informer/source.ts';
export type * from './writer/sink.ts';
export type { Tools, WriterContext };

export interface AssemblySettings extends ToolSettings {
  /** What `status` calls the registry. */
  readonly kind: string;
  /** The shortest time between two reads without a hint. */
  readonly pollMinMs: number;
  /** How long applications have to register again after the registry was empty. */
  readonly ownersWaitMs: number;
}

/** The parts of a driver may keep this, but must not use it while they are created. */
export interface DriverContext<Raw, Data = undefined> {
  /** Also the `events` of the HTTP client. */
  readonly informer: InformerContext<Data>;
  readonly writer: WriterContext<Raw>;
  /** Recognises the copies of other sync tools. */
  readonly tools: Tools;
  /** Whether the cache is current, and shows that this instance does not exist. For `Sink.peek`. */
  readonly lacks: (ref: InstanceRef) => boolean;
  /** Tells the engine that `consumerView` answers differently for copies of this service. */
  readonly consumerViewChanged: (key: ServiceKey) => void;
  /** No server was replaced, and no connection cut, since this time. Unlike `keptData`, that excuses no mass loss. */
  readonly withdrawInterruptions: (sinceMs: number) => void;
}

export interface DriverParts<Raw, Data = undefined> extends Partial<
  Pick<RegistryDriver, 'normalise' | 'losses' | 'consumerView' | 'blindSpots'>
> {
  readonly source: Source<Data>;
  readonly sink: Sink<Raw>;
  readonly traits?: Traits;
  readonly servers?: MonitoredServers | undefined;
  readonly replication?: BuiltInFeatures['replication'];
  readonly keepsAccessLists?: BuiltInFeatures['keepsAccessLists'];
  readonly scopeOf?: BuiltInFeatures['scopeOf'];
  readonly otherContent?: BuiltInFeatures['otherContent'];
  readonly consumersOf?: BuiltInFeatures['consumersOf'];
  /** Closes the connections, which also ends the requests in flight. */
  close?(): Promise<void> | void;
}

export type AssembledDriver = Omit<
  RegistryDriver,
  'kind' | 'normalise' | 'losses' | 'renewBatchSize' | 'background'
> &
  Partial<Pick<RegistryDriver, 'normalise' | 'losses'>>;

/**
 * Throws if the sink needs background writes and the environment has no fence for them, as in the thread of an external
 * driver.
 */
export function assembleDriver<Raw, Data = undefined>(
  environment: DriverEnvironment & {
    readonly background?: BackgroundWrites;
    readonly registry?: Pick<RegistryAccess, 'maxReadShare'>;
  },
  settings: AssemblySettings,
  createParts: (context: DriverContext<Raw, Data>) => DriverParts<Raw, Data>,
): AssembledDriver {
  const { clock, random, logger, background = BackgroundWrites.forbidden() } = environment;
  const { kind, pollMinMs, ownersWaitMs } = settings;
  const maxReadShare = environment.registry?.maxReadShare;
  const tools = new ToolFilter(settings);
  let parts!: DriverParts<Raw, Data>;
  let engine: RegistryObserver | undefined;
  const informer = new Informer<Data>(
    {
      clock,
      random,
      logger,
      pollMinMs,
      ownersWaitMs,
      readShare: maxReadShare,
      tools,
    },
    (context) => {
      parts = createParts({
        informer: context,
        tools,
        writer: {
          lock: (ref, work) => writer.lock(ref, work),
          rewrite: (ref) => writer.rewrite(ref),
          moved: (ref, stamp) => writer.moved(ref, stamp),
          foundElsewhere: (ref, raw) => writer.foundElsewhere(ref, raw),
        },
        lacks: (ref) =>
          context.current &&
          context.cacheOf(ref).find(ref) === undefined &&
          !context.hasUnreadWrite(ref),
        consumerViewChanged: (key) => engine?.consumerViewChanged?.(key),
        withdrawInterruptions: (sinceMs): void => informer.withdrawInterruptions(sinceMs),
      });
      return parts.source;
    },
  );
  const { source, sink, traits = {}, normalise, losses, blindSpots } = parts;
  if (environment.background === undefined && (sink.leases ?? sink.replicas) !== undefined) {
    throw new TypeError('sink.leases and sink.replicas are available to built-in drivers only');
  }
  const cache = createWriterCache(informer.context, source);
  const writer = createWriter({ sink, traits, cache, background, clock, logger });
  const { adoptInstance, ...calls } = writer.calls;

  return {
    ...calls,
    ...(normalise && { normalise }),
    ...(losses && { losses }),
    consumerView: parts.consumerView,
    blindSpots,
    renewEveryMs: traits.renewEveryMs,
    longestLeaseSeconds: traits.longestLeaseSeconds,
    writesPerCall: traits.writesPerCall,
    ignoresCase: traits.ignoresCase,
    facts: () => ({
      kind,
      address: source.status().address,
      ...(source.identity && { identity: source.identity() }),
      ...source.facts(),
      ...(parts.servers && { badServers: parts.servers.bad() }),
      roundMs: informer.roundMs,
      intervalMs: informer.intervalMs,
      readLoad: informer.readLoad,
      maxReadShare,
    }),
    start(observer, memory) {
      engine = observer;
      informer.start(observer, memory);
      writer.start();
      parts.servers?.start();
    },
    async stop() {
      await Promise.all([informer.stop(), writer.stop(), parts.close?.()]);
    },
    wake: () => informer.wake(),
    awaited: (isAwaited) => informer.awaited(isAwaited),
    stopWaiting: () => informer.stopWaiting(),
    ownersWaitMs,
    witnesses: () => informer.markers(),
    builtIn: {
      adoptInstance,
      identity: () => source.identity?.(),
      lastListedMs: (ref) => informer.lastListedMs(ref),
      checkServers: async () => (await parts.servers?.checkOnce()) ?? [],
      writeIgnored: (agoMs) => parts.servers?.writeIgnored(agoMs),
      toolCopies: tools.copies,
      replication: parts.replication,
      keepsAccessLists: parts.keepsAccessLists,
      scopeOf: parts.scopeOf,
      async otherContent(signal) {
        signal.throwIfAborted();
        const found = (await parts.otherContent?.(signal)) ?? [];
        return found.toSorted((one, other) => one.name.localeCompare(other.name, 'en'));
      },
      consumersOf: async (ref, signal) => parts.consumersOf?.(ref, signal),
    },
  };
}

function createWriterCache<Data>(
  context: InformerContext<Data>,
  source: Source<Data>,
): WriterCache {
  return {
    get answering() {
      return context.answering;
    },
    *copies(): Generator<Cached<Data>> {
      for (const entry of context.cache.entries()) {
        if (entry.origin !== undefined && entry.listed) yield entry;
      }
    },
    lacks: (key, serviceId) =>
      context.current && context.cacheOf(key).service(serviceId) === undefined,
    service: (serviceId) => context.cache.service(serviceId),
    // Where services are real, only the sink knows which of them takes the copies now.
    serviceIdOf: (key) =>
      source.traits?.realServices === true ? undefined : context.cache.serviceIdOf(key),
    leaseMsOf: (ref) => context.cacheOf(ref).find(ref)?.leaseMs,
    wrote: (key, copy) => context.wrote(key, copy),
    deleted: (ref) => context.deleted(ref),
    serviceWritten({ serviceId }) {
      if (source.traits?.readsAfterWrite === true)
        context.hint(source.groupOf?.(serviceId, undefined));
    },
  };
}
