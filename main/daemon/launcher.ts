// Starts the daemon's process: with plain Node in a checkout, and as a utility process of Electron in a package,
// where fuses prevent anything else (build/package/README.md).

import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import path from 'node:path';
import { utilityProcess } from 'electron';
import { daemonNodeFlags } from '../../proto/system/node-flags.ts';
import type { ProxyResolver } from '../../proto/system/system-proxy.ts';
import type { MessageToDaemon, ProxyQuery } from './messages.ts';
import { endOfOutput } from './output-lines.ts';

export interface LaunchedDaemon {
  readonly pid: number;
  /** Asks it to stop gracefully. The request is sent before this returns. */
  terminate(): void;
  /** Ends it without asking. */
  kill(): void;
}

export interface LaunchHooks {
  readonly onOutput: (text: string) => void;
  /** Once; `null`: ended by a signal. */
  readonly onExit: (code: number | null) => void;
}

/** What a command of the daemon's program has printed, once it has ended. */
export interface EndedRun {
  readonly output: string;
  readonly errors: string;
}

export interface Launcher {
  /** Starts the process. Rejects when there is no program to start. */
  launch(hooks: LaunchHooks): Promise<LaunchedDaemon>;
  /** Runs another command of the same program to its end, in `runTimeoutMs` at most. */
  run(args: readonly string[]): Promise<EndedRun>;
}

/** A command that only reads and writes a file; a busy machine takes seconds to load the program. */
const runTimeoutMs = 60_000;

export interface DaemonProgram {
  /** `dist/daemon/index.js`. */
  readonly entry: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Opens the sealed secrets of its configuration (secrets/sealing-key.ts); in base64. */
  readonly sealingKey: () => string | undefined;
  readonly systemProxy: ProxyResolver;
}

/**
 * Starts with the Node of SYNCER_NODE_BINARY, the one that npm installed, or `node` of the path.
 * `followParent` is loaded before the program: it takes the key from standard input, and ends the program
 * when this process is gone, however that ended, because standard input closes then.
 */
export function nodeLauncher(program: DaemonProgram, followParent: string): Launcher {
  const start = (args: readonly string[], timeout?: number) => {
    const command = [
      ...daemonNodeFlags(program.environment.NODE_OPTIONS),
      '--import',
      followParent,
      program.entry,
      ...args,
    ];
    const child = spawn(nodeBinary(program.environment), command, {
      env: program.environment,
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
      windowsHide: true,
      timeout,
    });
    // The pipe breaks when the process dies first.
    child.stdin?.on('error', () => undefined);
    child.once('spawn', () => child.stdin?.write(`${program.sealingKey() ?? ''}\n`));
    const send = (message: MessageToDaemon): void => void child.send(message, () => undefined);
    child.on('message', proxyAnswerer(program, send));
    return { child, send };
  };
  return {
    launch: (hooks) =>
      new Promise((resolve, reject) => {
        const { child, send } = start(program.args);
        for (const stream of [child.stdout, child.stderr]) {
          stream?.setEncoding('utf8').on('data', hooks.onOutput);
        }
        child.once('error', reject);
        child.once('spawn', () => {
          child.once('close', hooks.onExit);
          resolve({
            pid: child.pid ?? 0,
            terminate: () => send({ type: 'terminate' }),
            kill: () => void child.kill('SIGKILL'),
          });
        });
      }),
    run: (args) =>
      new Promise((resolve, reject) => {
        const { child } = start(args, runTimeoutMs);
        let output = '';
        let errors = '';
        child.stdout?.setEncoding('utf8').on('data', (text: string) => (output += text));
        child.stderr?.setEncoding('utf8').on('data', (text: string) => (errors += text));
        child.once('error', reject);
        child.once('close', (_code, signal) => {
          // A code other than 0 has its reason in what was printed.
          if (signal === null) resolve({ output, errors });
          else reject(new Error(`syncer ${args[0]} was ended by ${signal}`));
        });
      }),
  };
}

/**
 * Starts as a utility process, which ends with this process in any case. `host` takes the key and loads
 * the program (utility-host.ts).
 */
export function utilityLauncher(program: DaemonProgram, host: string): Launcher {
  const fork = (args: readonly string[], serviceName: string): Electron.UtilityProcess => {
    const child = utilityProcess.fork(host, [program.entry, ...args], {
      env: program.environment,
      stdio: 'pipe',
      serviceName,
    });
    child.postMessage(program.sealingKey() ?? '');
    const send = (message: MessageToDaemon): void => child.postMessage(message);
    child.on('message', proxyAnswerer(program, send));
    return child;
  };
  return {
    launch: (hooks) =>
      new Promise((resolve, reject) => {
        const child = fork(program.args, 'ServiceCenter Syncer daemon');
        child.stdout?.setEncoding('utf8').on('data', hooks.onOutput);
        child.stderr?.setEncoding('utf8').on('data', hooks.onOutput);
        const failed = (): void => reject(new Error(`${program.entry} could not be started`));
        child.once('exit', failed);
        child.once('spawn', () => {
          child.off('exit', failed);
          child.once('exit', hooks.onExit);
          const pid = child.pid ?? 0;
          // `child.kill()` only sends SIGTERM.
          resolve({
            pid,
            terminate: () => child.postMessage({ type: 'terminate' } satisfies MessageToDaemon),
            kill: () => killNow(child.pid),
          });
        });
      }),
    run: (args) =>
      new Promise((resolve) => {
        const child = fork(args, 'ServiceCenter Syncer command');
        let output = '';
        let errors = '';
        // Uses SIGKILL, because commands treat the first SIGTERM as a request to finish gracefully.
        const end = (): void => killNow(child.pid);
        const read = (): void => {
          if (output.endsWith(endOfOutput) && errors.endsWith(endOfOutput)) end();
        };
        child.stdout?.setEncoding('utf8').on('data', (text: string) => {
          output += text;
          read();
        });
        child.stderr?.setEncoding('utf8').on('data', (text: string) => {
          errors += text;
          read();
        });
        const timeout = setTimeout(end, runTimeoutMs);
        child.once('exit', () => {
          clearTimeout(timeout);
          const plain = (text: string): string => text.replace(endOfOutput, '');
          resolve({ output: plain(output), errors: plain(errors) });
        });
      }),
  };
}

function proxyAnswerer(program: DaemonProgram, send: (message: MessageToDaemon) => void) {
  return ({ id, url }: ProxyQuery): void =>
    void program
      .systemProxy(url)
      .catch(() => [])
      .then((proxies) => send({ type: 'proxy', id, proxies }));
}

function nodeBinary(environment: DaemonProgram['environment']): string {
  const named = environment.SYNCER_NODE_BINARY;
  if (named !== undefined && named !== '') return named;
  const isWindows = process.platform === 'win32';
  const system = `${isWindows ? 'win' : process.platform}-${process.arch}`;
  for (const name of ['node', `node-${system}`, `node-bin-${system}`]) {
    try {
      const folder = path.dirname(createRequire(__filename).resolve(`${name}/package.json`));
      return path.join(folder, 'bin', isWindows ? 'node.exe' : 'node');
    } catch {
      // This package is not installed.
    }
  }
  return 'node';
}

/** Kills a process, unless it has not started or has already ended. Process 0 would be our own group. */
function killNow(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has already ended.
  }
}
