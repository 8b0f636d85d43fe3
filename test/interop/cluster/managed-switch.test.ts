// A manager takes a site from one syncer to three, manages it without a quorum, and takes it back to one.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { ask } from '../../support/encrypted-site.ts';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startRegistry } from '../../support/registry.ts';

const patience = { timeout: 120_000, interval: 500 };

async function start(folder: string, node: string, settings: object = {}): Promise<TestDaemon> {
  const dataDir = join(folder, node);
  const own = {
    'cluster.port': await freePort(),
    'registry.addresses': `http://127.0.0.1:${await freePort()}`,
  };
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'settings.yaml'), JSON.stringify({ ...own, ...settings }));
  const isLeftOut = (word = ''): boolean => word === '--cluster-name' || word === '--sc-addr';
  const daemon = await startDaemon({
    cluster: node,
    node,
    dataDir,
    registries: [],
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    wrap: (words) => words.filter((word, at) => !isLeftOut(word) && !isLeftOut(words[at - 1])),
  });
  onTestFinished(async () => {
    await daemon.stop();
  });
  return daemon;
}

async function setAndRestart(
  client: ControlClient,
  { log }: TestDaemon,
  key: string,
  value: string,
) {
  const { version } = await poll(() => client.call('getConfig', {}), patience.timeout, 500);
  const changes = [{ key, valueJson: JSON.stringify(value) }];
  const { problems } = await client.call('applyConfig', { expectedVersion: version, changes });
  expect(problems).toEqual([]);
  const from = log.length;
  await client.call('restart', {});
  await poll(() => log.slice(from).find(({ msg }) => msg === 'ready'), patience.timeout);
}

it('switches to three syncers and back from afar', { tags: 'etcd', timeout: 600_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const [ops, first, second, third] = await Promise.all([
    start(folder, 'ops', { clusterName: 'ops', 'registry.kind': 'none' }),
    start(folder, 'first', {
      clusterName: 'lab',
      'registry.addresses': registry.url,
      'notify.secret': 'hunter22',
    }),
    start(folder, 'second'),
    start(folder, 'third'),
  ]);
  await ask(ops.dataDir, 'join', (await ask<{ code: string }>(first.dataDir, 'invite')).code);
  await ask(first.dataDir, 'managers', 'allow', 'ops', '--role', 'admin', '--yes');
  const own = await connectControl(controlAddress(ops.dataDir), { version: 'test' });
  onTestFinished(() => own.close());
  const remote = own.at({ site: 'lab', node: 'first' });
  const phase = async () => (await remote.call('getReplicaSetup', {})).phase;
  const cluster = () => remote.call('getCluster', {});
  await expect.poll(phase, patience).toBe('alone');

  const { codes, withheld } = await remote.call('inviteReplicas', { addresses: [] });
  expect(withheld).toBe('notify.secret');
  await Promise.all([second, third].map(({ dataDir }, at) => ask(dataDir, 'join', codes[at]!)));
  expect(readFileSync(join(second.dataDir, 'settings.yaml'), 'utf8')).not.toContain('hunter22');
  await setAndRestart(own.at({ site: 'lab', node: 'second' }), second, 'notify.secret', 'hunter22');
  await poll(() => remote.call('switchToCluster', {}), patience.timeout, 1_000);
  await expect.poll(phase, patience).toBe('replica');

  const invite = <Result>(node: string, ...flags: string[]) =>
    ask<Result>(ops.dataDir, 'invite', '--at', `lab/${node}`, ...flags);
  const { id } = await invite<{ id: string }>('second', '--uses', '2', '--limited');
  await expect
    .poll(() => invite('first', '--list'), patience)
    .toMatchObject({
      invitations: [{ id, node: 'second', uses: 2, limited: true }],
      missingReplicas: [],
    });
  await invite('third', '--revoke', id);
  expect(await invite('second', '--list')).toMatchObject({ invitations: [] });

  const atAll = (...words: string[]) =>
    askSyncer(ops.dataDir, [...words, '--at', 'all', '--yes', '--json']);
  const resultOf = async (...words: string[]) => {
    const { code, out } = await atAll(...words);
    return { code, ...JSON.parse(out).sites[0].result };
  };
  const nodes = expect.arrayContaining(['first', 'second', 'third']);
  const fileOf = ({ dataDir }: TestDaemon) => readFileSync(join(dataDir, 'settings.yaml'), 'utf8');
  await expect.poll(cluster, patience).toMatchObject({ oneMayFail: true });
  expect(await resultOf('config', 'set', 'canary.everySeconds=77')).toMatchObject({
    code: 0,
    nodes,
  });
  for (const daemon of [first, second, third]) expect(fileOf(daemon)).toContain('77');
  expect(await resultOf('restart')).toMatchObject({ code: 0, restarted: true, nodes });
  await expect
    .poll(() => resultOf('config', 'set', 'notify.secret=hunter33'), patience)
    .toMatchObject({ code: 0, nodes });
  for (const daemon of [first, second, third]) expect(fileOf(daemon)).toContain('hunter33');

  await Promise.all([second.stop(), third.stop()]);
  await expect(remote.call('revokeInvitation', { id })).rejects.toMatchObject({
    code: 'invite.replica-away',
  });
  await setAndRestart(remote, first, 'canary.everySeconds', '78');
  await expect.poll(cluster, patience).toMatchObject({ mode: 'cluster', oneMayFail: false });
  await setAndRestart(remote, first, 'mode', 'single');
  await expect.poll(cluster, patience).toMatchObject({ mode: 'single' });
});
