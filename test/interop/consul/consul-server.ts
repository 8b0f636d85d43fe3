// Runs a real Consul server. CONSUL_PEER_TOOL names the script that starts one (arguments: port, datacenter, options
// of the agent). It stores its data in the directory CONSUL_DATA, and prints READY. The default script is in a folder
// beside the checkout. The first start builds Consul, which takes minutes, so these tests run only at night
// (TEST_NIGHTLY=1) or if CONSUL_PEER_TOOL is set.

import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { poll } from '../../support/poll.ts';
import { serverProcess } from '../../support/server-process.ts';

const beside = fileURLToPath(new URL('../../../../shared/tools/consul/start.sh', import.meta.url));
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
  const server = serverProcess('Consul', startLimitMs);
  const acl =
    options.managementToken === undefined
      ? []
      : [
          `-hcl=acl { enabled = true default_policy = "deny" tokens { ` +
            `initial_management = "${options.managementToken}" agent = "${options.managementToken}" } }`,
        ];

  const start = (): Promise<void> =>
    server.start({
      command: ['bash', tool, String(port), 'dc1', ...acl, ...(options.flags ?? [])],
      env: { CONSUL_DATA: data ?? '' },
    });
  const dropData = async (): Promise<void> => {
    if (data !== undefined) await rm(data, { recursive: true, force: true, maxRetries: 5 });
  };

  await start();
  return {
    ...server,
    url: `http://127.0.0.1:${port}`,
    port,
    start,
    async forget() {
      await dropData();
      if (data !== undefined) data = await makeData();
    },
    async close() {
      await server.close();
      await dropData();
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
