// Runs a real Consul server. CONSUL_PEER_TOOL names the script that starts one (arguments: port, datacenter, options
// of the agent). It stores its data in the directory CONSUL_DATA, and prints READY. The default script is in a folder
// beside the checkout. The first start builds Consul, which takes minutes, so these tests run only at night
// (TEST_NIGHTLY=1) or if CONSUL_PEER_TOOL is set.

import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { poll } from '../../support/poll.ts';

const beside = new URL('../../../../shared/tools/consul/start.sh', import.meta.url).pathname;
const nightly = process.env.TEST_NIGHTLY === '1';

/** The script, or why these tests are skipped. */
export const consulTool: { readonly path: string } | { readonly missing: string } = findTool();

function findTool(): typeof consulTool {
  const named = process.env.CONSUL_PEER_TOOL ?? '';
  if (named !== '') {
    return existsSync(named)
      ? { path: named }
      : { missing: `CONSUL_PEER_TOOL: no file '${named}'` };
  }
  if (!nightly) {
    return { missing: 'Consul is a nightly peer: TEST_NIGHTLY=1, or CONSUL_PEER_TOOL' };
  }
  return existsSync(beside)
    ? { path: beside }
    : { missing: 'CONSUL_PEER_TOOL names no script that starts a Consul' };
}

/** Throws at night in CI if the tool is missing, because these tests must not be skipped there. */
export function requireToolAtNight(): void {
  const wanted = nightly && process.env.CI !== undefined;
  if ('missing' in consulTool && wanted) throw new Error(consulTool.missing);
}

export interface ConsulServer {
  /** Base address of the API. */
  readonly url: string;
  readonly port: number;
  /** Ends the process. `start` starts another one on the same port. */
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Deletes its data. Call it only while the server is stopped. */
  forget(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

export interface ConsulOptions {
  /** Keeps the data over a restart. By default, every start is empty. */
  readonly data?: boolean;
  /** Enables access control. This token has all rights. */
  readonly managementToken?: string;
  /** Options of the agent. */
  readonly flags?: readonly string[];
}

/** The number of consecutive ports that a server uses. */
const portsTaken = 6;
/** The very first start builds the program. */
const startLimitMs = 900_000;

/** Starts a server. */
export async function startConsul(options: ConsulOptions = {}): Promise<ConsulServer> {
  if ('missing' in consulTool) throw new Error(consulTool.missing);
  const tool = consulTool.path;
  const port = await freePorts();
  const makeData = (): Promise<string> => mkdtemp(join(tmpdir(), 'consul-'));
  let data = options.data === true ? await makeData() : undefined;
  let child: ChildProcess | undefined;
  const signal = (name: NodeJS.Signals): void => {
    if (child?.exitCode !== null || child.signalCode !== null || child.pid === undefined) return;
    // The script and its server have their own process group.
    process.kill(-child.pid, name);
  };
  const killAtExit = (): void => signal('SIGKILL');
  process.on('exit', killAtExit);
  const acl =
    options.managementToken === undefined
      ? []
      : [
          `-hcl=acl { enabled = true default_policy = "deny" tokens { ` +
            `initial_management = "${options.managementToken}" agent = "${options.managementToken}" } }`,
        ];

  const start = async (): Promise<void> => {
    const flags = [...acl, ...(options.flags ?? [])];
    const started = spawn('bash', [tool, String(port), 'dc1', ...flags], {
      stdio: ['ignore', 'pipe', 'pipe'],
      detached: true,
      env: { ...process.env, CONSUL_DATA: data ?? '' },
    });
    child = started;
    const said: string[] = [];
    let ready = false;
    for (const stream of [started.stdout, started.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        if (line === 'READY') ready = true;
        said.push(line);
        if (said.length > 50) said.shift();
      });
    }
    await poll(() => {
      if (started.exitCode !== null) return true;
      return ready ? true : undefined;
    }, startLimitMs).catch((error: unknown) => {
      signal('SIGKILL');
      throw error;
    });
    if (started.exitCode !== null) throw new Error(`Consul ended:\n${said.join('\n')}`);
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
  const dropData = async (): Promise<void> => {
    if (data !== undefined) await rm(data, { recursive: true, force: true, maxRetries: 5 });
  };

  await start();
  return {
    url: `http://127.0.0.1:${port}`,
    port,
    start,
    stop,
    async forget() {
      await dropData();
      if (data !== undefined) data = await makeData();
    },
    freeze: () => signal('SIGSTOP'),
    thaw: () => signal('SIGCONT'),
    async close() {
      await stop();
      await dropData();
      process.off('exit', killAtExit);
    },
  };
}

/** Starts a cluster of three servers that keep their data, and waits until all of them can vote. */
export async function startConsulCluster(
  options: Pick<ConsulOptions, 'managementToken'> = {},
): Promise<readonly [ConsulServer, ConsulServer, ConsulServer]> {
  const first = await startConsul({ ...options, data: true });
  // They join by gossip. Only the first server may form a cluster on its own.
  const flags = ['-bootstrap-expect=0', `-retry-join=127.0.0.1:${first.port + 4}`];
  const joined = (): Promise<ConsulServer> => startConsul({ ...options, data: true, flags });
  const servers = [first, await joined(), await joined()] as const;
  // A server cannot vote for its first ten seconds.
  await poll(async () => {
    const headers = { 'x-consul-token': options.managementToken ?? '' };
    const answer = await fetch(`${first.url}/v1/operator/raft/configuration`, { headers });
    const { Servers } = (await answer.json()) as { Servers: { Voter: boolean }[] };
    return Servers.filter(({ Voter }) => Voter).length === servers.length ? true : undefined;
  }, startLimitMs);
  return servers;
}

/** Returns the first of enough free consecutive ports, below the range that the system assigns. */
async function freePorts(): Promise<number> {
  for (let attempt = 0; attempt < 500; attempt += 1) {
    const first = 10_000 + Math.floor(Math.random() * 22_000);
    const servers: Server[] = [];
    try {
      for (let port = first; port < first + portsTaken; port += 1) servers.push(await listen(port));
      return first;
    } catch {
      // One of them is taken.
    } finally {
      await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    }
  }
  throw new Error(`no ${portsTaken} free consecutive ports`);
}

function listen(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
