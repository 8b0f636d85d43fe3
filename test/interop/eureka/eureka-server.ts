// Runs a real Eureka server. EUREKA_PEER_TOOL names the script that starts one (arguments: port, properties). It prints
// READY. The default script is in a folder beside the checkout.

import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { freePort } from '../../support/free-port.ts';
import { giveWay } from '../../support/give-way.ts';
import { poll } from '../../support/poll.ts';

const beside = new URL('../../../../shared/tools/eureka/start.sh', import.meta.url).pathname;

/** The script, or why there is none. */
export const eurekaTool: { readonly path: string } | { readonly missing: string } = findTool();

function findTool(): typeof eurekaTool {
  const named = process.env.EUREKA_PEER_TOOL ?? '';
  if (named !== '') {
    return existsSync(named)
      ? { path: named }
      : { missing: `EUREKA_PEER_TOOL: no file '${named}'` };
  }
  return existsSync(beside)
    ? { path: beside }
    : { missing: 'EUREKA_PEER_TOOL names no script that starts a Eureka' };
}

/** Throws in CI if the tool is missing, because these tests must not be skipped there. */
export function requireToolInCi(): void {
  if ('missing' in eurekaTool && process.env.CI !== undefined) throw new Error(eurekaTool.missing);
}

/** Settings for a server that shows changes at once and removes expired instances within a second. */
export const fastServer = [
  '--eureka.server.useReadOnlyResponseCache=false',
  // An answer that was built during a registration may lack it, and is cached for 180 s by default.
  '--eureka.server.responseCacheAutoExpirationInSeconds=2',
  '--eureka.server.enableSelfPreservation=false',
  '--eureka.server.evictionIntervalTimerInMs=1000',
] as const;

export interface EurekaServer {
  /** Base address of the API. */
  readonly url: string;
  readonly port: number;
  /** Restarts the server on the same port. It loses all data. */
  restart(): Promise<void>;
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. Leases still expire. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

interface EurekaOptions {
  readonly port?: number;
  readonly peers?: readonly string[];
  /** It waits for peers and refuses to list anything meanwhile, so its script never prints READY. */
  readonly refuses?: boolean;
}

/** Only reached if something never happens, even on a busy machine. */
const startLimitMs = 600_000;

/** Starts a server. The first start builds it, which takes about 10 s. */
export async function startEureka(
  properties: readonly string[] = fastServer,
  options: EurekaOptions = {},
): Promise<EurekaServer> {
  if ('missing' in eurekaTool) throw new Error(eurekaTool.missing);
  const tool = eurekaTool.path;
  const port = options.port ?? (await freePort());
  const env = options.peers === undefined ? {} : { EUREKA_PEERS: options.peers.join(',') };
  return runEureka(port, () => ['bash', tool, String(port), ...properties], { ...options, env });
}

/** Runs the server that `command` returns, at each start. The server prints READY. */
export async function runEureka(
  port: number,
  command: () => readonly [string, ...string[]],
  { env, refuses = false }: { readonly env?: NodeJS.ProcessEnv; readonly refuses?: boolean } = {},
): Promise<EurekaServer> {
  const url = `http://127.0.0.1:${port}/eureka`;
  let child: ChildProcess | undefined;
  const signal = (name: NodeJS.Signals): void => {
    if (child?.exitCode !== null || child.signalCode !== null || child.pid === undefined) return;
    // The script and its JVM have their own process group.
    process.kill(-child.pid, name);
  };
  const killAtExit = (): void => signal('SIGKILL');
  process.on('exit', killAtExit);

  const start = async (again = true): Promise<void> => {
    const [program, ...words] = command();
    const started = spawn(program, words, {
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
      env: { ...process.env, ...env },
    });
    child = started;
    if (again) giveWay(started.pid);
    const said: string[] = [];
    let ready = false;
    for (const stream of [started.stdout, started.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        if (line === 'READY') ready = true;
        said.push(line);
        if (said.length > 50) said.shift();
      });
    }
    await poll(async () => {
      if (started.exitCode !== null) return true;
      if (refuses) ready = (await fetch(`${url}/apps`, { method: 'HEAD' })).status === 403;
      return ready ? true : undefined;
    }, startLimitMs).catch((error: unknown) => {
      signal('SIGKILL');
      throw error;
    });
    if (started.exitCode !== null) throw new Error(`Eureka ended:\n${said.join('\n')}`);
  };
  const stop = async (): Promise<void> => {
    const ending = child;
    if (ending?.exitCode !== null || ending.signalCode !== null) return;
    const exited = new Promise<void>((resolve) => void ending.once('exit', () => resolve()));
    signal('SIGCONT');
    signal('SIGKILL');
    await exited;
    await wait(50);
  };

  await start(false);
  return {
    url,
    port,
    start: () => start(),
    stop,
    async restart() {
      await stop();
      await start();
    },
    freeze: () => signal('SIGSTOP'),
    thaw: () => signal('SIGCONT'),
    async close() {
      await stop();
      process.off('exit', killAtExit);
    },
  };
}
