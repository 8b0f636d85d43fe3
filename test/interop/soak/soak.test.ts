// Runs sites of all kinds in one pool for a long time, while applications start and stop, and servers and syncers are
// killed, frozen and upgraded. Counts every second in which consumers could not find a running instance, or found a
// dead one. Each must be explained by a fault.

import { availableParallelism } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { seededRandom } from '../../../daemon/support/random.ts';
import {
  createConsumersLog,
  tableOf,
  unexplainedSeconds,
  type Episode,
} from '../../support/checker/consumers-log.ts';
import { javaMissing } from '../../support/java-process.ts';
import { releasedMissing, releasedProgram } from '../../support/released-program.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import {
  consulMissing,
  kubernetesMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { kubernetesServer } from './kubernetes.ts';
import { beginLife } from './life.ts';
import { lineOf, observe } from './observer.ts';
import { startPool, startSites } from './pool.ts';
import {
  consulCluster,
  eurekaPair,
  nacosPair,
  serviceCenterPair,
  zookeeperServer,
  type SoakSite,
} from './sites.ts';
import { beginTestRun } from './test-run.ts';

const minutes = Number(process.env.SOAK_MINUTES ?? 10);
const seed = Number(process.env.SOAK_SEED ?? Date.now() % 1_000_000);
/** A factor for all times, because a dozen servers and six syncers are slow on few processors. */
const patience = Number(process.env.SOAK_PATIENCE ?? (availableParallelism() < 4 ? 2 : 1));
/** Only some kinds, and only some faults (a pattern, or `none`), to investigate a failure. */
const only = process.env.SOAK_KINDS?.split(',');
const wanted = process.env.SOAK_FAULTS;
const pauseMs = Number(process.env.SOAK_PAUSE_SECONDS ?? 25 * patience) * 1_000;
const missing = [
  consulMissing,
  nacosMissing,
  kubernetesMissing,
  javaMissing,
  zookeeperMissing,
  releasedMissing(),
].filter((reason) => reason !== undefined);
const title = `consumers find all running instances, for ${minutes} min${missing.length === 0 ? '' : ` (skipped: ${missing.join('; ')})`}`;

const starts = {
  servicecenter: serviceCenterPair,
  nacos: nacosPair,
  eureka: eurekaPair,
  consul: consulCluster,
  zookeeper: zookeeperServer,
  kubernetes: kubernetesServer,
};

/** These sites begin with the last release and are upgraded. */
const upgraded = ['servicecenter', 'eureka', 'consul'];
/** Shorter than the lease of an application, so that a freeze is no reason to lose one. */
const frozenMs = 8_000;
/** By then, every registry has dropped a crashed instance. Otherwise, the run has not tested crashes there. */
const droppedAfterMs = 300_000;
/** Between two faults, every server answers within this time. */
const answersWithinMs = 60_000;

interface PossibleFault {
  readonly what: string;
  readonly site: string;
  /** Resolves when the fault is over. */
  readonly run: () => Promise<void>;
  /** Registries that may lose instances meanwhile. */
  readonly forgets: readonly string[];
}

it.skipIf(missing.length > 0)(
  title,
  async () => {
    const generator = seededRandom(seed);
    const random = (): number => generator.next();
    const log = createConsumersLog({
      nowMs: () => performance.now(),
      allowanceMs: 3_000 * patience,
      // An instance that leaves while its syncer is cut off waits for its lease (life.ts).
      recoveryMs: 25_000 * patience,
    });

    const run = await beginTestRun();
    const sites = await startSites(
      run,
      Object.entries(starts)
        .filter(([kind]) => only?.includes(kind) ?? true)
        .map(([, start]) => start),
    );
    const pool = await startPool(run, sites, {
      firstProgram: ({ kind }) => (upgraded.includes(kind) ? releasedProgram() : syncerProgram),
    });
    const { daemons, startSyncer, keepLog } = pool;

    // Refuses a mistyped pattern now, and not minutes later.
    if (wanted !== 'none') anyFault();

    const ended = new AbortController();
    const first = log.fault({ what: 'the start', sites: sites.map(({ kind }) => kind) });
    const lives = await Promise.all(
      sites.map((site, index) => beginLife({ ...site, index }, log, random)),
    );
    const looking = observe(sites, log, run.logs, ended.signal);
    await wait(10_000 * patience);
    for (const site of sites.filter(({ kind }) => upgraded.includes(kind))) {
      await daemons.get(site)!.stop();
      await startSyncer(site);
    }
    first();

    const told = new Set<Episode>();
    /** Prints new ones at once, because nobody should wait two hours for a failure. */
    const tellUnexplained = (): void => {
      for (const one of log.episodes) {
        if (told.has(one) || unexplainedSeconds(one) <= 0) continue;
        told.add(one);
        process.stdout.write(`WITHOUT A CAUSE: ${lineOf(one)}\n`);
      }
    };
    process.stdout.write(`seed ${seed}\n`);

    const endMs = performance.now() + minutes * 60_000;
    const living = lives.map((life) => life.run(ended.signal));
    const upgrades = sites.flatMap(upgradesOf);
    /** Spread evenly, so that a cluster runs with old, mixed and new versions. */
    const upgradeEveryMs = (minutes * 60_000) / (upgrades.length + 1);
    const injecting = (async () => {
      while (performance.now() < endMs) {
        await wait(Math.min(pauseMs, endMs - performance.now()));
        tellUnexplained();
        const silent = sites.flatMap(({ kind, servers }) =>
          log.silent(kind, servers.length, answersWithinMs),
        );
        expect.soft(silent, 'could not be read').toEqual([]);
        await Promise.all(sites.map(keepLog));
        if (performance.now() >= endMs || wanted === 'none') continue;
        const upgradeIsDue = endMs - performance.now() < upgrades.length * upgradeEveryMs;
        await cause(upgradeIsDue ? upgrades.shift()! : anyFault());
      }
    })();
    // Applications stop after the faults, or earlier with an error.
    await Promise.race([injecting, ...living]).finally(() => ended.abort());
    await Promise.all([...living, looking]);
    process.stdout.write(`${tableOf(log).join('\n')}\n`);

    await pool.keepResults(log.episodes);

    function anyFault(): PossibleFault {
      const all = sites.flatMap(possibleFaults);
      const possible = all.filter(({ what }) => new RegExp(wanted ?? '').test(what));
      if (possible.length === 0) {
        const names = all.map(({ what }) => what).join('\n');
        throw new Error(`SOAK_FAULTS: '${wanted ?? ''}' matches none of these:\n${names}`);
      }
      return possible[Math.floor(random() * possible.length)]!;
    }

    async function cause({ what, site, run, forgets }: PossibleFault): Promise<void> {
      const over = log.fault({ what, sites: [site], forgets });
      process.stdout.write(`${new Date().toISOString()} ${what}\n`);
      await run();
      over();
    }

    function possibleFaults(site: SoakSite): readonly PossibleFault[] {
      const daemon = daemons.get(site)!;
      const { kind } = site;
      const faults: Readonly<Record<string, () => Promise<void>>> = {
        'its syncer was killed': () => pool.kill(site, () => wait(2_000)),
        'its syncer was restarted': async () => {
          await daemon.stop();
          await startSyncer(site);
        },
        'its syncer was frozen': async () => {
          daemon.signal('SIGSTOP');
          await wait(frozenMs);
          daemon.signal('SIGCONT');
        },
      };
      const ofSyncer = Object.entries(faults).map(([what, run]) => {
        return { what: `${kind}: ${what}`, site: kind, run, forgets: [] };
      });
      const ofServers = site.servers.flatMap(({ restart, freeze }, at) => {
        const server = `${kind}: server ${at} of its registry`;
        return [
          { what: `${server} was restarted`, site: kind, run: restart, forgets: [kind] },
          { what: `${server} was frozen`, site: kind, run: () => freeze(frozenMs), forgets: [] },
        ];
      });
      return [...ofSyncer, ...ofServers];
    }

    expect(log.episodes.filter((one) => unexplainedSeconds(one) > 0).map(lineOf)).toEqual([]);
    expect(log.lingering(droppedAfterMs), 'crashed, but still listed at home').toEqual([]);
  },
  (minutes + 15) * 60_000,
);

function upgradesOf({ kind, servers }: SoakSite): PossibleFault[] {
  return servers.flatMap(({ upgrade }, at) => {
    const what = `${kind}: server ${at} of its registry was upgraded`;
    return upgrade === undefined ? [] : [{ what, site: kind, run: upgrade, forgets: [kind] }];
  });
}
