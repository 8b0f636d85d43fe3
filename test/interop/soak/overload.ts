// Runs four kinds in one pool with more churn than two cores can take easily, kills a syncer and freezes a Nacos server.
// Outside these outages, no copy may be dead or missing for more than 5 s.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { seededRandom } from '../../../daemon/support/random.ts';
import {
  createConsumersLog,
  tableOf,
  unexplainedSeconds,
  type ConsumersLog,
} from '../../support/checker/consumers-log.ts';
import { poll } from '../../support/poll.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { consulMissing, eurekaMissing, nacosMissing } from '../servers/servers.ts';
import { beginChurn } from './churn.ts';
import { accessLogIn, syncerCallsIn } from './nacos-calls.ts';
import { addressesIn, lineOf, observe } from './observer.ts';
import { openConsul, openEurekaPair } from './open-sites.ts';
import { startPool, startSites, type Pool, type Run } from './pool.ts';
import { nacosPair, serviceCenterServer, type SoakSite } from './sites.ts';

const seed = Number(process.env.SOAK_SEED ?? Date.now() % 1_000_000);
/** Below 1, it shortens all phases, to investigate a failure. */
export const scale = Number(process.env.SOAK_SCALE ?? 1);
export const limitMs = 5_000;
/** A removal that a syncer has missed waits for the lease of 20 s and 2 s more. Then it has the usual time. */
const recoveryMs = 22_000 + limitMs;
/** As often as the clients of Nacos renew. */
const renewMs = 5_000;
/** Nobody reads the servers' logs and metrics of each call. */
const quietNacos = `--logging.config=${join(import.meta.dirname, 'nacos-logback.xml')}`;
/**
 * A Nacos that starts before its peer loads the peer's instances 30 s later by default, which is during the churn.
 * That brings back all that was removed in the last second.
 */
const earlyLoad = '--nacos.core.protocol.distro.data.load.retryDelayMs=1000';
const noCallMetrics = '--management.observations.enable.all=false';
const phasesMs = { calm: 25_000, storm: 30_000, outage: 20_000, end: 15_000 };

export const overloadMissing = consulMissing ?? nacosMissing ?? eurekaMissing;

/** What copies between the sites: a pool of syncers, or a bare program. */
export type Mirror = Pick<Pool, 'kill'> & Partial<Pick<Pool, 'daemons' | 'keepResults'>>;

interface OverloadOptions {
  start(sites: readonly SoakSite[]): Promise<Mirror>;
  say(line: string): void;
  readonly signal: AbortSignal;
}

/**
 * Linux shares busy processors between process sessions (autogroup), and each server has its own. Without `setsid`, all
 * syncers, the applications and the observer together would get as much as one server.
 */
export function startSyncers(
  run: Run,
  sites: readonly SoakSite[],
  program = syncerProgram,
): Promise<Mirror> {
  // Ctrl-C does not reach another session.
  const apart = process.platform === 'linux' ? ['setsid', 'setpriv', '--pdeathsig=KILL'] : [];
  return startPool(run, sites, { program, wrap: (command) => [...apart, ...command] });
}

/** The run has passed if there are no `problems`. `report.log` gets them, all that was said, and the worst ages. */
export async function runOverload(
  run: Run,
  options: OverloadOptions,
): Promise<{ readonly log: ConsumersLog; readonly problems: readonly string[] }> {
  const problems: string[] = [];
  const said: string[] = [];
  const print = (lines: readonly string[]): void => {
    said.push(...lines);
    for (const line of lines) options.say(line);
  };
  const announce = (what: string): void => print([`${new Date().toISOString()} ${what}`]);
  const folder = await mkdtemp(join(tmpdir(), 'soak-calls-'));
  run.stack.defer(() => rm(folder, { recursive: true, force: true }));
  const sites = await startSites(run, [
    serviceCenterServer,
    () => nacosPair(renewMs, [...accessLogIn(folder), quietNacos, earlyLoad, noCallMetrics]),
    () => openEurekaPair(renewMs, [noCallMetrics]),
    openConsul,
  ]);
  const mirror = await options.start(sites);
  const [serviceCenter, nacos] = [sites[0]!, sites[1]!];
  const generator = seededRandom(seed);
  const log = createConsumersLog({
    nowMs: () => performance.now(),
    allowanceMs: limitMs,
    recoveryMs,
  });
  announce(`seed ${seed}`);

  const churns = await Promise.all(
    sites.map((site, index) => beginChurn({ ...site, index }, log, () => generator.next())),
  );
  // The first import is not judged. A Nacos that has just started may even refuse the login of its syncer.
  for (const [index, { kind, servers }] of sites.entries()) {
    const copies = churns.toSpliced(index, 1).flatMap(({ running }) => running);
    for (const { read } of servers) {
      const isImported = async (): Promise<true> => {
        if (options.signal.aborted) return true;
        const listed = addressesIn(await read());
        const absent = copies.map(({ address }) => address).filter((one) => !listed.has(one));
        if (absent.length > 0) throw new Error(`${kind} lacks ${absent.join(', ')}`);
        return true;
      };
      await poll(isImported, 90_000, 1_000);
    }
  }
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, options.signal]);
  const phase = (ms: number): Promise<void> => wait(ms * scale, undefined, { signal });
  const outage = async (what: string, site: string, cause: () => Promise<void>): Promise<void> => {
    const over = log.fault({ what, sites: [site] });
    announce(`${site}: ${what}`);
    await cause();
    over();
    announce(`${site}: the outage is over`);
    await phase(recoveryMs);
  };
  const expectReadable = (): void => {
    const silent = sites.flatMap(({ kind, servers }) =>
      log.silent(kind, servers.length, 2 * limitMs),
    );
    problems.push(...silent.map((server) => `${server} could not be read`));
  };

  const story = async (): Promise<void> => {
    announce('the churn begins');
    const before = (await syncerCallsIn(folder)).length;
    await phase(phasesMs.calm);
    churns[0]!.isStorm = true;
    await phase(phasesMs.storm);
    churns[0]!.isStorm = false;
    await phase(phasesMs.calm);
    const calls = (await syncerCallsIn(folder)).slice(before);
    const changes = churns.reduce((sum, churn) => sum + churn.changes, 0);
    if (mirror.daemons !== undefined) {
      print(callsTable(calls, changes));
      if (!calls.includes('claims')) problems.push("the access log lacks the syncer's claims");
    }
    expectReadable();

    await outage('its syncer was killed', serviceCenter.kind, () =>
      mirror.kill(serviceCenter, () => phase(phasesMs.outage)),
    );
    await outage('the server in use was frozen', nacos.kind, () =>
      nacos.servers[0]!.freeze(phasesMs.outage * scale),
    );
    await phase(phasesMs.end);
    expectReadable();
  };
  const looking = observe(sites, log, run.logs, signal);
  const living = churns.map((churn, index) =>
    churn.run(signal).catch((error: unknown) => {
      problems.push(`an application of ${sites[index]!.kind} could not register: ${String(error)}`);
    }),
  );
  try {
    await story().finally(() => ended.abort());
    await Promise.all([...living, looking]);
  } finally {
    print([...tableOf(log), ...agesTable(log)]);
  }
  options.signal.throwIfAborted();
  problems.push(...log.episodes.filter((one) => unexplainedSeconds(one) > 0).map(lineOf));
  const report = [...said, '', ...problems, ...(await timelines(log, run.logs)), ''];
  await writeFile(join(run.logs, 'report.log'), report.join('\n'));
  await mirror.keepResults?.(log.episodes);
  return { log, problems };
}

/** Returns when each server listed the instances with the worst ages, the oldest first. */
async function timelines({ worstAges }: ConsumersLog, logs: string): Promise<readonly string[]> {
  const listed = (await readFile(join(logs, 'listed.log'), 'utf8')).split('\n');
  return [...worstAges]
    .sort(([, a], [, b]) => b.ageMs - a.ageMs)
    .flatMap(([row, { ageMs, reader, address }]) => [
      `\n${row}: ${Math.round(ageMs)} ms at ${reader}`,
      ...listed.filter((line) => line.endsWith(` ${address}`)),
    ]);
}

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

function agesTable({ worstAges }: ConsumersLog): readonly string[] {
  return [
    '| registry | kind | origin | worst age outside the outages, s |',
    '| --- | --- | --- | --- |',
    ...[...worstAges]
      .map(([row, { ageMs }]) => `| ${row} | ${(ageMs / 1_000).toFixed(1)} |`)
      .sort(),
  ];
}
