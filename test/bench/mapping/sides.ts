// The two sides of the mapping benchmark: the leader's store, and a bare loop of the npm package etcd3 that writes the
// same keys and values. Also the store of a new replica that reads them.

import { Etcd3 } from 'etcd3';
import { mkdir } from 'node:fs/promises';
import { performance } from 'node:perf_hooks';
import { createEtcdClient } from '../../../daemon/support/etcd/client.ts';
import { mappingCodec, toWrite } from '../../../daemon/store/etcd/mapping.ts';
import { batchesAtOnce, batchSize } from '../../../daemon/store/etcd/pending-writes.ts';
import { createEtcdStore, type EtcdStore } from '../../../daemon/store/etcd/store.ts';
import type { Mapping } from '../../../daemon/store/ports.ts';
import { openSqliteStore } from '../../../daemon/store/sqlite/store.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { poll } from '../../support/poll.ts';

/** A key that nobody writes, so the condition always holds. */
const guard = { key: '/nobody', createdRevision: 0 };
const parts = { clock: systemClock, random: systemRandom, logger: silentLogger };

/**
 * Runs the bare loop, with as many parallel transactions as the store, of the same size and with the same guard. They
 * are prepared before the time starts. Returns seconds.
 */
export async function writeBare(
  url: string,
  mappings: readonly Mapping[],
  signal: AbortSignal,
): Promise<number> {
  const client = new Etcd3({ hosts: url });
  try {
    const transactions = [];
    for (let at = 0; at < mappings.length; at += batchSize) {
      const part = mappings.slice(at, at + batchSize).map((put) => toWrite({ put }));
      transactions.push(
        mappingCodec
          .encode(part)
          .flatMap((write) =>
            write.type === 'put'
              ? [{ request_put: { key: Buffer.from(write.key), value: Buffer.from(write.value) } }]
              : [],
          ),
      );
    }
    const startMs = performance.now();
    const compare = [
      {
        key: Buffer.from(guard.key),
        result: 'Equal' as const,
        target: 'Create' as const,
        create_revision: guard.createdRevision,
      },
    ];
    const next = transactions.values();
    const writer = async (): Promise<void> => {
      for (const success of next) {
        signal.throwIfAborted();
        const { succeeded } = await client.kv.txn({ compare, success, failure: [] });
        if (!succeeded) throw new Error('the guard of the bare loop did not hold');
      }
    };
    await Promise.all(Array.from({ length: batchesAtOnce }, writer));
    return (performance.now() - startMs) / 1_000;
  } finally {
    client.close();
  }
}

/** Writes with the leader's store, including SQLite, until etcd has everything. Returns seconds. */
export async function writeOurs(
  url: string,
  directory: string,
  mappings: readonly Mapping[],
): Promise<number> {
  const client = createEtcdClient({ endpoints: [url] });
  const store = await openStore(directory);
  try {
    store.attach(client);
    await isFollowing(store);
    const startMs = performance.now();
    store.lead(guard);
    for (const mapping of mappings) store.putMapping(mapping);
    if (!(await store.flushed(600_000))) throw new Error('the mapping was not written');
    return (performance.now() - startMs) / 1_000;
  } finally {
    await store.close();
    client.close();
  }
}

/** Starts a store with an empty directory, and reads everything. Returns seconds. */
export async function startCold(url: string, directory: string, count: number): Promise<number> {
  const client = createEtcdClient({ endpoints: [url] });
  const startMs = performance.now();
  const store = await openStore(directory);
  try {
    store.attach(client);
    await isFollowing(store);
    const { length } = await store.loadMappings();
    if (length !== count) throw new Error(`${length} mappings came instead of ${count}`);
    return (performance.now() - startMs) / 1_000;
  } finally {
    await store.close();
    client.close();
  }
}

async function openStore(directory: string): Promise<EtcdStore> {
  await mkdir(directory, { recursive: true });
  return createEtcdStore(await openSqliteStore({ directory }, parts), parts);
}

const isFollowing = (store: EtcdStore): Promise<true> =>
  poll(() => (store.mapping.state === 'following' ? true : undefined), 120_000, 5);

/** Ids as a ServiceCenter makes them. */
export function madeMapping(turn: number, number: number): Mapping {
  const hex = (salt: number): string =>
    `${turn}${salt}${number.toString(16).padStart(8, '0')}`.padEnd(32, '0123456789abcdef');
  return {
    cluster: 'shanghai',
    domain: 'default',
    project: 'default',
    originServiceId: hex(1 + (number % 7)).slice(0, 32),
    originInstanceId: hex(8),
    serviceId: hex(2),
    instanceId: hex(9),
    hash: number * 7_919 + 1,
    leaseSeconds: 120,
  };
}
