// Runs a real daemon in its own process, with the flags that a person would use.

import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { cleanEnvironment } from './clean-environment.ts';
import { realTime, type TestClock } from './clock/shared-clock.ts';
import { poll } from './poll.ts';
import { syncerProgram, testProgram } from './syncer-program.ts';

export interface DaemonOptions {
  readonly cluster: string;
  readonly registries: readonly string[];
  /** The address to listen on. The system chooses the ports that are not set. */
  readonly host?: string;
  readonly gossipPort?: number;
  readonly rpcPort?: number;
  readonly join?: readonly string[];
  /** Set it to keep the data across restarts. By default, `stop` removes the data. */
  readonly dataDir?: string;
  readonly node?: string;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** The program to run, if it is not the version under test. */
  readonly program?: string;
  /** The default is real time. With another one, the program has the entry of `clock/clocked-syncer.ts`. */
  readonly clock?: TestClock;
  /** Changes the command line, for example to run it on a host of `netns.ts`. */
  readonly wrap?: (command: readonly string[]) => readonly string[];
}

export interface LogLine {
  readonly level: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

export interface TestDaemon {
  readonly pid: number;
  readonly cluster: string;
  readonly node: string;
  readonly gossip: string;
  readonly rpc: string;
  readonly dataDir: string;
  readonly log: readonly LogLine[];
  /** Resolves with its exit code, or null if a signal ended it. */
  readonly exited: Promise<number | null>;
  signal(name: NodeJS.Signals): void;
  /** Stops it like a service manager. Returns its exit code, or null if a signal ended it. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

/** A daemon sets flags of V8, which then rejects what other commands have compiled, and the other way round. */
export const daemonsCache =
  process.env.NODE_COMPILE_CACHE === undefined
    ? {}
    : { NODE_COMPILE_CACHE: join(process.env.NODE_COMPILE_CACHE, 'daemons') };

/** Starts a daemon and waits until it is ready. The registry need not be running yet. */
export async function startDaemon(options: DaemonOptions): Promise<TestDaemon> {
  const host = options.host ?? '127.0.0.1';
  const node = options.node ?? `${options.cluster}-${process.pid}`;
  const dataDir = options.dataDir ?? (await mkdtemp(join(tmpdir(), 'syncer-')));
  const { clock = realTime } = options;
  const program = clock === realTime ? syncerProgram : testProgram('clock/clocked-syncer.ts');
  const command = [
    process.execPath,
    options.program ?? program,
    'daemon',
    ...['--sc-addr', options.registries.join(',')],
    ...['--bind-addr', `${host}:${options.gossipPort ?? 0}`],
    ...['--rpc-addr', `${host}:${options.rpcPort ?? 0}`],
    ...(options.join === undefined ? [] : ['--join-addr', options.join.join(',')]),
    ...['--cluster-name', options.cluster, '--node', node, '--data-dir', dataDir],
    ...['--log-format', 'json', '--log-level', 'debug'],
    ...(options.flags ?? []),
  ];
  const [file = '', ...args] = options.wrap?.(command) ?? command;
  const child = spawn(file, args, {
    env: {
      ...cleanEnvironment(),
      TEST_CLOCK: clock.module,
      ...(clock === realTime && daemonsCache),
      ...options.env,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const log: LogLine[] = [];
  const noise: string[] = [];
  collect(child, log, noise);
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  let gone = false;
  void exited.then(() => (gone = true));
  const ready = await poll(
    () => log.find(({ msg }) => msg === 'ready') ?? (gone ? 'gone' : undefined),
    90_000,
  ).catch(() => undefined);
  const lastWords = (): string =>
    [...log.slice(-10).map((line) => JSON.stringify(line)), ...noise.slice(-30)].join('\n');
  if (ready === undefined || ready === 'gone') {
    child.kill('SIGKILL');
    throw new Error(`the daemon of ${options.cluster} did not start:\n${lastWords()}`);
  }
  // Otherwise, a test only sees that it no longer answers.
  child.once('close', (code, signal) => {
    if (code === 0 || signal === 'SIGKILL' || signal === 'SIGTERM') return;
    console.error(`the daemon ${node} ended with ${code ?? signal}:\n${lastWords()}`);
  });
  return {
    pid: child.pid ?? 0,
    cluster: options.cluster,
    node,
    gossip: String(ready.gossip),
    rpc: String(ready.rpc),
    dataDir,
    log,
    exited,
    signal(name) {
      child.kill(name);
      if (name === 'SIGSTOP' || name === 'SIGCONT')
        clock.setFrozen(child.pid ?? 0, name === 'SIGSTOP');
    },
    async stop(signal = 'SIGTERM') {
      if (signal === 'SIGKILL') child.kill(signal);
      else if (process.platform === 'win32')
        await requestShutdown(dataDir).catch(() => child.kill());
      else {
        child.kill(signal);
        // A process that was paused with SIGSTOP must continue before it can end.
        child.kill('SIGCONT');
      }
      const patience = setTimeout(() => child.kill('SIGKILL'), 20_000);
      const code = await exited;
      clearTimeout(patience);
      if (options.dataDir === undefined) await rm(dataDir, { recursive: true, force: true });
      return code;
    },
  };
}

/** Windows has no signal that asks a process to stop, so the tray does the same. */
async function requestShutdown(dataDir: string): Promise<void> {
  const client = await connectControl(controlAddress(dataDir), { version: 'test' });
  try {
    await client.call('shutdown', { reason: 'test' });
  } finally {
    client.close();
  }
}

function collect(child: ChildProcess, log: LogLine[], noise: string[]): void {
  for (const stream of [child.stdout, child.stderr]) {
    if (stream === null) continue;
    createInterface({ input: stream }).on('line', (line) => {
      try {
        log.push(JSON.parse(line) as LogLine);
      } catch {
        // A stack trace or a warning from Node, for the error message.
        noise.push(line);
      }
    });
  }
}
