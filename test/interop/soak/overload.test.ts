// Runs four kinds in one pool with more churn than two cores can take easily, kills a syncer and freezes a Nacos server.
// Outside these outages, no copy may be dead or missing for more than 5 s.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { seededRandom } from '../../../daemon/support/random.ts';
import {
  createConsumersLog,
  tableOf,
  unexplainedSeconds,
} from '../../support/checker/consumers-log.ts';
import { consulMissing, eurekaMissing, nacosMissing } from '../servers/servers.ts';
import { beginChurn } from './churn.ts';
import { accessLogIn, syncerCallsIn } from './nacos-calls.ts';
import { addressesIn, lineOf, observe } from './observer.ts';
import { openConsul, openEurekaPair } from './open-sites.ts';
import { startPool } from './pool.ts';
import { nacosPair, serviceCenterServer } from './sites.ts';

const seed = Number(process.env.SOAK_SEED ?? Date.now() % 1_000_000);
/** Below 1, it shortens all phases, to investigate a failure. */
const scale = Number(process.env.SOAK_SCALE ?? 1);
const limitMs = 5_000;
/** A removal that a syncer has missed waits for the lease of 20 s and 2 s more. Then it has the usual time. */
const recoveryMs = 22_000 + limitMs;
/** As often as the clients of Nacos renew. */
const renewMs = 5_000;
const phasesMs = { calm: 25_000, storm: 30_000, outage: 20_000, end: 15_000 };

const missing = [consulMissing, nacosMissing, eurekaMissing].filter(
  (reason) => reason !== undefined,
);
const title = `no copy is dead or missing for more than 5 s under heavy churn${missing.length === 0 ? '' : ` (skipped: ${missing.join('; ')})`}`;

const print = (lines: readonly string[]): boolean => process.stdout.write(`${lines.join('\n')}\n`);

it.skipIf(missing.length > 0)(
  title,
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'soak-calls-'));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const pool = await startPool([
      serviceCenterServer,
      () => nacosPair(renewMs, accessLogIn(folder)),
      () => openEurekaPair(renewMs),
      openConsul,
    ]);
    const { sites } = pool;
    const [serviceCenter, nacos] = [sites[0]!, sites[1]!];
    const generator = seededRandom(seed);
    const log = createConsumersLog({
      nowMs: () => performance.now(),
      allowanceMs: limitMs,
      recoveryMs,
    });
    print([`seed ${seed}`]);

    const churns = await Promise.all(
      sites.map((site, index) => beginChurn({ ...site, index }, log, () => generator.next())),
    );
    // The first import is not judged. A Nacos that has just started may even refuse the login of its syncer.
    for (const [index, { kind, servers }] of sites.entries()) {
      const copies = churns.toSpliced(index, 1).flatMap(({ running }) => running);
      for (const { read } of servers) {
        const absent = async (): Promise<readonly unknown[]> => {
          const listed = addressesIn(await read());
          return copies.filter(({ address }) => !listed.has(address));
        };
        await expect.poll(absent, { message: kind, timeout: 90_000, interval: 1_000 }).toEqual([]);
      }
    }
    const ended = new AbortController();
    const { signal } = ended;
    const phase = (ms: number): Promise<void> => wait(ms * scale, undefined, { signal });
    const outage = async (what: string, site: string, run: () => Promise<void>): Promise<void> => {
      const over = log.trouble({ what, sites: [site] });
      print([`${new Date().toISOString()} ${site}: ${what}`]);
      await run();
      over();
      await phase(recoveryMs);
    };
    const expectReadable = (): void => {
      const silent = sites.flatMap(({ kind, servers }) =>
        log.silent(kind, servers.length, 2 * limitMs),
      );
      expect.soft(silent, 'could not be read').toEqual([]);
    };

    const story = async (): Promise<void> => {
      const before = (await syncerCallsIn(folder)).length;
      await phase(phasesMs.calm);
      churns[0]!.isStorm = true;
      await phase(phasesMs.storm);
      churns[0]!.isStorm = false;
      await phase(phasesMs.calm);
      const calls = (await syncerCallsIn(folder)).slice(before);
      const changes = churns.reduce((sum, churn) => sum + churn.changes, 0);
      print(callsTable(calls, changes));
      expect.soft(calls, 'calls in the access log').toContain('claims');
      expectReadable();

      await outage('its syncer was killed', serviceCenter.kind, async () => {
        await pool.daemons.get(serviceCenter)!.stop('SIGKILL');
        await phase(phasesMs.outage);
        await pool.startSyncer(serviceCenter);
      });
      await outage('the server in use was frozen', nacos.kind, () =>
        nacos.servers[0]!.freeze(phasesMs.outage * scale),
      );
      await phase(phasesMs.end);
      expectReadable();
    };
    const looking = observe(sites, log, pool.logs, signal);
    const living = churns.map((churn) => churn.run(signal));
    try {
      // Applications stop after the last phase, or earlier with an error.
      await Promise.race([story(), ...living]).finally(() => ended.abort());
      await Promise.all([...living, looking]);
    } finally {
      print([...tableOf(log), ...agesTable(log.worstAgesMs)]);
    }
    await pool.keepResults(log.episodes);
    expect(log.episodes.filter((one) => unexplainedSeconds(one) > 0).map(lineOf)).toEqual([]);
  },
  20 * 60_000,
);

function callsTable(calls: readonly string[], changes: number): readonly string[] {
  const row = (purpose: string, count: number): string =>
    `| ${purpose} | ${count} | ${(count / changes).toFixed(2)} |`;
  const byPurpose = Map.groupBy(calls, (purpose) => purpose);
  return [
    `Before the outages, ${changes} instances started or ended at all sites.`,
    '| calls of the syncer at Nacos | number | per change |',
    '| --- | --- | --- |',
    ...[...byPurpose].map(([purpose, { length }]) => row(purpose, length)).sort(),
    row('all', calls.length),
  ];
}

function agesTable(worstAgesMs: ReadonlyMap<string, number>): readonly string[] {
  return [
    '| registry | kind | origin | worst age outside the outages, s |',
    '| --- | --- | --- | --- |',
    ...[...worstAgesMs].map(([row, ms]) => `| ${row} | ${(ms / 1_000).toFixed(1)} |`).sort(),
  ];
}
