// The cells that only real daemons prove: a disk that is really full, the exit codes, and a closed site without its data.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import type { ClusterState, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startDaemon, type DaemonOptions } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { lose, newDataDir } from './disk.ts';

const patience = { timeout: 90_000, interval: 250 };

async function startSite(cluster: string, dataDir: string, more: Partial<DaemonOptions> = {}) {
  const lab = await startLabRegistry({ name: cluster });
  onTestFinished(() => lab.close());
  const options = {
    cluster,
    node: cluster,
    registries: [lab.url],
    dataDir,
    flags: ['--profile', 'local'],
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    ...more,
  };
  const site = {
    daemon: await startDaemon(options),
    async startAgain(changed: Partial<DaemonOptions> = {}) {
      site.daemon = await startDaemon({ ...options, ...changed });
    },
  };
  onTestFinished(async () => {
    await site.daemon.stop();
  });
  return site;
}

async function json<Answer>(dataDir: string, ...words: string[]): Promise<Answer> {
  const { out, error } = await askSyncer(dataDir, [...words, '--json']);
  return JSON.parse(out === '' ? error : out) as Answer;
}
const stateOf = (dataDir: string): Promise<State> => json(dataDir, 'status');
const conditionsOf = async (dataDir: string): Promise<string[]> =>
  (await stateOf(dataDir)).summary?.conditions.map(({ code }) => code) ?? [];
async function connectedTo(dataDir: string): Promise<string[]> {
  const peers = (await stateOf(dataDir)).peers?.peers ?? [];
  return peers.filter(({ link }) => link === 'connected').map(({ cluster }) => cluster);
}

/** Over the control API, so that the join does not wait for the inviter's restart. */
async function connect(inviter: string, guest: string): Promise<void> {
  const from = await connectControl(controlAddress(inviter), { version: 'test' });
  const to = await connectControl(controlAddress(guest), { version: 'test' });
  try {
    const { code } = await from.call('invite', { addresses: [] }, patience.timeout);
    await to.call('joinPool', { code }, patience.timeout);
  } finally {
    from.close();
    to.close();
  }
  await expect.poll(() => connectedTo(guest), patience).toHaveLength(1);
}

it('a closed site that has lost its data directory stays closed, and joins again', async () => {
  const [a, b, outside] = [newDataDir(), newDataDir(), newDataDir()];
  const [, lost] = await Promise.all([startSite('a', a), startSite('b', b)]);
  await connect(a, b);
  await lost.daemon.stop();
  lose(b);
  await lost.startAgain();
  const outsider = await startSite('outsider', outside, { join: [lost.daemon.gossip] });
  await expect.poll(async () => (await conditionsOf(outside)).join(), patience).toContain('join-');
  await outsider.daemon.stop();
  const { pool, members } = await stateOf(b);
  expect([pool?.standing, members?.members.map(({ name }) => name)]).toEqual(['waiting', ['b']]);
  const status = await askSyncer(b, ['status', '--check']);
  expect(status.code).toBe(1);
  expect(status.out).toContain('waits for an invitation');

  await json(a, 'expel', 'b', '--yes');
  await connect(a, b);
}, 400_000);

/** Mounts a small disk over a directory, in a mount namespace that ends with the test. */
async function smallDisk(directory: string) {
  const script = 'mount -t tmpfs -o size=8m tmpfs "$0" && echo mounted && exec cat';
  const holder = spawn('unshare', ['--mount', 'sh', '-c', script, directory]);
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, 'data');
  return {
    /** The directory as this process reaches it. */
    path: `/proc/${holder.pid}/root${directory}`,
    wrap: (command: readonly string[]) => [
      'nsenter',
      `--mount=/proc/${holder.pid}/ns/mnt`,
      ...command,
    ],
  };
}

it(
  'on a full disk, restrictions hold at once and no command claims success',
  { tags: 'linux', timeout: 400_000 },
  async ({ skip }) => {
    const [mountPoint, stolen] = [newDataDir(), newDataDir()];
    const probe = spawnSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', mountPoint]);
    if (probe.status !== 0) skip('a mount namespace needs root and util-linux');
    const { path: a, wrap } = await smallDisk(mountPoint);
    const [site, thief] = await Promise.all([
      startSite('a', mountPoint, { wrap }),
      startSite('stolen', stolen),
    ]);
    await connect(a, stolen);
    await expect.poll(() => connectedTo(a), patience).toEqual(['stolen']);
    await json(a, 'token', 'create', '--name', 'script', '--role', 'viewer');
    await thief.daemon.stop('SIGKILL');

    const filler = join(a, 'filler');
    const ending = async (...words: string[]): Promise<string> => {
      // The daemon frees a little when it removes a file.
      expect(() => writeFileSync(filler, Buffer.alloc(8 << 20), { flag: 'a' })).toThrow('ENOSPC');
      const { code, out, error } = await askSyncer(a, [...words, '--json']);
      return `${code} ${/"code": ?"([\w.-]+)"/.exec(out + error)?.[1] ?? ''}`;
    };
    expect(await ending('restart')).toBe('74 store.restart-unsaved');
    expect(await ending('invite')).toBe('74 store.unwritable');
    expect(await ending('token', 'create', '--name', 'new', '--role', 'viewer')).toBe(
      '74 store.unwritable',
    );
    expect(await ending('token', 'revoke', 'script')).toBe('74 store.not-durable');
    expect(await ending('pause', 'stolen')).toBe('74 store.not-durable');
    expect(await ending('expel', 'stolen', '--yes')).toBe('74 store.not-durable');
    expect(await ending('withdraw', '--yes')).toBe('74 store.not-durable');
    expect(await conditionsOf(a)).toContain('store-trouble');
    const expectRestricted = async (): Promise<void> => {
      const { pool, figures } = await stateOf(a);
      expect([pool?.expelled, figures?.withdrawn]).toEqual([['stolen'], true]);
      expect(await json(a, 'token', 'list')).toEqual({ tokens: [] });
    };
    await expectRestricted();

    rmSync(filler);
    await expect.poll(() => conditionsOf(a), patience).not.toContain('store-trouble');
    expect((await askSyncer(a, ['expel', 'stolen', '--yes'])).code).toBe(0);
    await site.daemon.stop('SIGKILL');
    await site.startAgain();
    await expectRestricted();
    expect(await ending('leave')).toBe('74 store.left-unsaved');
  },
);

it(
  'a replica that waits for an invitation does not become the leader',
  { tags: 'etcd' },
  async () => {
    const etcd = await startLoneEtcd(newDataDir());
    onTestFinished(() => etcd.stop());
    const flags = ['--mode', 'cluster', '--etcd-addr', etcd.clientUrl];
    const [waiting, other] = [newDataDir(), newDataDir()];
    await startSite('a', waiting, { flags, node: 'waiting', env: { SYNCER_POOL_CLOSED: 'true' } });
    await expect
      .poll(async () => (await stateOf(waiting)).registry?.state, patience)
      .toBe('answering');
    await startSite('a', other, { flags, node: 'other' });
    const clusterAt = (dataDir: string) => json<ClusterState>(dataDir, 'replicas', 'status');
    await expect.poll(async () => (await clusterAt(other)).leader, patience).toBe('other');
    expect(await clusterAt(waiting)).toMatchObject({ mode: 'cluster', role: 'follower' });
  },
);
