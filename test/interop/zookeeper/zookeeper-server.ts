// Runs a real ZooKeeper with `../servers/zookeeper.sh`. It starts in half a second.

import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../../support/free-port.ts';
import { commandOn, type Host } from '../../support/netns.ts';
import { serverProcess } from '../../support/server-process.ts';
import { serverCommand } from '../servers/servers.ts';

export interface ZooKeeperServer {
  readonly port: number;
  readonly address: string;
  stop(): Promise<void>;
  /** `flags` replace those of the first start. */
  start(flags?: readonly string[]): Promise<void>;
  /** Deletes its data. Call it only while the server is stopped. */
  forget(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

/** The flag for a server without recursive watches. */
export const optimizedWatches =
  '-Dzookeeper.watchManagerName=org.apache.zookeeper.server.watch.WatchManagerOptimized';

/** Runs commands in ZooKeeper's own Java client, and returns all that it prints. `flags` are for its JVM. */
export async function zkCli(
  address: string,
  commands: readonly string[],
  flags: readonly string[] = [],
): Promise<string> {
  const home = process.env.ZOOKEEPER_HOME;
  const classPath = home === undefined ? '/usr/share/java/*' : `${home}/lib/*`;
  const main = ['org.apache.zookeeper.ZooKeeperMain', '-server', address];
  const words = ['-XX:TieredStopAtLevel=1', '-cp', classPath, ...flags, ...main];
  const running = promisify(execFile)('java', words, { env: { ...process.env, TERM: 'dumb' } });
  running.child.stdin?.end([...commands, 'quit', ''].join('\n'));
  // Its exit code is that of the last command, and the output says more.
  const { stdout, stderr } = await running.catch(
    (error: unknown) => error as Awaited<typeof running>,
  );
  return stdout + stderr;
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
  host,
}: {
  readonly settings?: readonly string[];
  readonly flags?: readonly string[];
  readonly id?: string;
  readonly host?: Host;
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
  const start = (given = flags): Promise<void> =>
    server.start({
      command: commandOn(host, serverCommand('zookeeper', port, ...settings)),
      env: { ZOOKEEPER_DATA: data, JVMFLAGS: given.join(' '), TMPDIR: folder },
    });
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
