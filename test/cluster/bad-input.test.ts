// Wrong input for a cluster: something else instead of an etcd, one that rejects us, or one with foreign
// values; another registry, a port in use, one replica too few. Each is reported, and nothing is lost.
// Real daemons, a real etcd.
// @module-tag etcd

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Etcd3 } from 'etcd3';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createEtcdClient, type EtcdClient } from '../../daemon/support/etcd/client.ts';
import type { EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import { leaderKey } from '../../daemon/ha/keys.ts';
import { factsKey } from '../../daemon/store/etcd/mapping.ts';
import { sampleMapping } from '../../daemon/store/store-contract.fixture.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { poll } from '../support/poll.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

let root: string;
let registry: TestRegistry;
let etcd: EtcdMember;
let client: EtcdClient;
const running: TestDaemon[] = [];

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-bad-'));
  registry = await startRegistry('lab');
  etcd = await startLoneEtcd(path.join(root, 'etcd'));
  client = createEtcdClient({ endpoints: [etcd.clientUrl] });
}, 120_000);
afterEach(async () => {
  await Promise.all(running.splice(0).map((daemon) => daemon.stop()));
}, 60_000);
afterAll(async () => {
  client.close();
  await etcd.stop();
  await registry.close();
  rmSync(root, { recursive: true, force: true });
}, 60_000);

interface StartOptions {
  readonly flags?: readonly string[];
  readonly port?: number;
  readonly registry?: string;
  readonly env?: Readonly<Record<string, string>>;
}

async function start(
  node: string,
  { flags = [], port, registry: at, env }: StartOptions,
): Promise<TestDaemon> {
  const daemon = await startDaemon({
    cluster: 'beijing',
    node,
    registries: [at ?? registry.url],
    // A new one for a second try.
    dataDir: mkdtempSync(path.join(root, `${node}-`)),
    join: running.slice(0, 1).map(({ gossip }) => gossip),
    flags: [
      ...['--mode', 'cluster', '--profile', 'local'],
      ...['--cluster-port', String(port ?? (await freePort())), ...flags],
    ],
    ...(env === undefined ? {} : { env }),
  });
  running.push(daemon);
  return daemon;
}

/** Waits until `syncer replicas` prints this, and returns its exit code. */
function says({ dataDir }: TestDaemon, words: RegExp): Promise<number> {
  return poll(
    async () => {
      const { out, error, code } = await askSyncer(dataDir, ['replicas']);
      expect(out.replaceAll(/\s+/g, ' ') + error).toMatch(words);
      return { code };
    },
    100_000,
    500,
  ).then(({ code }) => code);
}

/** Waits until the daemon ends by itself, and returns the reason that it gives. */
async function endsBecause(daemon: TestDaemon): Promise<string> {
  const said = await poll(
    () => daemon.log.find(({ level, part }) => level === 'error' && part === 'cluster')?.msg,
    60_000,
  );
  await poll(() => daemon.log.find(({ msg }) => msg === 'stopped'), 60_000);
  return said;
}

describe('a replica reports', () => {
  it('that its etcd cannot be reached, or is not an etcd', async () => {
    const nowhere = `http://127.0.0.1:${await freePort()}`;
    const [unreached, other] = await Promise.all([
      start('syncer011', { flags: ['--etcd-addr', nowhere] }),
      start('syncer012', { flags: ['--etcd-addr', registry.url] }),
    ]);
    expect(await says(unreached, /leads: etcd does not answer \(\S+ refused the connection/)).toBe(
      1,
    );
    expect(await says(other, /leads: etcd does not answer \(Protocol error\)/)).toBe(1);
  }, 240_000);

  it('that a mapping is unreadable, and leaves it alone; refuses a replica of another registry', async () => {
    const key = factsKey(sampleMapping(1));
    await client.commit([], [{ type: 'put', key, value: 'no protobuf \u00ff' }]);
    const flags = ['--etcd-addr', etcd.clientUrl];
    const first = await start('syncer011', { flags });
    expect(await says(first, /syncer011 leads.* 1 mapping in etcd is unreadable and ignored/)).toBe(
      0,
    );
    const elsewhere = 'http://127.0.0.1:1';
    expect(await endsBecause(await start('syncer012', { flags, registry: elsewhere }))).toMatch(
      /^syncer011, .* uses a different registry/,
    );
    expect(Buffer.from((await client.get(key)).entry?.value ?? []).toString()).toMatch(
      /^no protobuf/,
    );
  }, 240_000);

  it('that somebody else has overwritten the record of the leader', async () => {
    await client.commit([], [{ type: 'put', key: leaderKey, value: 'mine' }]);
    const daemon = await start('syncer011', { flags: ['--etcd-addr', etcd.clientUrl] });
    expect(await says(daemon, /contains something at \S*leader that no syncer has written/)).toBe(
      1,
    );
    expect(Buffer.from((await client.get(leaderKey)).entry?.value ?? []).toString()).toBe('mine');
    await client.commit([], [{ type: 'delete', key: leaderKey }]);
    expect(await says(daemon, /syncer011 leads/)).toBe(0);
  }, 240_000);

  it('that its etcd member has no port, and that two members are too few', async () => {
    // Not an etcd: it closes every connection.
    const taken = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    const { port } = taken.address() as { port: number };
    const first = await start('syncer021', {});
    expect(await says(first, /needs two replicas to start, and there is 1/)).toBe(1);
    const second = await start('syncer022', { port });
    expect(await says(second, /address already in use/)).toBe(1);
    await new Promise((resolve) => taken.close(resolve));
    // The two continue without a third one for any length of time.
    const few = /^syncer02[12] leads.*No machine may fail now: 2 of 2 etcd members answer/;
    expect(await says(first, few)).toBe(0);
    expect(await says(second, few)).toBe(0);
  }, 240_000);

  it('that etcd rejects its password', async () => {
    const control = new Etcd3({ hosts: etcd.clientUrl });
    await control.auth.userAdd({ name: 'root', password: 'secret' });
    await control.auth.roleAdd({ name: 'root' });
    await control.auth.userGrantRole({ user: 'root', role: 'root' });
    await control.auth.authEnable();
    control.close();
    const daemon = await start('syncer011', {
      flags: ['--etcd-addr', etcd.clientUrl],
      env: {
        SYNCER_CLUSTER_ETCD_CREDENTIALS_USER: 'root',
        SYNCER_CLUSTER_ETCD_CREDENTIALS_PASSWORD: 'wrong',
      },
    });
    expect(await says(daemon, /which replica .* leads: .*authentication failed/)).toBe(1);
    expect(daemon.log.every((line) => !JSON.stringify(line).includes('wrong'))).toBe(true);
  }, 240_000);
});
