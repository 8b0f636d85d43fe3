// Checks that a package's daemon joins a closed pool of a daemon on plain Node, and that instances cross in both
// directions. Two daemons of one package would agree with each other, whatever their runtime does.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { syncerAt, type Syncer, type Variables } from './command-line.ts';
import { freePorts, until } from './waiting.ts';

export interface ClosedPool extends AsyncDisposable {
  /** The settings of a daemon that joins. */
  readonly variables: Variables;
  /** Throws what is wrong. */
  waitUntilInSync(): Promise<void>;
}

const checkout = syncerAt(
  process.execPath,
  path.join(import.meta.dirname, '../../../daemon/index.ts'),
);

/** Starts a daemon of this checkout that has made an invitation, and a registry for each of the two sites. */
export async function startClosedPool(): Promise<ClosedPool> {
  await using stack = new AsyncDisposableStack();
  const plain = stack.use(await startSite('plain'));
  const packaged = stack.use(await startSite('packaged'));
  const ask = stack.use(await startDaemon(checkout, plain.variables));
  const { code } = JSON.parse(await ask('invite', '--json')) as { readonly code: string };
  const parts = stack.move();
  return {
    variables: { ...packaged.variables, SYNCER_INVITATION: code },
    async waitUntilInSync() {
      await until('it imports nothing from a daemon on plain Node', () => packaged.has('plain'));
      await until('a daemon on plain Node imports nothing from it', () => plain.has('packaged'));
    },
    [Symbol.asyncDispose]: () => parts.disposeAsync(),
  };
}

/** Starts the daemon as `syncer daemon`. Throws what is wrong. */
export async function checkClosedPool(syncer: Syncer): Promise<void> {
  await using pool = await startClosedPool();
  await using _daemon = await startDaemon(syncer, pool.variables);
  await pool.waitUntilInSync();
}

/** Starts a registry with one instance of a service that has the name of the site. */
async function startSite(name: string) {
  const registry = await startLabRegistry();
  const api = `${registry.url}/v4/default/registry`;
  const service = { appId: 'check', serviceName: name, version: '1.0.0' };
  const healthCheck = { mode: 'push', interval: 600, times: 3 };
  const instances = [{ hostName: name, endpoints: ['rest://192.0.2.1:8080'], healthCheck }];
  await fetch(`${api}/microservices`, {
    method: 'POST',
    body: JSON.stringify({ service, instances }),
  });
  const [gossip = 0, rpc = 0] = await freePorts(2);
  return {
    variables: {
      SYNCER_CLUSTER_NAME: name,
      SYNCER_SC_ADDR: registry.url,
      SYNCER_BIND_ADDR: `127.0.0.1:${gossip}`,
      SYNCER_RPC_ADDR: `127.0.0.1:${rpc}`,
    },
    async has(serviceName: string): Promise<boolean> {
      const query = new URLSearchParams({ ...service, serviceName });
      const answer = await fetch(`${api}/instances?${query.toString()}`);
      const found = (await answer.json()) as { readonly instances?: readonly unknown[] };
      return found.instances?.length === 1;
    },
    [Symbol.asyncDispose]: () => registry.close(),
  };
}

/** Resolves once the daemon answers, with a function that runs commands at it. */
async function startDaemon(syncer: Syncer, variables: Variables) {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-pool-'));
  const ask = (...args: string[]): Promise<string> => syncer([...args, '--data-dir', folder]);
  const running = syncer(['daemon', '--data-dir', folder], variables);
  await Promise.race([
    running,
    until('the daemon does not answer', () => ask('members').catch(() => undefined)),
  ]);
  return Object.assign(ask, {
    async [Symbol.asyncDispose]() {
      await Promise.all([ask('leave'), running]);
      await rm(folder, { recursive: true, maxRetries: 10, retryDelay: 500 });
    },
  });
}
