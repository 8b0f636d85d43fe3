// Starts the daemon's program as a child process on plain Node, never in Electron, whose TLS library is another.

import { spawn } from 'node:child_process';
import type { MessageToDaemon, ProxyQuery } from '../../proto/system/desktop-channel.ts';
import { followParentVariable } from '../../proto/system/follow-parent.ts';
import { daemonNodeFlags, daemonVariables } from '../../proto/system/node-flags.ts';
import type { ProxyResolver } from '../../proto/system/system-proxy.ts';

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
  readonly node: string;
  /** `dist/daemon/index.js`. */
  readonly entry: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Opens the sealed secrets of its configuration (secrets/sealing-key.ts); in base64. */
  readonly sealingKey: () => string | undefined;
  readonly systemProxy: ProxyResolver;
}

/** The program takes the key from standard input, and ends when that closes, however this process has ended. */
export function createLauncher(program: DaemonProgram): Launcher {
  // The daemon has the key, so it gets what Electron's fuses give this process: no preloads, and no debugger.
  const heapSizes = program.environment.NODE_OPTIONS?.match(/--max[-_]\w+[-_]space[-_]size=\d+/g);
  const nodeOptions = heapSizes?.join(' ') ?? '';
  const flags = [...daemonNodeFlags(nodeOptions), '--disable-sigusr1'];
  const env = {
    ...daemonVariables,
    ...program.environment,
    NODE_OPTIONS: nodeOptions,
    [followParentVariable]: 'desktop',
  };
  const start = (args: readonly string[], timeout?: number) => {
    const child = spawn(program.node, [...flags, program.entry, ...args], {
      env,
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
      windowsHide: true,
      timeout,
    });
    // The pipe breaks when the process dies first.
    child.stdin?.on('error', () => undefined);
    child.once('spawn', () => child.stdin?.write(`${program.sealingKey() ?? ''}\n`));
    const send = (message: MessageToDaemon): void => void child.send(message, () => undefined);
    child.on('message', ({ id, url }: ProxyQuery) => {
      void program
        .systemProxy(url)
        .catch(() => [])
        .then((proxies) => send({ type: 'proxy', id, proxies }));
    });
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
