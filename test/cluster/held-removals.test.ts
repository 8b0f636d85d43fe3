// The held removals of a cluster, as three replicas see them: one list, against a real etcd.
// @module-tag etcd

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createEtcdClient, type EtcdClient } from '../../daemon/support/etcd/client.ts';
import type { EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import { heldKey, heldPrefix } from '../../daemon/store/etcd/held-value.ts';
import { EtcdHeldList } from '../../daemon/store/etcd/held.ts';
import type { EtcdGuard, EtcdKv } from '../../daemon/support/etcd/kv.ts';
import { describeHeldContract, sampleHeld } from '../../daemon/store/held-contract.fixture.ts';
import type { HeldRemoval } from '../../daemon/store/ports.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { MemoryDisk, MemoryStore } from '../simulation/memory-store.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { poll } from '../support/poll.ts';

const context = { clock: systemClock, random: systemRandom, logger: silentLogger };
let root: string;
let member: EtcdMember;
let client: EtcdClient;
const lists: EtcdHeldList[] = [];

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-held-'));
  member = await startLoneEtcd(root);
  client = createEtcdClient({ endpoints: [member.clientUrl] });
});
afterAll(async () => {
  for (const list of lists) list.close();
  client.close();
  await member.stop();
  rmSync(root, { recursive: true, force: true });
});

/** The list of one replica with its own disk. */
async function replica(etcd: EtcdKv = client, disk = new MemoryDisk()): Promise<EtcdHeldList> {
  const list = await EtcdHeldList.open(new MemoryStore(disk, systemClock), context);
  lists.push(list);
  list.attach(etcd);
  return list;
}

/** Begins a term, and returns the guard of its leader's writes. */
async function term(): Promise<EtcdGuard> {
  const key = '/leader';
  await client.commit([], [{ type: 'delete', key }]);
  const { revision } = await client.commit([], [{ type: 'put', key, value: 'leads' }]);
  return { key, createdRevision: revision };
}

const leads = async (list: EtcdHeldList): Promise<void> => {
  list.lead(await term());
  await poll(() => list.isOpen || undefined, 60_000);
};
const shows = (list: EtcdHeldList, held: readonly HeldRemoval[]): Promise<true> =>
  poll(() => {
    const found = [...list.all.values()].sort((one, other) => (one.id < other.id ? -1 : 1));
    expect(found).toEqual(held);
    return true;
  }, 60_000);

async function empty(): Promise<void> {
  for (const { key } of (await client.read(heldPrefix)).entries) {
    await client.commit([], [{ type: 'delete', key }]);
  }
}

describeHeldContract('etcd', async () => {
  await empty();
  let list: EtcdHeldList | undefined;
  return {
    async open() {
      // Like a replica that gives up the lead.
      expect(await list?.flushed(10_000)).not.toBe(false);
      list?.close();
      list = await replica();
      await leads(list);
      return list;
    },
    end: () => Promise.resolve(list?.close()),
  };
});

describe('the held removals of a cluster', () => {
  it('are one list: any replica can decide, and the next leader continues with it', async () => {
    await empty();
    const [first, second, third] = [await replica(), await replica(), await replica()];
    await leads(first);
    first.put(sampleHeld(1));
    first.put(sampleHeld(2));
    for (const list of [first, second, third]) await shows(list, [sampleHeld(1), sampleHeld(2)]);
    // A follower holds nothing and settles nothing.
    second.put(sampleHeld(3));
    second.delete(sampleHeld(2).id);
    const approved = { ...sampleHeld(1), decision: 'approved' } as const;
    expect(await second.decide([approved])).toEqual([approved]);
    for (const list of [first, second, third]) await shows(list, [approved, sampleHeld(2)]);
    first.close();
    await leads(third);
    await shows(third, [approved, sampleHeld(2)]);
    third.delete(approved.id);
    await shows(second, [sampleHeld(2)]);
  });

  it('are handed over completely: the next leader does not ask again what was just decided', async () => {
    await empty();
    const [first, next] = [await replica(), await replica()];
    await leads(first);
    first.put(sampleHeld(1));
    first.put(sampleHeld(2));
    expect(await first.flushed(10_000)).toBe(true);
    first.delete(sampleHeld(1).id);
    expect(await first.flushed(10_000)).toBe(true);
    first.lead(undefined);
    await leads(next);
    await shows(next, [sampleHeld(2)]);
    await shows(first, [sampleHeld(2)]);
  });

  it('begin with those of the single syncer, if there was no list yet', async () => {
    await empty();
    const disk = new MemoryDisk();
    const approved = { ...sampleHeld(1), decision: 'approved' } as const;
    disk.held.set(approved.id, approved);
    const [first, other] = [await replica(client, disk), await replica()];
    await leads(first);
    for (const list of [first, other]) await shows(list, [approved]);
    first.delete(approved.id);
    await shows(other, []);
    // There is a list now, though an empty one.
    disk.held.set(approved.id, approved);
    const again = await replica(client, disk);
    await leads(again);
    await shows(again, []);
  });

  it('are written only by the current leader', async () => {
    await empty();
    const [old, other] = [await replica(), await replica()];
    await leads(old);
    old.put(sampleHeld(1));
    await shows(other, [sampleHeld(1)]);
    await leads(other);
    // It does not know yet that it no longer leads.
    old.delete(sampleHeld(1).id);
    old.put(sampleHeld(2));
    await new Promise((resolve) => setTimeout(resolve, 500));
    await shows(other, [sampleHeld(1)]);
    old.lead(undefined);
    await shows(old, [sampleHeld(1)]);
  });

  it('accept no decision while etcd is away, and report that', async () => {
    await empty();
    let isAway = false;
    const shaky: EtcdKv = {
      get: (key) => (isAway ? Promise.reject(new Error('away')) : client.get(key)),
      read: (prefix) => (isAway ? Promise.reject(new Error('away')) : client.read(prefix)),
      commit: (...all) => (isAway ? Promise.reject(new Error('away')) : client.commit(...all)),
      watch: (...all) => client.watch(...all),
    };
    const disk = new MemoryDisk();
    const list = await replica(shaky, disk);
    await leads(list);
    list.put(sampleHeld(1));
    await list.decide([{ ...sampleHeld(1), decision: 'keep' }]);
    isAway = true;
    const approved = { ...sampleHeld(1), decision: 'approved' } as const;
    const refused = { code: 'cluster.undecided' };
    await expect(list.decide([approved])).rejects.toMatchObject(refused);
    await shows(list, [{ ...sampleHeld(1), decision: 'keep' }]);
    // Restarted without etcd, it shows what it saw last.
    await poll(() => [...disk.held.values()][0]?.decision === 'keep' || undefined, 60_000);
    list.close();
    const again = await replica(shaky, disk);
    await shows(again, [{ ...sampleHeld(1), decision: 'keep' }]);
    await expect(again.decide([approved])).rejects.toMatchObject(refused);
    isAway = false;
    expect(await again.decide([approved])).toEqual([approved]);
  });

  it('send no decision to an etcd without a quorum, which would apply it later', async () => {
    await empty();
    let hasQuorum = true;
    const lacking = (): Promise<never> => Promise.reject(new Error('no quorum'));
    const late: EtcdKv = {
      get: (key) => (hasQuorum ? client.get(key) : lacking()),
      read: (prefix) => (hasQuorum ? client.read(prefix) : lacking()),
      commit: (...all) => client.commit(...all).then((done) => (hasQuorum ? done : lacking())),
      watch: (...all) => client.watch(...all),
    };
    const list = await replica(late);
    await leads(list);
    list.put(sampleHeld(1));
    expect(await list.flushed(5_000)).toBe(true);
    hasQuorum = false;
    await expect(list.decide([{ ...sampleHeld(1), decision: 'approved' }])).rejects.toMatchObject({
      code: 'cluster.undecided',
    });
    const other = await replica();
    await poll(() => other.all.size || undefined, 60_000);
    expect([...other.all.values()]).toEqual([sampleHeld(1)]);
  });

  it('notice a watch that has gone silent', async () => {
    await empty();
    const withoutWatch: EtcdKv = {
      get: (key) => client.get(key),
      read: (prefix) => client.read(prefix),
      commit: (...all) => client.commit(...all),
      watch: () => ({ stop: () => undefined }),
    };
    const [leader, follower] = [await replica(), await replica(withoutWatch)];
    await shows(follower, []);
    await leads(leader);
    leader.put(sampleHeld(1));
    await shows(follower, [sampleHeld(1)]);
  });

  it('leave alone what was not written by a syncer', async () => {
    await empty();
    const key = heldKey(sampleHeld(1).id);
    await client.commit([], [{ type: 'put', key, value: 'no removal' }]);
    const list = await replica();
    await leads(list);
    list.put(sampleHeld(1));
    list.put(sampleHeld(2));
    const both = [sampleHeld(1), sampleHeld(2)].map(
      (held) => ({ ...held, decision: 'approved' }) as const,
    );
    // The first one keeps waiting.
    expect(await list.decide(both)).toEqual(both.slice(1));
    await shows(list, [sampleHeld(1), ...both.slice(1)]);
    expect(Buffer.from((await client.get(key)).entry?.value ?? []).toString()).toBe('no removal');
  });
});
