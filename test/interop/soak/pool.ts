// Runs the registries and syncers of a soak until the end of the run, and keeps their logs.

import { appendFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Episode } from '../../support/checker/consumers-log.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import type { SoakSite } from './sites.ts';

export interface Run {
  /** Ends what was started. */
  readonly stack: AsyncDisposableStack;
  /** The folder for logs. A failure may not happen again, so they are always written. */
  readonly logs: string;
}

export interface Pool {
  readonly daemons: ReadonlyMap<SoakSite, TestDaemon>;
  /** Kills the syncer of a site, and starts it again after `meanwhile`. */
  kill(site: SoakSite, meanwhile: () => Promise<void>): Promise<void>;
  /** Starts the syncer of a site again, with its data and its gossip address. */
  readonly startSyncer: (site: SoakSite) => Promise<void>;
  /** Appends the new lines in the log of a syncer to the file of its site. */
  readonly keepLog: (site: SoakSite) => Promise<void>;
  /** Writes the episodes, and the decisions of all syncers. */
  keepResults(episodes: readonly Episode[]): Promise<void>;
}

interface Programs extends Pick<DaemonOptions, 'program' | 'wrap' | 'env'> {
  /** Returns the version with which a site begins, if that is another one. */
  readonly firstProgram?: (site: SoakSite) => string;
}

export async function startSites(
  { stack, logs }: Run,
  starts: readonly (() => Promise<SoakSite>)[],
): Promise<readonly SoakSite[]> {
  await mkdir(logs, { recursive: true });
  const started = await Promise.allSettled(starts.map((start) => start()));
  const sites = started.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  for (const site of sites) stack.defer(() => site.close());
  for (const one of started) if (one.status === 'rejected') throw one.reason;
  return sites;
}

export async function startPool(
  { stack, logs }: Run,
  sites: readonly SoakSite[],
  { program: current = syncerProgram, firstProgram, ...how }: Programs = {},
): Promise<Pool> {
  const daemons = new Map<SoakSite, TestDaemon>();
  const dataDirs = new Map<SoakSite, string>();
  const keptLines = new WeakMap<TestDaemon, number>();
  const keepLog = async (site: SoakSite): Promise<void> => {
    const daemon = daemons.get(site);
    if (daemon === undefined) return;
    const lines = daemon.log.slice(keptLines.get(daemon));
    keptLines.set(daemon, daemon.log.length);
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    await appendFile(join(logs, `${site.kind}.log`), text);
  };
  const startSyncer = async (site: SoakSite, program = current): Promise<void> => {
    const others = [...daemons].filter(([other]) => other !== site).map(([, { gossip }]) => gossip);
    const own = daemons.get(site)?.gossip.split(':')[1];
    await keepLog(site);
    const daemon = await startDaemon({
      ...how,
      cluster: site.kind,
      registries: site.addresses,
      dataDir: dataDirs.get(site)!,
      env: { ...how.env, ...site.env },
      flags: site.flags,
      join: others,
      program,
      ...(own === undefined ? {} : { gossipPort: Number(own) }),
    });
    daemons.set(site, daemon);
  };
  for (const site of sites) {
    const dataDir = await mkdtemp(join(tmpdir(), `soak-${site.kind}-`));
    stack.defer(() => rm(dataDir, { recursive: true, force: true }));
    dataDirs.set(site, dataDir);
    await startSyncer(site, firstProgram?.(site));
    stack.defer(async () => {
      await daemons.get(site)?.stop();
      await keepLog(site);
    });
  }
  // The first syncer was given no address, so beside a registry with a login it admits nobody by itself.
  await askSyncer(dataDirs.get(sites[0]!)!, ['accept', '127.0.0.1']);

  return {
    daemons,
    async kill(site, meanwhile) {
      await daemons.get(site)?.stop('SIGKILL');
      await meanwhile();
      await startSyncer(site);
    },
    startSyncer,
    keepLog,
    async keepResults(episodes) {
      await writeFile(join(logs, 'episodes.json'), JSON.stringify(episodes, undefined, 1));
      for (const { cluster, dataDir } of daemons.values()) {
        for (const command of ['activity', 'instances', 'diff']) {
          const { out } = await askSyncer(dataDir, [command, '--limit', '1000', '--json']);
          await writeFile(join(logs, `${cluster}-${command}.json`), out);
        }
      }
    },
  };
}
