// Runs a real daemon in its own process, with the flags that a person would use.

import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve as resolvePath } from 'node:path';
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
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The program to run, if it is not the version under test. */
  readonly program?: string;
  /** The default is real time. With another one, the program has the entry of `clock/clocked-syncer.ts`. */
  readonly clock?: TestClock;
  /** Changes the command line, for example to run it on a host of `netns.ts`. */
  readonly wrap?: (command: readonly string[]) => readonly string[];
  /** Called if it, or a process that it supervises, ends by a signal that the test did not send. By default, that fails the run. */
  readonly onCrash?: (report: string) => void;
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
  /** Announces a signal that the test sends in another way than by `signal` or `stop`. */
  expectSignal(name: NodeJS.Signals): void;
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
  const lastWords = (): string =>
    [...log.slice(-10).map((line) => JSON.stringify(line)), ...noise.slice(-30)].join('\n');
  const sent = new Set<NodeJS.Signals>();
  const send = (signal: NodeJS.Signals): void => {
    sent.add(signal);
    child.kill(signal);
  };
  const reportCrash = (who: string, signal: string): void =>
    (options.onCrash ?? failRun)(`${who} ended by ${signal}. ${keepCore(child)}\n${lastWords()}`);
  collect(child, noise, (line) => {
    log.push(line);
    if (isCrashOfChild(line)) reportCrash(`a child of the daemon ${node}`, String(line.signal));
  });
  child.once('exit', (_, signal) => {
    if (signal !== null && !sent.has(signal)) reportCrash(`the daemon ${node}`, signal);
  });
  const exited = new Promise<number | null>((resolve) => child.once('exit', resolve));
  let gone = false;
  void exited.then(() => (gone = true));
  const ready = await poll(
    () => log.find(({ msg }) => msg === 'ready') ?? (gone ? 'gone' : undefined),
    90_000,
  ).catch(() => undefined);

  if (ready === undefined || ready === 'gone') {
    send('SIGKILL');
    throw new Error(`the daemon of ${options.cluster} did not start:\n${lastWords()}`);
  }
  // Otherwise, a test only sees that it no longer answers.
  child.once('close', (code) => {
    if (code === 0 || code === null) return;
    console.error(`the daemon ${node} ended with ${code}:\n${lastWords()}`);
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
    expectSignal: (name) => void sent.add(name),
    signal(name) {
      send(name);
      if (name === 'SIGSTOP' || name === 'SIGCONT')
        clock.setFrozen(child.pid ?? 0, name === 'SIGSTOP');
    },
    async stop(signal = 'SIGTERM') {
      if (signal === 'SIGKILL') send(signal);
      else if (process.platform === 'win32')
        await requestShutdown(dataDir).catch(() => send('SIGTERM'));
      else {
        send(signal);
        // A process that was paused with SIGSTOP must continue before it can end.
        child.kill('SIGCONT');
      }
      const patience = setTimeout(() => send('SIGKILL'), 20_000);
      const code = await exited;
      clearTimeout(patience);
      if (options.dataDir === undefined) await rm(dataDir, { recursive: true, force: true });
      return code;
    },
  };
}

/** Nobody may be waiting for the daemon, so the error is left uncaught. */
function failRun(report: string): void {
  queueMicrotask(() => {
    throw new Error(report);
  });
}

/** A daemon kills a child that hangs, and so do tests. */
function isCrashOfChild({ level, signal }: LogLine): boolean {
  return level === 'error' && typeof signal === 'string' && signal !== 'SIGKILL';
}

/** Moves a core out of the working directory, where the next one would replace it. Returns where to look. */
function keepCore({ pid }: ChildProcess): string {
  const core = [`core.${pid}`, 'core'].find((name) => existsSync(name));
  if (core === undefined) return 'If there is a core, it is where the system collects them.';
  const folder = resolvePath('dist', 'cores');
  const kept = join(folder, `core.${pid}.${Date.now()}`);
  mkdirSync(folder, { recursive: true });
  renameSync(core, kept);
  return `Its core is ${kept}.`;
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

function collect(child: ChildProcess, noise: string[], onLine: (line: LogLine) => void): void {
  for (const stream of [child.stdout, child.stderr]) {
    if (stream === null) continue;
    createInterface({ input: stream }).on('line', (line) => {
      try {
        onLine(JSON.parse(line) as LogLine);
      } catch {
        // A stack trace or a warning from Node, for the error message.
        noise.push(line);
      }
    });
  }
}
