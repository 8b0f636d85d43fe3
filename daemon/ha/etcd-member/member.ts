// The etcd member of a replica: a process with its data under the data directory. It is restarted
// when it ends, and always ends with the daemon.

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { SyncerError } from '../../../proto/errors.ts';
import { bracketed } from '../../support/address.ts';
import { backoff } from '../../support/backoff.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import type { EtcdAccess } from '../../support/etcd/client.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { clientUrlFile, clientUrlOf } from './client-url.ts';
import { clientTls, ownServerName } from './certificates.ts';
import { isTlsUrl, withScheme } from './peers.ts';
import { spawnEtcd, type EtcdProcess } from './process.ts';
import type { Bootstrap } from './bootstrap.ts';
import { exitReasonOf, type ExitReason } from './exit-reason.ts';
import { EtcdLog, tryTo } from './log.ts';
import { hasData, memberFolder } from './member-data.ts';

export interface EtcdMemberSettings {
  /** The path of etcd, which may change between starts. */
  readonly program: () => string;
  /** `etcd` below the data directory: member data, log, process id. */
  readonly directory: string;
  readonly name: string;
  /** The address at which the other members reach it. */
  readonly peerUrl: string;
  /** Called before each start: writes the certificates, and returns their flags. Missing in tests without TLS. */
  readonly tlsFlags?: (() => readonly string[]) | undefined;
  /** The address on which it listens for the other members. */
  readonly listenHost: string;
  readonly bootstrap: Pick<Bootstrap, 'initialCluster' | 'noteRunning'>;
  /** Called if it will not start, because `initialCluster` has refused it. */
  readonly failed: (error: unknown) => void;
  readonly token: string;
}

export interface EtcdMember {
  /** The address at which this daemon reaches it. */
  readonly clientUrl: string;
  /** Why it does not run. `undefined` if it runs. */
  readonly error: string | undefined;
  /** etcd's error, if it does not run because its data is damaged. */
  readonly damage: string | undefined;
  /** Whether it was last started with TLS on its peer port. */
  readonly isEncrypted: boolean;
  /** Ends it at once, and starts it with its present configuration. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** How often the size of the log and the presence of data are checked. */
const checkEveryMs = 1_000;
/** An etcd that has run for this long has read its data. */
const startMs = 10_000;

/** Returns the access to the member that runs in `directory`. Throws if none has ever run there. */
export function memberAccess(directory: string): EtcdAccess {
  const url = clientUrlOf(directory);
  if (!isTlsUrl(url)) return { endpoints: [url] };
  return { endpoints: [url], tls: clientTls(directory), serverName: ownServerName };
}

/** Starts the member and keeps it running. Rejects if `initialCluster` does, or if `signal` aborts before the first start. */
export async function startEtcdMember(
  settings: EtcdMemberSettings,
  context: {
    readonly clock: Clock;
    readonly random: Random;
    readonly logger: Logger;
    readonly signal?: AbortSignal;
  },
): Promise<EtcdMember> {
  const { clock, logger } = context;
  // Even on loopback, it must be closed to the other users of this machine.
  const scheme = settings.tlsFlags === undefined ? 'http' : 'https';
  const { bootstrap } = settings;
  const log = new EtcdLog(path.join(settings.directory, 'etcd.log'));
  const urlFile = path.join(settings.directory, clientUrlFile);
  const restartDelay = backoff({ initialMs: 200, maxMs: 10_000, factor: 2 }, context.random);
  let running: EtcdProcess | undefined;
  let stopped = false;
  /** The process that `restart` ends. */
  let replaced: EtcdProcess | undefined;
  let lastError: string | undefined;
  let timer: Timer | undefined;
  let startedMs = 0;
  /** Kept during the next attempt, which may end in the same way. */
  let lastExit: ExitReason | undefined;

  let cluster = await bootstrap.initialCluster();
  // Only now: during the wait for a second replica, another program could take the port.
  const clientUrl = `${scheme}://127.0.0.1:${await freePort()}`;
  // Nobody would stop this process, and it would keep the peer port from the daemon's next run.
  context.signal?.throwIfAborted();

  const start = (): void => {
    if (stopped) return;
    startedMs = clock.monotonicMs();
    if (!existsSync(urlFile)) writeFileSync(urlFile, clientUrl, { mode: 0o600 });
    log.beginRun();
    const run = spawnEtcd(
      settings.program(),
      [...buildArguments(settings, cluster, clientUrl), ...(settings.tlsFlags?.() ?? [])],
      { log: log.file, pid: path.join(settings.directory, 'etcd.pid') },
    );
    running = run;
    void run.ended.then((how) => (run === replaced ? undefined : ended(how)));
    lastError = undefined;
  };

  const ended = (how: string): void => {
    running = undefined;
    if (stopped) return;
    if (clock.monotonicMs() - startedMs > 30_000) restartDelay.reset();
    lastExit = exitReasonOf(log.readRun());
    retry(`${how}: ${lastExit.detail ?? `see ${log.file}`}`);
  };

  const retry = (error: string): void => {
    lastError = error;
    logger.warn({ log: log.file }, `etcd does not run: ${error}`);
    timer = clock.after(restartDelay.nextMs(), () => void restart());
  };

  /** Starts it again. If it still runs, it is ended only at the last moment: `initialCluster` may take seconds. */
  const restart = async (): Promise<void> => {
    replaced = running;
    try {
      const next = await bootstrap.initialCluster(running === undefined ? lastExit : undefined);
      await running?.stop('KILL');
      running = undefined;
      cluster = next;
      if (!hasData(memberFolder(settings.directory))) lastExit = undefined;
      start();
    } catch (error) {
      if (stopped) return;
      if (error instanceof SyncerError) settings.failed(error);
      // A full disk must neither end the daemon, nor let etcd start with outdated roots.
      else retry(String(error));
    }
  };

  rmSync(urlFile, { force: true });
  start();
  const checks = every(clock, checkEveryMs, () => {
    log.rotate();
    if (running === undefined) return;
    tryTo(() => bootstrap.noteRunning());
    if (clock.monotonicMs() - startedMs > startMs) lastExit = undefined;
  });
  return {
    clientUrl,
    get error() {
      return lastError;
    },
    get damage() {
      return lastExit?.type === 'damaged' ? lastExit.detail : undefined;
    },
    get isEncrypted() {
      return cluster.tls;
    },
    async restart() {
      // Otherwise it is about to start anyway.
      if (running !== undefined) await restart();
    },
    async stop() {
      stopped = true;
      timer?.cancel();
      checks.cancel();
      await running?.stop();
    },
  };
}

function buildArguments(
  settings: EtcdMemberSettings,
  { initialCluster, initialState, tls }: Awaited<ReturnType<Bootstrap['initialCluster']>>,
  clientUrl: string,
): readonly string[] {
  const { name, directory, peerUrl, listenHost, token } = settings;
  const port = new URL(peerUrl).port;
  const isListedTls = initialCluster.some((one) => one.name === name && isTlsUrl(one.peerUrl));
  const host = bracketed(listenHost);
  return [
    ...['--name', name, '--data-dir', memberFolder(directory)],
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
