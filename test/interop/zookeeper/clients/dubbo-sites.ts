// What the tests with Dubbo share: daemons, the answers of their commands, and the nodes at a ZooKeeper.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from 'vitest';
import { ZooKeeperClient } from '../../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { startDaemon, type TestDaemon } from '../../../support/daemon.ts';
import { javaMissing } from '../../../support/java-process.ts';
import { askSyncer } from '../../../support/run-syncer.ts';
import { zookeeperMissing } from '../../servers/servers.ts';
import type { ZooKeeperServer } from '../zookeeper-server.ts';

/** Why these tests cannot run, or `undefined`. */
export const dubboMissing =
  process.env.TEST_NIGHTLY === '1'
    ? (zookeeperMissing ?? javaMissing)
    : 'Maven loads 100 MB: TEST_NIGHTLY=1';

export const patience = { timeout: 60_000, interval: 500 };

type Closable = { close(): Promise<unknown> } | TestDaemon;

/** Returns a function that notes what has started, and ends it after the tests, in reverse order. */
export function endedAfterAll(): <T extends Closable>(starting: Promise<T>) => Promise<T> {
  const all: Promise<Closable | undefined>[] = [];
  afterAll(async () => {
    for (const starting of all.reverse()) {
      const each = await starting;
      if (each !== undefined) await ('close' in each ? each.close() : each.stop());
    }
  }, 120_000);
  return (starting) => {
    all.push(starting.catch(() => undefined));
    return starting;
  };
}

/** Starts a daemon at a ZooKeeper, with these options of the driver. */
export async function daemonAt(
  server: ZooKeeperServer,
  cluster: string,
  more: { readonly peer?: TestDaemon; readonly dataDir?: string; readonly options?: object } = {},
): Promise<TestDaemon> {
  const { peer, options = {}, ...rest } = more;
  const folder = await mkdtemp(join(tmpdir(), 'dubbo-site-'));
  const file = join(folder, 'syncer.yaml');
  await writeFile(file, JSON.stringify({ registry: { kind: 'zookeeper', options } }));
  const daemon = await startDaemon({
    ...rest,
    cluster,
    registries: [`http://${server.address}`],
    join: peer === undefined ? [] : [peer.gossip],
    flags: ['--config', file],
  });
  return {
    ...daemon,
    stop: (signal) =>
      daemon.stop(signal).finally(() => rm(folder, { recursive: true, force: true })),
  };
}

/** Waits until a command prints this, wherever its lines break. */
export async function untilSays(
  daemon: TestDaemon,
  words: readonly string[],
  text: RegExp,
): Promise<void> {
  const said = async () => (await askSyncer(daemon.dataDir, words)).out.replaceAll(/\s+/g, ' ');
  await expect.poll(said, patience).toMatch(text);
}

export async function clientOf({ address }: ZooKeeperServer): Promise<ZooKeeperClient> {
  const client = new ZooKeeperClient({ servers: address });
  await client.connected(AbortSignal.timeout(patience.timeout));
  return client;
}
