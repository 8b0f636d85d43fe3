// Runs a real ZooKeeper with `../servers/zookeeper.sh`. It starts in half a second.

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../support/free-port.ts';
import { serverProcess } from '../../support/server-process.ts';
import { serverCommand } from '../servers/servers.ts';

export interface ZooKeeperServer {
  readonly port: number;
  readonly address: string;
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Deletes its data. Call it only while the server is stopped. */
  forget(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

/** Starts an ensemble of three servers. */
export async function startEnsemble(): Promise<readonly ZooKeeperServer[]> {
  const ids = ['1', '2', '3'];
  const members = await Promise.all(
    ids.map(async (id) => `server.${id}=127.0.0.1:${await freePort()}:${await freePort()}`),
  );
  const settings = ['initLimit=30', 'syncLimit=10', ...members];
  // In parallel, because none of them answers before two are running.
  return Promise.all(ids.map((id) => startZooKeeper({ id, settings })));
}

/**
 * Starts a server. `settings` are lines of `zoo.cfg`, `flags` are for the JVM, and `id` is the number of the server in
 * an ensemble.
 */
export async function startZooKeeper({
  settings = [],
  flags = [],
  id,
}: {
  readonly settings?: readonly string[];
  readonly flags?: readonly string[];
  readonly id?: string;
} = {}): Promise<ZooKeeperServer> {
  const folder = await mkdtemp(join(tmpdir(), 'zookeeper-'));
  const data = join(folder, 'data');
  const port = await freePort();
  if (id !== undefined) {
    await mkdir(data);
    await writeFile(join(data, 'myid'), id);
  }
  const server = serverProcess('ZooKeeper', 60_000);
  // The script is killed, so its own files go where `close` removes them.
  const env = { ZOOKEEPER_DATA: data, JVMFLAGS: flags.join(' '), TMPDIR: folder };
  const start = (): Promise<void> =>
    server.start({ command: serverCommand('zookeeper', port, ...settings), env });
  await start();
  return {
    ...server,
    port,
    address: `127.0.0.1:${port}`,
    start,
    forget: () => rm(data, { recursive: true, force: true }),
    async close() {
      await server.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
