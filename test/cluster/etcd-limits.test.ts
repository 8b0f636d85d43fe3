// An etcd as companies run it: JWT tokens, a user with few rights, a quota, and a proxy in the environment.
// @module-tag etcd

import { generateKeyPairSync } from 'node:crypto';
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Etcd3, Range } from 'etcd3';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { createEtcdClient, type EtcdClient } from '../../daemon/support/etcd/client.ts';
import { createEtcdEndpoints } from '../../daemon/ha/etcd-member/endpoints.ts';
import { startMaintenance } from '../../daemon/ha/etcd-member/maintenance.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';

let root: string;
let etcd: ChildProcess;
let endpoint: string;
let control: Etcd3;
let client: EtcdClient;

const put = (key: string, value: string) => client.commit([], [{ type: 'put', key, value }]);

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-limits-'));
  // Nothing listens there.
  const proxy = `http://127.0.0.1:${await freePort()}`;
  for (const name of ['http_proxy', 'https_proxy']) vi.stubEnv(name, proxy);
  const keys = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  });
  writeFileSync(path.join(root, 'jwt.pub'), keys.publicKey);
  writeFileSync(path.join(root, 'jwt.key'), keys.privateKey);
  endpoint = `http://127.0.0.1:${await freePort()}`;
  const peer = `http://127.0.0.1:${await freePort()}`;
  const token = `jwt,pub-key=${root}/jwt.pub,priv-key=${root}/jwt.key,sign-method=RS256,ttl=10m`;
  etcd = spawn(
    'etcd',
    [
      ...['--data-dir', path.join(root, 'data'), '--name', 'alone', '--auth-token', token],
      ...['--listen-client-urls', endpoint, '--advertise-client-urls', endpoint],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', `alone=${peer}`, '--quota-backend-bytes', String(16 * 1024 * 1024)],
    ],
    { stdio: 'ignore' },
  );
  const asked = createEtcdClient({ endpoints: [endpoint] });
  await poll(async () => (await asked.status()).version, 60_000);
  asked.close();
  const open = new Etcd3({ hosts: endpoint });
  for (const name of ['root', 'syncer']) {
    await open.auth.userAdd({ name, password: 'secret' });
    await open.auth.roleAdd({ name });
    await open.auth.userGrantRole({ user: name, role: name });
  }
  await open.role('syncer').grant({ permission: 'Readwrite', range: Range.prefix('/') });
  await open.auth.authEnable();
  open.close();
  const auth = { username: 'root', password: 'secret' };
  control = new Etcd3({ hosts: endpoint, auth });
  client = createEtcdClient({ endpoints: [endpoint], user: 'syncer', password: 'secret' });
}, 90_000);

afterAll(async () => {
  client.close();
  control.close();
  const exited = new Promise((resolve) => etcd.once('exit', resolve));
  etcd.kill('SIGKILL');
  await exited;
  rmSync(root, { recursive: true, force: true });
  vi.unstubAllEnvs();
});

it('continues with a new token when somebody changes the users of etcd', async () => {
  await put('/way', 'here');
  await control.auth.userAdd({ name: 'ada', password: 'x' });
  await put('/way', 'there');
  await control.auth.userAdd({ name: 'bob', password: 'x' });
  expect(await client.grant(30)).not.toBe('');
});

it('reports that the database is full, and makes room if it is allowed to', async () => {
  const asRoot = createEtcdEndpoints({ endpoints: [endpoint], user: 'root', password: 'secret' });
  const maintain = (own: boolean) =>
    startMaintenance({
      etcd: asRoot,
      own,
      replicas: () => [],
      leads: () => false,
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
    });
  const watching = maintain(false);
  try {
    await expect(
      (async () => {
        for (let count = 0; count < 40; count += 1) await put('/large', 'x'.repeat(1_000_000));
      })(),
    ).rejects.toThrow('database space exceeded');
    await poll(() => (watching.view.error?.includes('quota') === true ? true : undefined), 20_000);
    // Our own members compact the history every hour. Here it is done by hand.
    const newer = new Etcd3({ hosts: endpoint, auth: { username: 'root', password: 'secret' } });
    const { header } = await newer.kv.range({ key: Buffer.from('/large') });
    await newer.kv.compact({ revision: header.revision, physical: true });
    newer.close();
    const maintaining = maintain(true);
    await poll(async () => ((await asRoot.isFull()) ? undefined : true), 20_000);
    maintaining.stop();
    await put('/way', 'again');
  } finally {
    watching.stop();
    asRoot.close();
  }
});
