// The change feed. Blocking queries report that something changed. Rounds find out what, read it,
// and determine the condition (consul.md, "Blocking").

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import { untilTrouble } from '../../each-limited.ts';
import type { RegistryError } from '../../result.ts';
import { ViewFeed } from '../../informer/view-feed.ts';
import type { RegistryMemory, RegistryObserver } from '../../driver.ts';
import { permissionError, type ConsulApi } from './api.ts';
import { createBlockingWatch } from './blocking-watch.ts';
import { ChangeFinder, ownService } from './change-finder.ts';
import type { Entry, Mirror } from './mirror.ts';
import type { ConsulSettings } from './options.ts';
import { ContinuityCheck } from './continuity-check.ts';
import { createSuspects, type Suspects } from './change-detector.ts';
import { isPlain } from './wire.ts';

/**
 * Services to read at the same time. A higher value reads a large registry faster, but leaves less
 * of its capacity to others.
 */
const parallel = 6;
/**
 * Interval of rounds while the blocking queries work. Such a round only checks that the server is
 * alive. Silence of 1 s counts as a gap.
 */
const aliveMs = 250;

export interface Reader {
  readonly feed: ViewFeed<Entry>;
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  /** A connection was refused or cut, or another address answers now. */
  interrupted(): void;
  /** Call this after a write to the service of this name. */
  wrote(name: string): void;
  /** Whether the view is complete, and the last round succeeded. */
  readonly answering: boolean;
  readonly findings: Readonly<Record<string, string>>;
}

export interface ReaderParts {
  readonly api: ConsulApi;
  readonly mirror: Mirror;
  readonly settings: ConsulSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Returns the address in use, for people. */
  address(): string;
  /** Checks the token and the server if that is due. Returns why the view may be incomplete. */
  audit(): Promise<RegistryError | undefined>;
  /** Returns which addresses differ, or `undefined` if none do. */
  nodesDiffer(): string | undefined;
}

/** Sends nothing before `start`. */
export function createReader(parts: ReaderParts): Reader {
  const { api, mirror, settings, clock, logger } = parts;
  const now = (): number => clock.monotonicMs();
  const finder = new ChangeFinder(mirror);
  const sameData = new ContinuityCheck();
  const feed = new ViewFeed<Entry>({
    ...settings,
    ...parts,
    view: mirror,
    // Reads the services of these entries again, from the leader.
    async look(entries) {
      let trouble = await readServices(new Set(entries.map(({ name }) => name)), true);
      if (trouble === undefined && entries.length > 0 && sawServers) {
        const servers = await readServers(true);
        if (!servers.ok) trouble = servers.error;
      }
      const absent =
        trouble === undefined ? entries.filter((each) => mirror.entry(each)?.listed !== true) : [];
      return { absent, trouble };
    },
    round: () => round(),
    failed(trouble) {
      lastTrouble = trouble;
      // This reading may be incomplete, so the next one reads everything.
      readAfter = undefined;
    },
  });
  const { loop } = feed;
  /**
   * `interruptions` counts how often another server may have taken over. `readAfter` is its value
   * at the last full reading.
   */
  let interruptions = 0;
  let readAfter: number | undefined;
  let resets = 0;
  let lastFullMs = -Infinity;
  let lastTrouble: RegistryError | undefined;
  const watchParts = {
    clock,
    random: parts.random,
    changed(blindMs: number) {
      feed.times.told(blindMs);
      loop.wake();
    },
    reset: (detail: string) => wentBack(detail),
  };
  const namesWatch = createBlockingWatch({
    ...watchParts,
    query: (blocking) => api.names(blocking),
    entries: ({ size }) => size,
  });
  const checksWatch = createBlockingWatch({
    ...watchParts,
    query: (blocking) => api.failingChecks(blocking),
    entries: ({ length }) => length,
  });
  const nodesWatch = createBlockingWatch({
    ...watchParts,
    query: (blocking) => api.nodes(blocking),
    entries: () => 0,
  });
  /** Whether Consul has listed its own servers. In Enterprise, other namespaces lack them. */
  let sawServers = false;
  /** The index of the nodes at the last reading. */
  let nodesIndex = 0;

  const mayBeAnother = (): void => {
    feed.interrupted();
    interruptions += 1;
  };

  const wentBack = (detail: string): void => {
    resets += 1;
    logger.info({ detail }, 'the index of the registry was reset: everything is read again');
    // After an interruption, it may only be a server that still reads its log.
    if (readAfter === interruptions) sameData.restored();
    mayBeAnother();
  };

  const readServices = (
    names: ReadonlySet<string>,
    consistent: boolean,
  ): Promise<RegistryError | undefined> =>
    untilTrouble([...names], parallel, async (name) => {
      const answer = await api.service(name, { consistent });
      if (!answer.ok) return answer.error;
      const { index, value } = answer.value;
      // This reading may be ahead of the blocking queries.
      const wasRestored = readAfter === interruptions && index < mirror.indexOf(name);
      if (wasRestored)
        wentBack(`the index of ${name} went from ${mirror.indexOf(name)} to ${index}`);
      const isSteady = readAfter === interruptions;
      feed.took(mirror.apply(name, index, value.filter(isPlain), isSteady));
      return undefined;
    });

  const suspects: Suspects = createSuspects({
    api,
    mirror,
    clock,
    logger,
    parallel,
    names: () => finder.all(),
    read: (changed) => readServices(changed, false),
    // Report the certain changes first, because the search may take long.
    begins: () => feed.publish(),
    wake: () => loop.wake(),
  });

  /**
   * Reads Consul's own servers, which it always lists. If they are missing, it also hides other
   * services. Nothing else shows that to a caller without a token, for example after somebody has
   * turned on access control at the servers.
   */
  const readServers = async (consistent: boolean): ReturnType<ConsulApi['service']> => {
    const servers = await api.service(ownService, { consistent });
    if (!servers.ok) return servers;
    const isListed = servers.value.value.length > 0;
    if (sawServers && !isListed) return { ok: false, error: hidden };
    sawServers = isListed;
    return servers;
  };

  /** Updates the mirror to what Consul lists, or returns why that failed. */
  const read = async (): Promise<RegistryError | undefined> => {
    const beganMs = now();
    const suspiciousMs = feed.suspiciousSinceMs;
    const seen = interruptions;
    const full =
      readAfter !== seen ||
      beganMs - lastFullMs > settings.fullReadMs ||
      (suspiciousMs !== undefined && lastFullMs <= suspiciousMs);
    // A server that starts answers from its log while it still reads it, with entries that were
    // removed long ago (consul.md, "Reads"). So the leader is asked after an interruption.
    const afterGap = readAfter !== seen;
    const names = await latest(full, namesWatch, () => (afterGap ? api.freshNames() : api.names()));
    if (!names.ok) return names.error;
    const checks = await latest(full, checksWatch, () => api.failingChecks());
    if (!checks.ok) return checks.error;
    const { changed, doubt } = finder.compare(names.value, checks.value.value);
    const nodes = nodesWatch.last?.index ?? nodesIndex;
    const moved = nodes !== nodesIndex;
    nodesIndex = nodes;
    if (full) {
      suspects.clear();
      const servers = await readServers(afterGap);
      if (!servers.ok) return servers.error;
      const trouble = await readServices(finder.all(), afterGap);
      if (trouble !== undefined) return trouble;
      // After an interruption during this reading, another full one is necessary.
      readAfter = seen;
      lastFullMs = beganMs;
      if (seen === interruptions) {
        const isSame = sameData.compare(names.value.index, servers.value.value);
        feed.readAfterGaps(isSame);
        mirror.readAfterGap(isSame);
      }
      return undefined;
    }
    sameData.saw(names.value.index);
    // `moved` matters, because instances without their own address have that of their node.
    if (doubt || moved) suspects.raise(Math.max(names.value.index, nodes));
    const trouble = await readServices(changed, false);
    return trouble ?? suspects.search();
  };

  const round = async (): Promise<void> => {
    const beganMs = now();
    const alive = await api.alive();
    const unread = alive.ok ? ((await parts.audit()) ?? (await read())) : alive.error;
    const readMs = now() - beganMs;
    const trouble = unread ?? (await feed.settle(lastFullMs));
    if (trouble !== undefined) {
      feed.failed(trouble);
      return;
    }
    lastTrouble = undefined;
    const watched = namesWatch.trouble === undefined && checksWatch.trouble === undefined;
    loop.succeeded(readMs, watched ? { shortestMs: aliveMs } : {});
    const interrupted = readAfter !== interruptions;
    feed.readWhole(beganMs, { interrupted, searching: suspects.searching });
  };

  return {
    feed,
    start(given, memory) {
      feed.start(given, memory);
      namesWatch.start();
      checksWatch.start();
      nodesWatch.start();
    },
    async stop() {
      feed.stop();
      suspects.stop();
      const watches = [namesWatch, checksWatch, nodesWatch];
      await Promise.all([loop.stop(), ...watches.map((each) => each.stop())]);
    },
    wrote(name) {
      finder.touch(name);
      loop.wake();
    },
    interrupted: mayBeAnother,
    get answering() {
      return feed.whole && lastTrouble === undefined;
    },
    get findings() {
      const trouble = namesWatch.trouble ?? checksWatch.trouble;
      return {
        feed: trouble === undefined ? 'blocking queries' : 'rounds',
        'changes-found-by': suspects.way,
        'index-resets': String(resets),
      };
    },
  };
}

const hidden = permissionError(
  'it no longer lists its own servers, so it hides others, too: set registry.credentials.token',
);

/**
 * Returns the last answer of the watch. Reads again if `fresh` is set, the watch has failed, or it
 * has no answer yet.
 */
async function latest<T, F>(
  fresh: boolean,
  watch: { readonly last: T | undefined; readonly trouble: RegistryError | undefined },
  read: () => Promise<{ ok: true; value: T } | F>,
): Promise<{ ok: true; value: T } | F> {
  if (!fresh && watch.last !== undefined && watch.trouble === undefined) {
    return { ok: true, value: watch.last };
  }
  return read();
}
