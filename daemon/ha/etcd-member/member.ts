// The etcd member of a replica: a process with its data under the data directory. It is restarted
// when it ends, and always ends with the daemon.

import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { bracketed } from '../../support/address.ts';
import { backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { EtcdAccess } from '../../support/etcd/client.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { clientUrlFile, clientUrlOf } from './client-url.ts';
import { clientTls, ownServerName } from './certificates.ts';
import { isTlsUrl, withScheme } from './peers.ts';
import { spawnEtcd, type EtcdProcess } from './process.ts';
import type { BootstrapPlan } from './bootstrap-paxos.ts';

export interface EtcdMemberSettings {
  /** The path of etcd, which may change between starts. */
  readonly program: () => string;
  /** `etcd` below the data directory: member data, log, process id. */
  readonly directory: string;
  readonly name: string;
  /** The address at which the other members reach it. */
  readonly peerUrl: string;
  /** Called before each start: writes the certificates, and returns their flags. Missing in an open pool. */
  readonly tlsFlags?: (() => readonly string[]) | undefined;
  /** The address on which it listens for the other members. */
  readonly listenHost: string;
  /** The cluster to start with, called before each start. etcd uses it only if it has no data. */
  readonly initialCluster: () => Promise<{
    readonly initialCluster: BootstrapPlan;
    /** `new` bootstraps the cluster, `existing` joins one that has added this member. */
    readonly initialState: 'new' | 'existing';
    /** Whether it listens for the other members with TLS. */
    readonly tls?: boolean;
  }>;
  /** Called if it cannot start with its initial cluster (`Bootstrap.lost`). */
  readonly lost: (how: 'removed' | 'never-started') => void;
  /** Called if it will not start, because `initialCluster` has rejected. */
  readonly failed: (error: unknown) => void;
  readonly token: string;
}

export interface EtcdMember {
  /** The address at which this daemon reaches it. */
  readonly clientUrl: string;
  /** Why it does not run. `undefined` if it runs. */
  readonly error: string | undefined;
  /** Whether it was last started with TLS on its peer port. */
  readonly isEncrypted: boolean;
  /** Ends it at once, and starts it with its present configuration. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** A larger log file is emptied at the next start. */
const maxLogBytes = 16 * 1024 * 1024;

/** What etcd logs when the member itself was removed, and not another one. */
const removedPattern = /has been permanently removed from the cluster|ID removed/i;

/** Returns the access to the member that runs in `directory`. Throws if none has ever run there. */
export function memberAccess(directory: string): EtcdAccess {
  const url = clientUrlOf(directory);
  if (!isTlsUrl(url)) return { endpoints: [url] };
  return { endpoints: [url], tls: clientTls(directory), serverName: ownServerName };
}

/** Starts the member and keeps it running. Rejects if `initialCluster` does. */
export async function startEtcdMember(
  settings: EtcdMemberSettings,
  context: { readonly clock: Clock; readonly random: Random; readonly logger: Logger },
): Promise<EtcdMember> {
  const { clock, logger } = context;
  // Even on loopback, it must be closed to the other users of this machine.
  const scheme = settings.tlsFlags === undefined ? 'http' : 'https';
  const logFile = path.join(settings.directory, 'etcd.log');
  const restartDelay = backoff({ initialMs: 200, maxMs: 10_000, factor: 2 }, context.random);
  let running: EtcdProcess | undefined;
  let stopped = false;
  /** The process that `restart` ends. */
  let replaced: EtcdProcess | undefined;
  let lastError: string | undefined;
  let timer: Timer | undefined;
  let startedMs = 0;
  /** Where the log of this run begins. */
  let logStart = 0;

  let cluster = await settings.initialCluster();
  // Only now: during the wait for a second replica, another program could take the port.
  const clientUrl = `${scheme}://127.0.0.1:${await freePort()}`;

  const start = (): void => {
    if (stopped) return;
    startedMs = clock.monotonicMs();
    logStart = boundLog(logFile);
    const run = spawnEtcd(
      settings.program(),
      [...buildArguments(settings, cluster, clientUrl), ...(settings.tlsFlags?.() ?? [])],
      { log: logFile, pid: path.join(settings.directory, 'etcd.pid') },
    );
    running = run;
    void run.ended.then((how) => (run === replaced ? undefined : ended(how)));
    lastError = undefined;
  };

  const ended = (how: string): void => {
    running = undefined;
    if (stopped) return;
    if (clock.monotonicMs() - startedMs > 30_000) restartDelay.reset();
    const output = readLog(logFile, logStart);
    lastError = `${how}: ${lastLoggedError(output) ?? `see ${logFile}`}`;
    logger.warn({ log: logFile }, `etcd does not run: ${lastError}`);
    const hasData = existsSync(path.join(settings.directory, 'member', 'member', 'wal'));
    if (hasData && removedPattern.test(output)) settings.lost('removed');
    else if (!hasData && cluster.initialState === 'existing') settings.lost('never-started');
    timer = clock.after(restartDelay.nextMs(), () => void restart());
  };

  /** Starts it again. If it still runs, it is ended only at the last moment: `initialCluster` may take seconds. */
  const restart = async (): Promise<void> => {
    replaced = running;
    try {
      const next = await settings.initialCluster();
      await running?.stop('KILL');
      running = undefined;
      cluster = next;
    } catch (error) {
      if (!stopped) settings.failed(error);
      return;
    }
    try {
      start();
    } catch (error) {
      // A full disk must neither end the daemon, nor let etcd start with outdated roots.
      lastError = String(error);
      logger.warn({}, `etcd does not run: ${lastError}`);
      timer = clock.after(restartDelay.nextMs(), () => void restart());
    }
  };

  writeFileSync(path.join(settings.directory, clientUrlFile), clientUrl, { mode: 0o600 });
  start();
  return {
    clientUrl,
    get error() {
      return lastError;
    },
    get isEncrypted() {
      return cluster.tls === true;
    },
    async restart() {
      // Otherwise it is about to start anyway.
      if (running !== undefined) await restart();
    },
    async stop() {
      stopped = true;
      timer?.cancel();
      await running?.stop();
    },
  };
}

function buildArguments(
  settings: EtcdMemberSettings,
  {
    initialCluster,
    initialState,
    tls = false,
  }: Awaited<ReturnType<EtcdMemberSettings['initialCluster']>>,
  clientUrl: string,
): readonly string[] {
  const { name, directory, peerUrl, listenHost, token } = settings;
  const port = new URL(peerUrl).port;
  const isListedTls = initialCluster.some((one) => one.name === name && isTlsUrl(one.peerUrl));
  const host = bracketed(listenHost);
  return [
    ...['--name', name, '--data-dir', path.join(directory, 'member')],
    ...['--listen-peer-urls', withScheme(`http://${host}:${port}`, tls)],
    ...['--initial-advertise-peer-urls', withScheme(peerUrl, isListedTls)],
    ...['--listen-client-urls', clientUrl, '--advertise-client-urls', clientUrl],
    ...['--initial-cluster', initialCluster.map((one) => `${one.name}=${one.peerUrl}`).join(',')],
    ...['--initial-cluster-state', initialState, '--initial-cluster-token', token],
    // A returning member asks first, and does not take the lead from another one. This is not the
    // default in 3.4.
    '--pre-vote',
    // One hour of history. A replica that was away for longer reads the whole mapping.
    ...['--auto-compaction-mode', 'periodic', '--auto-compaction-retention', '1h'],
    ...['--logger', 'zap', '--log-outputs', 'stderr'],
  ];
}

/** Empties a log that is too large, and returns its size. */
function boundLog(file: string): number {
  try {
    if (statSync(file).size > maxLogBytes) truncateSync(file);
    return statSync(file).size;
  } catch {
    // There is no log yet.
    return 0;
  }
}

/** Returns the log of the last run, at most its last 256 KiB. The reason may be in its first lines. */
function readLog(file: string, start: number): string {
  try {
    return readFileSync(file).subarray(start).toString('utf8').slice(-262_144);
  } catch {
    return '';
  }
}

/** Returns the newest error in a log of etcd. */
function lastLoggedError(log: string): string | undefined {
  for (const line of log.trimEnd().split('\n').reverse()) {
    try {
      const { level, msg, error } = JSON.parse(line) as Record<string, string | undefined>;
      const isError = level === 'fatal' || level === 'panic' || level === 'error';
      if (isError || msg === 'server error') {
        return `${msg ?? ''}${error === undefined ? '' : `: ${error}`}`;
      }
    } catch {
      // Half a line, or a stack trace.
    }
  }
  return undefined;
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' ? (address?.port ?? 0) : 0));
    });
  });
}
