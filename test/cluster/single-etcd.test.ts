// A single syncer with `--etcd-addr`, beside a real etcd that is missing at first, and later loses its data.
// @module-tag etcd

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { readMappings } from '../../daemon/store/etcd/mapping-snapshot.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { startApplications } from '../support/application.ts';
import { startDaemon, type DaemonOptions } from '../support/daemon.ts';
import { daemonState } from '../support/daemon-state.ts';
import { freePort } from '../support/free-port.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { askSyncer } from '../support/run-syncer.ts';

const patient = { timeout: 60_000, interval: 200 };

it('keeps the mapping in etcd, and syncs without it', { timeout: 240_000 }, async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'syncer-single-etcd-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const member = await startLoneEtcd(path.join(root, 'etcd'));
  const client = createEtcdClient({ endpoints: [member.clientUrl] });
  const labs = await Promise.all([startLabRegistry(), startLabRegistry()]);
  const applications = startApplications(labs[0].url);
  const orders = await applications.service({ serviceName: 'orders' });
  for (let count = 0; count < 3; count += 1) await applications.instance(orders);
  const origin = await startDaemon({ cluster: 'shanghai', registries: [labs[0].url] });
  onTestFinished(async () => {
    client.close();
    applications.stop();
    await Promise.all([origin.stop(), member.stop(), ...labs.map((lab) => lab.close())]);
  });
  const dataDir = path.join(root, 'beijing');
  const start = async (flags: readonly string[], others: Partial<DaemonOptions> = {}) => {
    const options = { cluster: 'beijing', registries: [labs[1].url], join: [origin.gossip] };
    const daemon = await startDaemon({ ...options, dataDir, flags, ...others });
    onTestFinished(async () => {
      await daemon.stop();
    });
    return daemon;
  };
  const check = async () => (await askSyncer(dataDir, ['status', '--check'])).code;
  const condition = async () =>
    (await daemonState(dataDir)).summary?.conditions.find(({ code }) => code.startsWith('mapping'));

  const missing = ['--etcd-addr', `http://127.0.0.1:${await freePort()}`];
  const without = await start(missing);
  await expect.poll(condition, patient).toMatchObject({ severity: 'warning' });
  await expect
    .poll(async () => (await daemonState(dataDir)).summary?.overall, patient)
    .toBe('in-sync');
  await expect.poll(check, patient).not.toBe(0);
  await without.stop();

  const etcd = ['--etcd-addr', member.clientUrl];
  const daemon = await start(etcd);
  const stored = async () => (await readMappings(client)).mappings.length;
  await expect.poll(stored, patient).toBe(3);
  const { identity } = await daemonState(dataDir);
  expect(identity?.mappingEtcd).toEqual({ addresses: [member.clientUrl], current: true });

  const keys = (await client.read('/')).entries;
  await client.commit(
    [],
    keys.map(({ key }) => ({ type: 'delete', key })),
  );
  await expect.poll(stored, patient).toBe(3);
  await daemon.stop();

  // Without its registry, only etcd knows the mapping.
  for (const file of ['state.db', 'state.db-wal'])
    rmSync(path.join(dataDir, file), { force: true });
  await labs[1].close();
  const { log } = await start(etcd);
  await expect
    .poll(() => log.find(({ msg }) => msg === 'the mapping was read from etcd')?.mappings, patient)
    .toBe(3);
});
