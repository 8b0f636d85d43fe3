// Sites for tests from end to end: a registry, its applications, and a daemon beside it, each a
// process of its own. The checker alone decides whether they are in sync.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApplications, type Applications } from '../support/application.ts';
import { compareSites } from '../support/checker/compare.ts';
import {
  watchByHistory,
  watchByReading,
  type InstanceWatch,
} from '../support/checker/nothing-goes.ts';
import { realTime, startSharedClock, type TestClock } from '../support/clock/shared-clock.ts';
import { copiesIn } from '../support/copies-in.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { pollFastForwarding } from '../support/poll.ts';
import { startRegistry, type RegistryKind, type TestRegistry } from '../support/registry.ts';

export interface Site {
  readonly cluster: string;
  readonly registry: TestRegistry;
  readonly applications: Applications;
  readonly daemon: TestDaemon;
  readonly dataDir: string;
  /** Starts the daemon again after it has ended, on the same ports and data. */
  startAgain(more?: Partial<DaemonOptions>): Promise<void>;
}

export interface Sites {
  readonly all: readonly Site[];
  /** That of the daemons, registries and applications. */
  readonly clock: TestClock;
  /** Waits until the registries hold exactly what they should; returns how long that took. Both are by `clock`. */
  inSync(limitMs?: number): Promise<number>;
  /** Checks from now on that nothing disappears, unless it is released; `end` rejects if something did. */
  watchNothingGoes(): Promise<{ end(): Promise<void>; readonly release: InstanceWatch['release'] }>;
  /** Prints the last messages of each daemon, for a test that has failed. */
  readonly printLogs: () => void;
  close(): Promise<void>;
}

const siteNames = ['beijing', 'shanghai', 'lab-1', 'edge-2'];

/**
 * Starts `count` sites of one kind, which all join the first one. `more`: further options of each daemon. With `fast`,
 * the clock of labs and their daemons skips through waits (test/support/clock).
 */
export async function startSites(
  kind: RegistryKind,
  count: number,
  more: (index: number) => Partial<DaemonOptions> = () => ({}),
  time: 'real' | 'fast' = 'real',
): Promise<Sites> {
  const clock = time === 'fast' && kind === 'lab' ? await startSharedClock() : realTime;
  const closers: (() => unknown)[] = [() => clock.close()];
  const close = async (): Promise<void> => {
    for (const closer of closers.splice(0).reverse()) await closer();
  };
  const startSite = async (site: string, index: number, first?: Promise<Site>): Promise<Site> => {
    const registry = await startRegistry(kind, { clock });
    closers.push(() => registry.close());
    const applications = startApplications(registry.url, undefined, clock);
    closers.push(() => applications.stop());
    const dataDir = await mkdtemp(join(tmpdir(), `syncer-${site}-`));
    closers.push(() => rm(dataDir, { recursive: true, force: true, maxRetries: 5 }));
    const options: DaemonOptions = {
      cluster: site,
      registries: [registry.url],
      dataDir,
      clock,
      ...(first === undefined ? {} : { join: [(await first).daemon.gossip] }),
      ...more(index),
    };
    let daemon = await startDaemon(options);
    // Leaving the pool takes seconds, and nobody is left to care.
    closers.push(() => daemon.stop('SIGKILL'));
    return {
      cluster: site,
      registry,
      applications,
      dataDir: options.dataDir ?? dataDir,
      get daemon() {
        return daemon;
      },
      async startAgain(changed = {}) {
        daemon = await startDaemon({
          ...options,
          gossipPort: portOf(daemon.gossip),
          rpcPort: portOf(daemon.rpc),
          ...changed,
        });
      },
    };
  };
  const starting: Promise<Site>[] = [];
  for (const [index, site] of siteNames.slice(0, count).entries()) {
    starting.push(startSite(site, index, starting[0]));
  }
  const all = await Promise.all(starting).catch(async (error: unknown) => {
    await Promise.allSettled(starting);
    await close();
    throw error;
  });
  return {
    all,
    clock,
    inSync: (limitMs) => waitInSync(all, clock, limitMs),
    watchNothingGoes: () => watch(all, kind),
    printLogs() {
      for (const { cluster, daemon } of all)
        console.error(
          cluster,
          daemon.log.slice(-40).map(({ msg }) => msg),
        );
    },
    close,
  };
}

async function waitInSync(
  all: readonly Site[],
  clock: TestClock,
  limitMs = 60_000,
): Promise<number> {
  const startMs = clock.monotonicMs();
  await pollFastForwarding(
    async () => {
      const findings = await syncFindings(all);
      if (findings.length > 0) throw new Error(findings.slice(0, 10).join('\n'));
      return true;
    },
    limitMs,
    clock,
  );
  return clock.monotonicMs() - startMs;
}

/** What is wrong now, by the registries' own answers. */
export async function syncFindings(
  all: readonly Pick<Site, 'cluster' | 'registry' | 'applications'>[],
): Promise<readonly string[]> {
  const read = await Promise.all(
    all.map(async ({ cluster, registry }) => ({
      cluster,
      content: await readRegistry(registry.url),
    })),
  );
  const native = all.flatMap(({ cluster, applications }, index) =>
    applications.differences(read[index]!.content).map((text) => `${cluster}: native ${text}`),
  );
  const copies = compareSites(read).map(({ kind, site, detail }) => `${site}: ${kind}: ${detail}`);
  return [...native, ...copies];
}

async function watch(
  all: readonly Site[],
  kind: RegistryKind,
): ReturnType<Sites['watchNothingGoes']> {
  const sites = all.map(({ cluster, registry }) => ({ cluster, url: registry.url }));
  const watched = await (kind === 'lab' ? watchByHistory : watchByReading)(sites);
  return {
    release: (site, ids) => watched.release(site, ids),
    async end() {
      const violations = await watched.stop();
      if (violations.length > 0) {
        const lines = violations.map(
          ({ site, atMs, detail }) => `${new Date(atMs).toISOString()} ${site} ${detail}`,
        );
        throw new Error(`vanished while nothing should:\n${lines.join('\n')}`);
      }
    },
  };
}

/** Number of copies in each registry, by the registries' own answers. */
export async function countCopies(all: readonly Site[]): Promise<readonly number[]> {
  return Promise.all(all.map(({ registry }) => copiesIn(registry.url)));
}

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}
