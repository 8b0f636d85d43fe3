// Runs a real Consul server with `../servers/consul.sh`.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { poll } from '../../support/poll.ts';
import { serverProcess } from '../../support/server-process.ts';
import { freePortRange } from '../../support/free-port.ts';
import { serverCommand } from '../servers/servers.ts';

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
  /** Enables access control. This token has all permissions. */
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
  const port = await freePortRange(portsTaken);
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
      command: serverCommand('consul', port, 'dc1', ...acl, ...(options.flags ?? [])),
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
