// The etcd of a cluster with real etcd processes: two of three replicas found it at once, the
// third one joins, members are killed, and one returns without its data. The gossip between the
// replicas is simulated.
// @module-tag etcd

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createEtcdClient, type EtcdClient } from '../../daemon/support/etcd/client.ts';
import { startEtcdMember, type EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import { peerUrlOf } from '../../daemon/ha/etcd-member/peers.ts';
import { findEtcd } from '../../daemon/ha/etcd-member/binary.ts';
import { createBootstrap, type Bootstrap } from '../../daemon/ha/etcd-member/bootstrap.ts';
import type { GossipPool, PoolMember } from '../../daemon/mesh/gossip/pool.ts';
import { writeTags } from '../../daemon/mesh/directory/tags.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { damages } from '../support/etcd-damage.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';

const parts = { clock: systemClock, random: systemRandom, logger: silentLogger };

interface Replica {
  readonly directory: string;
  readonly member: EtcdMember;
  readonly client: EtcdClient;
  readonly bootstrap: Bootstrap;
  stop(): Promise<void>;
}

const root = mkdtempSync(path.join(tmpdir(), 'syncer-cluster-'));
const ports = new Map<string, number>();
const alive = new Map<string, { client: EtcdClient | undefined }>();
const handlers = new Map<string, Parameters<GossipPool['answer']>[1]>();
const running = new Map<string, Replica>();

function memberOf(name: string): PoolMember {
  const tags = writeTags({
    cluster: 'west',
    registry: 'r',
    rpcPort: 1,
    tls: false,
    api: 1,
    clusterPort: ports.get(name) ?? 0,
  });
  const fields = {
    address: '127.0.0.1',
    port: 1,
    status: 'alive',
    roundTripMs: 1,
    sinceMs: 0,
  } as const;
  return { name, tags, ...fields };
}

/** `version` is the version that it claims to have, if not its own. */
async function start(name: string, version?: string): Promise<Replica> {
  const directory = path.join(root, name);
  const self = { client: undefined as EtcdClient | undefined };
  const stopping = new AbortController();
  alive.set(name, self);
  const pool = {
    answer: (_name: string, handler: Parameters<GossipPool['answer']>[1]) =>
      void handlers.set(name, handler),
    async query(query: string, payload: Uint8Array, options: { filterNodes?: readonly string[] }) {
      expect(payload.length).toBeLessThan(1_024);
      const asked = (options.filterNodes ?? []).filter((node) => alive.has(node));
      const responses = await Promise.all(
        asked.map(async (from) => ({
          from,
          payload: await handlers.get(from)?.({ name: query, payload, from: name }),
        })),
      );
      return { responses: responses.filter((one) => one.payload !== undefined) };
    },
  } as unknown as GossipPool;
  const bootstrap = createBootstrap({
    cluster: 'west',
    node: name,
    pool,
    directory,
    ...parts,
    replicas: () => [...alive.keys()].sort().map(memberOf),
    etcd: () => self.client,
    version: async () => version ?? (await findEtcd('etcd')).version,
    signal: stopping.signal,
  });
  await bootstrap.initialCluster();
  const member = await startEtcdMember(
    {
      program: () => 'etcd',
      directory,
      name,
      listenHost: '127.0.0.1',
      token: 'west',
      bootstrap,
      failed: (error) => expect(error).toBeUndefined(),
      peerUrl: peerUrlOf(memberOf(name), false),
    },
    parts,
  );
  const client = createEtcdClient({ endpoints: [member.clientUrl] });
  self.client = client;
  const replica = {
    directory,
    member,
    client,
    bootstrap,
    async stop() {
      stopping.abort();
      alive.delete(name);
      client.close();
      await member.stop();
    },
  };
  running.set(name, replica);
  return replica;
}

const names = async (client: EtcdClient): Promise<string[]> =>
  (await client.members()).map(({ name }) => name).sort();

/** Waits until etcd accepts a write through this member. */
async function takesWrites(client: EtcdClient, value: string): Promise<void> {
  await poll(async () => {
    await client.commit([], [{ type: 'put', key: '/probe', value }]);
    return true;
  }, 60_000);
}

async function reads(client: EtcdClient, value: string): Promise<void> {
  await poll(async () => {
    const { entry } = await client.get('/probe');
    return entry !== undefined && Buffer.from(entry.value).toString() === value ? true : undefined;
  }, 60_000);
}

const idOf = async (name: string): Promise<string | undefined> =>
  (await running.get('one')!.client.members()).find((one) => one.name === name)?.id;

/** Stops a replica once it knows that its member has data. Returns its directory, and the id of that member. */
async function stopSettled(name: string) {
  const replica = running.get(name)!;
  await takesWrites(replica.client, 'before');
  replica.bootstrap.noteRunning();
  const id = await poll(() => idOf(name), 60_000);
  await replica.stop();
  return { id, directory: replica.directory, folder: path.join(replica.directory, 'member') };
}

describe('the etcd of a cluster', () => {
  beforeAll(async () => {
    for (const name of ['one', 'two', 'three', 'four']) ports.set(name, await freePort());
  });
  afterAll(async () => {
    for (const replica of running.values()) await replica.stop();
    rmSync(root, { recursive: true, force: true });
  });

  it('starts with two members, takes in a third only of a similar version, and refuses a fourth', async () => {
    const [one, two] = await Promise.all([start('one'), start('two')]);
    await takesWrites(one.client, 'founded');
    await reads(two.client, 'founded');
    expect(await names(two.client)).toEqual(['one', 'two']);
    const running = (await findEtcd('etcd')).version;
    await expect(start('three', '3.99.0')).rejects.toMatchObject({
      code: 'etcd.apart',
      parameters: { node: 'three', version: '3.99.0', other: running },
    });
    expect(await names(one.client)).toEqual(['one', 'two']);
    const three = await start('three');
    await reads(three.client, 'founded');
    await poll(
      async () => ((await names(one.client)).includes('three') ? true : undefined),
      60_000,
    );
    await expect(start('four')).rejects.toMatchObject({ code: 'cluster.fourth-replica' });
    alive.delete('four');
  });

  it(
    'restarts a killed member with its data, while the others continue',
    { tags: 'posix' },
    async () => {
      const { directory, client } = running.get('two')!;
      const pid = Number(readFileSync(path.join(directory, 'etcd.pid'), 'utf8'));
      expect(
        execFileSync('ps', ['-o', 'comm=', '-p', String(pid)])
          .toString()
          .trim(),
      ).toBe('etcd');
      process.kill(pid, 'SIGKILL');
      await takesWrites(running.get('one')!.client, 'meanwhile');
      await reads(client, 'meanwhile');
      expect(await names(client)).toEqual(['one', 'three', 'two']);
    },
  );

  it('restarts as the same member, never as a new cluster', async () => {
    await running.get('three')!.stop();
    await takesWrites(running.get('one')!.client, 'without three');
    await expect(start('three', '3.99.0')).rejects.toMatchObject({ code: 'etcd.data-apart' });
    const again = await start('three');
    await reads(again.client, 'without three');
  });

  it('writes nothing to its log for the question whether it is full', async () => {
    const { client, member } = running.get('one')!;
    const entries = async () =>
      /^etcd_server_proposals_committed_total (\d+)/m.exec(
        await (await fetch(`${member.clientUrl}/metrics`)).text(),
      )?.[1];
    const before = Number(await entries());
    for (let count = 0; count < 50; count += 1) expect(await client.isFull()).toBe(false);
    // An election would write an entry too.
    expect(Number(await entries()) - before).toBeLessThan(10);
  });

  it('keeps a member whose port is taken', async () => {
    const { id, folder } = await stopSettled('three');
    const other = createServer((socket) => socket.destroy()).listen(
      ports.get('three'),
      '127.0.0.1',
    );
    const { member, client } = await start('three');
    expect(await poll(() => member.error, 60_000)).toContain('bind');
    expect(member.damage).toBeUndefined();
    other.close();
    await reads(client, 'before');
    expect([await idOf('three'), existsSync(`${folder}.removed`)]).toEqual([id, false]);
  });

  it('sets damaged data aside only when the others have a quorum', async () => {
    const { id, folder } = await stopSettled('three');
    await running.get('two')!.stop();
    damages['empty-log'](folder);
    const { member, client, directory } = await start('three');
    const crashes = () =>
      readFileSync(path.join(directory, 'etcd.log'), 'utf8').split(member.damage ?? '\0').length -
      1;
    const first = await poll(() => crashes() || undefined, 60_000);
    // It has asked the others in between.
    await poll(() => crashes() > first || undefined, 60_000);
    expect(existsSync(`${folder}.removed`)).toBe(false);
    await start('two');
    await reads(client, 'before');
    expect(await idOf('three')).not.toBe(id);
    expect([member.damage, existsSync(`${folder}.removed`)]).toEqual([undefined, true]);
  });

  const faults = {
    ...(process.env.TEST_NIGHTLY === '1' ? damages : { 'no-log': damages['no-log'] }),
    'cut-formation': (folder: string) => truncateSync(path.join(folder, '../formation.json'), 40),
  };
  it.each(Object.entries(faults))('replaces a member after %s', async (_, damage) => {
    const { id, folder, directory } = await stopSettled('three');
    damage(folder);
    await reads((await start('three')).client, 'before');
    expect(await idOf('three')).not.toBe(id);
    const folders = readdirSync(directory).filter((name) => name.startsWith('member'));
    expect(folders).toEqual(['member', 'member.removed']);
  });

  it('takes back a replica that has lost its data directory', async () => {
    const lost = running.get('three')!;
    await lost.stop();
    rmSync(lost.directory, { recursive: true });
    await takesWrites(running.get('one')!.client, 'lost one');
    const again = await start('three');
    await reads(again.client, 'lost one');
    expect(await names(again.client)).toEqual(['one', 'three', 'two']);
  });

  it('takes back a member that was removed while it was running', async () => {
    const [one, three] = [running.get('one')!, running.get('three')!];
    const { id } = (await one.client.members()).find(({ name }) => name === 'three')!;
    // etcd removes nobody until it has heard from all of them for five seconds.
    await poll(async () => {
      await one.client.removeMember(id);
      return true;
    }, 60_000);
    await poll(async () => {
      const again = (await one.client.members()).find(({ name }) => name === 'three');
      return again !== undefined && again.id !== id ? true : undefined;
    }, 60_000);
    await takesWrites(one.client, 'taken out');
    await reads(three.client, 'taken out');
  });

  it('never restarts from nothing a member that did not take part in the bootstrap', async () => {
    // Like a replica that lost its data before it could ask: the others know what was decided.
    const three = running.get('three')!;
    await three.stop();
    rmSync(three.directory, { recursive: true });
    for (const name of ['one', 'two']) await running.get(name)!.stop();
    const starting = start('three');
    const others = await Promise.all([start('one'), start('two')]);
    await takesWrites(others[0].client, 'all were away');
    const again = await starting;
    await reads(again.client, 'all were away');
    const bootstrap = JSON.parse(
      readFileSync(path.join(again.directory, 'formation.json'), 'utf8'),
    ) as { formed: { initialState: string } };
    expect(bootstrap.formed.initialState).toBe('existing');
  });

  it('says what to do if two of three have lost their data', async () => {
    for (const replica of running.values()) await replica.stop();
    for (const name of ['two', 'three']) rmSync(running.get(name)!.directory, { recursive: true });
    const one = await start('one');
    expect(one.bootstrap.permanentError).toBeUndefined();
    const others = [start('two'), start('three')];
    await poll(() => one.bootstrap.permanentError, 60_000);
    expect(one.bootstrap.permanentError).toContain(`three, two came without the data of this etcd`);
    expect(one.bootstrap.permanentError).toContain(`delete ${one.directory}`);
    await one.stop();
    rmSync(one.directory, { recursive: true });
    const again = await start('one');
    await Promise.all(others);
    await takesWrites(again.client, 'founded anew');
  });

  it('needs an existing etcd', async () => {
    await expect(findEtcd('/nowhere/etcd')).rejects.toMatchObject({ code: 'etcd.missing' });
    await expect(findEtcd('true')).rejects.toMatchObject({ code: 'etcd.unsupported' });
    expect((await findEtcd('etcd')).version).toMatch(/^3\./);
  });
});
