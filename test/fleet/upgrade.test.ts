// Upgrades from afar, with real daemons and the real starter. Each test continues the last. upgrade-failures.test.ts has the
// cases that take minutes.
// @module-tag root

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { appendFile, chmod, copyFile, readFile, writeFile } from 'node:fs/promises';
import { deflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { pinKeys } from '../../daemon/upgrade/installation.ts';
import manifest from '../../package.json' with { type: 'json' };
import { codeOf } from '../../proto/actions/action.ts';
import type { Manifest } from '../../proto/program/manifest.ts';
import { orderText } from '../../proto/program/order.ts';
import { ServerFile } from '../../proto/program/server-file.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { createKey, laterVersion, signed } from '../support/upgrades.ts';
import { startUpgradableSite, type UpgradableSite } from './upgradable-site.ts';

const packaged = manifest.version;
let site: UpgradableSite;
let good: string;
const stops: (() => unknown)[] = [];

beforeAll(async () => {
  // The manager removes the copies of a site as soon as that is gone without having said so.
  site = await startUpgradableSite((stop) => stops.unshift(stop), 'drop');
  good = await site.release('9.1.0');
});
beforeEach(({ onTestFailed }) =>
  onTestFailed(() => console.error(site.service.output.slice(-5_000))),
);
afterAll(async () => {
  for (const stop of stops) await stop();
});

const eventually = <Value>(read: () => Value) =>
  expect.poll(read, { timeout: 90_000, interval: 100 });
const refusal = async (file: string) => (await site.upgrade(file)).error;
const signedManifest = async () => (await (await ServerFile.open(good)).signed())!;
const programs = (...names: string[]) => site.at('data/programs', ...names);

const goBack = (more = `--key ${site.at('ops.key')} --yes --observe 1s`) =>
  site.manageWithKey(`upgrade back --at lab ${more}`);

async function restartAfter(change: () => unknown): Promise<void> {
  await site.local('leave --for 1m');
  await site.service.stop('gracefully');
  await change();
  site.service.start();
}

async function offerChanged(change: (before: Manifest) => object) {
  const before = JSON.parse((await signedManifest()).manifest);
  const text = JSON.stringify({ ...before, ...change(before) });
  const request = { signed: { manifest: text, signatures: [site.key.sign(text)] }, dryRun: false };
  return site.client.call('offerUpgrade', request).catch((error: unknown) => error);
}

it('refuses a file without a signature, or with that of another key or file', async () => {
  const other = await laterVersion(site.installed, '9.0.0');
  expect(await refusal(other)).toMatchObject({ code: 'upgrade.unsigned' });
  await copyFile(`${good}.sig`, `${other}.sig`);
  expect(await refusal(other)).toMatchObject({
    code: 'upgrade.unsigned',
    parameters: { why: 'other' },
  });
  await signed(other, await createKey(site.at('stranger.key')));
  expect(await refusal(other)).toMatchObject({ code: 'upgrade.wrong-key' });
});

it('is off while anybody but root could have pinned the key', async () => {
  await chmod(site.at('keys'), 0o664);
  expect(await refusal(good)).toMatchObject({ code: 'upgrade.off' });
  const pin = () => pinKeys(site.at('keys'), [site.key.publicKey]);
  expect(pin).toThrow(expect.objectContaining({ code: 'upgrade.keys-untrusted' }));
  await chmod(site.at('keys'), 0o600);
  expect([pin(), pin(), statSync(site.at('keys')).mode & 0o777]).toEqual([true, false, 0o644]);
});

it('refuses a changed byte in the manifest or in a piece, and a start without the files', async () => {
  const { manifest: text, signatures } = await signedManifest();
  const changed = { manifest: text.replace('9.1.0', '9.1.1'), signatures };
  await expect(site.client.call('startUpgrade', { signed: changed })).rejects.toMatchObject({
    code: 'upgrade.wrong-key',
    parameters: { why: 'changed' },
  });
  const offer = { signed: { manifest: text, signatures }, dryRun: false };
  const { sha256, length } = (await site.client.call('offerUpgrade', offer)).ranges[0]!;
  const send = (piece: object) =>
    site.client.call('sendProgram', {
      pieces: [{ sha256, offset: 0, data: deflateRawSync(Buffer.alloc(length)), ...piece }],
    });
  await expect(send({})).rejects.toMatchObject({ code: 'upgrade.damaged' });
  await expect(send({ data: deflateRawSync(Buffer.alloc(2 ** 26)) })).rejects.toMatchObject({
    code: 'upgrade.damaged',
  });
  await expect(send({ sha256: '../../keys' })).rejects.toMatchObject({
    code: 'upgrade.not-offered',
  });
  await expect(site.client.call('startUpgrade', offer)).rejects.toMatchObject({
    code: 'upgrade.damaged',
  });
  expect(readdirSync(programs('inbox'))).toEqual([]);
});

it.each(['../../keys', '/etc/passwd', 'daemon/../../x', 'a//b', './a', 'a\\b', 'a\0', ''])(
  'refuses the signed path %j',
  async (path) => {
    expect(await offerChanged(({ files }) => ({ files: [{ ...files[0], path }] }))).toMatchObject({
      code: 'upgrade.unfit',
    });
  },
);

it.each([
  { version: '9.1.0/../..' },
  { processor: 'mips' },
  { storeFormat: 2 },
  { product: 'other' },
])('refuses a signed manifest with %j', async (change) => {
  expect(await offerChanged(() => change)).toMatchObject({ code: 'upgrade.unfit' });
});

it('refuses on a full disk, and on one that runs nothing', async () => {
  const remount = (options: string) =>
    execFileSync('mount', ['-o', `remount,${options}`, site.at('data')]);
  remount('size=40m');
  expect(await refusal(good)).toMatchObject({ code: 'upgrade.no-space' });
  remount('size=256m,noexec');
  expect(await refusal(good)).toMatchObject({
    code: 'upgrade.check-failed',
    parameters: { output: 'EACCES' },
  });
  remount('exec');
});

it('does not switch to a version that refuses the settings, or while those wait for a restart', async () => {
  expect((await refusal(await site.release('9.1.0', 'fails-check'))).text).toContain(
    'peers.relay: unknown key',
  );
  const plan = () => site.manage(`upgrade ${good} --at lab --dry-run`);
  await site.local('config set --yes calls.maxConnections=7');
  await eventually(plan).toMatchObject({
    error: { code: 'upgrade.busy', parameters: { why: 'settings' } },
  });
  await site.local('config rollback');
  await eventually(plan).toMatchObject({ exit: 0, syncers: [{ node: 'lab-1', from: packaged }] });
  await site.expectWorking(packaged);
});

it('goes back from a version that exits with 78, and says why', async () => {
  expect(await site.upgrade(await site.release('9.1.0', 'exits'))).toMatchObject({
    exit: 1,
    outcome: 'undone',
    undone: { reason: 'exited', exit: '78' },
  });
  await site.expectWorking(packaged);
  await eventually(() => site.warning()).toBe(
    'The upgrade of lab-1 was undone. Version 9.1.0 exited with 78. Its last output: the key peers.relay is no longer known',
  );
  expect(existsSync(programs(packaged, '9.1.0'))).toBe(false);
  await site.manage('upgrade dismiss --at lab');
  await eventually(() => site.warning()).toBeUndefined();
});

it('takes no restart and no settings on trial, and goes back if it is stopped then', async () => {
  const upgrading = site.upgrade(good, '3m');
  await eventually(
    async () => (await site.client.call('getUpgrade', {})).trial?.healthyMs,
  ).toBeGreaterThan(0);
  await eventually(async () => (await site.report()).onTrial).toBe(true);
  for (const line of ['restart', 'config set --yes log.level=debug', 'rename other --yes'])
    expect(await site.manage(`${line} --at lab`), line).toMatchObject({
      error: { code: 'upgrade.on-trial' },
    });
  await site.service.stop('gracefully');
  site.service.start();
  expect(await upgrading).toMatchObject({ exit: 1, undone: { reason: 'stopped' } });
  await site.expectWorking(packaged);
});

it('upgrades, sends nothing twice, and has nothing to do the second time', async () => {
  expect(await site.upgrade(good)).toMatchObject({ exit: 0, upgraded: ['lab-1'], sentBytes: 0 });
  await site.expectWorking('9.1.0');
  expect(await site.warning()).toBeUndefined();
  expect(await site.upgrade(good)).toMatchObject({ exit: 0, syncers: [] });
});

it('goes back to the version of the package, which also runs after a restart', async () => {
  expect(await goBack()).toMatchObject({ exit: 0, version: packaged });
  await restartAfter(() => undefined);
  await site.expectWorking(packaged);
  expect(await site.upgrade(await site.release('9.1.1'))).toMatchObject({ exit: 0 });
});

it('upgrades again from there, and keeps only the running version and the former one', async () => {
  for (const version of ['9.2.0-rc.1', '9.2.0']) {
    expect(await site.upgrade(await site.release(version))).toMatchObject({ exit: 0 });
    await site.expectWorking(version);
  }
  await eventually(() => readdirSync(programs(packaged)).sort()).toEqual([
    '9.2.0',
    '9.2.0-rc.1',
    'current',
    'switch.json',
  ]);
  await eventually(() => readdirSync(programs('inbox'))).toEqual([]);
});

it('refuses the replay of an earlier upgrade', async () => {
  expect(await refusal(good)).toMatchObject({ code: 'upgrade.not-newer' });
  await expect(
    site.client.call('startUpgrade', { signed: await signedManifest() }),
  ).rejects.toMatchObject({ code: 'upgrade.not-newer' });
});

async function orderFor(to: string, change: object = {}, key = site.key) {
  const { challenge, version: from } = await site.client.call('getUpgrade', {});
  const text = orderText({ site: 'lab', node: 'lab-1', from, to, challenge, ...change });
  return { challenge, signature: key.sign(text) };
}
const codeOfStart = (request: object) =>
  site.client.call('startUpgrade', request).then(() => 'accepted', codeOf);

it('goes back on no order but a fresh one of its key for this very switch', async () => {
  const former = '9.2.0-rc.1';
  expect(await goBack('--yes')).toMatchObject({ error: { code: 'request.missing-argument' } });
  expect(await codeOfStart({})).toBe('upgrade.stale-order');
  const others = [{ site: 'other' }, { node: 'lab-2' }, { from: '9.1.0' }, { to: packaged }];
  for (const change of [...others, { challenge: 'of another machine' }])
    expect(await codeOfStart({ order: await orderFor(former, change) })).toBe('upgrade.wrong-key');
  const stranger = await createKey(site.at('second-stranger.key'));
  const ofStranger = await orderFor(former, {}, stranger);
  expect(await codeOfStart({ order: ofStranger })).toBe('upgrade.wrong-key');
  // A restore is a restart, too.
  const kept = await orderFor(former);
  await restartAfter(() => undefined);
  await site.expectWorking('9.2.0');
  expect(await codeOfStart({ order: kept })).toBe('upgrade.stale-order');
});

it('goes back also after a failed upgrade, and takes the abandoned version again only with the key', async () => {
  await site.upgrade(await site.release('9.2.1', 'exits'));
  await site.expectWorking('9.2.0');
  expect(await goBack()).toMatchObject({ exit: 0, version: '9.2.0-rc.1', upgraded: ['lab-1'] });
  await site.expectWorking('9.2.0-rc.1');
  expect(await goBack()).toMatchObject({ error: { code: 'upgrade.no-way-back' } });

  const abandoned = await site.release('9.2.0');
  expect(await refusal(abandoned)).toMatchObject({ code: 'upgrade.abandoned' });
  const replayed = await (await ServerFile.open(abandoned)).signed();
  expect(await codeOfStart({ signed: replayed })).toBe('upgrade.abandoned');
  const again = `upgrade ${abandoned} --key ${site.at('ops.key')} --at lab --yes --observe 1s`;
  expect(await site.manageWithKey(again)).toMatchObject({ exit: 0 });
  await site.expectWorking('9.2.0');
});

it('does not go back to a version that is too old, has another store, or is gone', async () => {
  const file = programs(packaged, 'switch.json');
  const text = await readFile(file, 'utf8');
  const changes = { old: { from: '0.5.0' }, store: { storeFormat: 0 }, gone: { from: '9.0.1' } };
  for (const [why, change] of Object.entries(changes)) {
    await writeFile(file, JSON.stringify({ ...JSON.parse(text), ...change }));
    expect((await goBack()).error).toMatchObject({ parameters: { why } });
    const order = await orderFor('9.2.0-rc.1');
    expect(await codeOfStart({ order })).toBe('upgrade.no-way-back');
  }
  await writeFile(file, text);
});

it('refuses a revoked key, also after the loss of tokens.json, and accepts the spare one', async () => {
  const spare = await createKey(site.at('spare.key'));
  await appendFile(site.at('keys'), `${spare.publicKey}\r\n`);
  expect(await site.manage(`upgrade revoke ${site.key.publicKey} --at lab --yes`)).toMatchObject({
    exit: 0,
  });
  await restartAfter(() => writeFile(site.at('data/tokens.json'), ''));
  await eventually(() => site.local('managers allow ops --role admin --yes')).toMatchObject({
    exit: 0,
  });
  await site.expectWorking('9.2.0');
  const next = await site.release('9.3.0');
  expect(await refusal(next)).toMatchObject({
    code: 'upgrade.wrong-key',
    parameters: { why: 'revoked' },
  });
  expect(await site.upgrade(await signed(next, spare))).toMatchObject({ exit: 0 });
  await site.expectWorking('9.3.0');
});

it('does not confirm a version whose key is revoked during its trial', async () => {
  const stolen = await createKey(site.at('stolen.key'));
  await appendFile(site.at('keys'), `${stolen.publicKey}\n`);
  const upgrading = site.startUpgrade(await signed(await site.release('9.3.1'), stolen));
  await eventually(
    async () => (await site.client.call('getUpgrade', {})).trial?.healthyMs,
  ).toBeGreaterThan(0);
  await site.manage(`upgrade revoke ${stolen.publicKey} --at lab --yes`);
  await expect(site.client.call('confirmUpgrade', { version: '9.3.1' })).rejects.toMatchObject({
    code: 'upgrade.revoked',
  });
  await upgrading.vanish();
  await site.service.stop('gracefully');
  site.service.start();
  await site.expectWorking('9.3.0');
});

it('names the way of a daemon that no starter runs', async () => {
  expect(await site.manage(`upgrade ${good} --yes`)).toMatchObject({
    error: { code: 'upgrade.unsupported' },
  });
});

it('gives way to another package', async () => {
  const facts = `${site.installed}/daemon/package.json`;
  await restartAfter(async () =>
    writeFile(facts, (await readFile(facts, 'utf8')).replace(packaged, '9.4.0')),
  );
  await site.expectWorking('9.4.0');
  await eventually(() => existsSync(programs(packaged))).toBe(false);
});

it('skips a site whose registry is down, unless it is told otherwise', async () => {
  const fresh = await createKey(site.at('fresh.key'));
  await appendFile(site.at('keys'), `${fresh.publicKey}\n`);
  const file = await signed(await site.release('9.5.0'), fresh);
  await site.registry.faults({ errorShare: 1 });
  const plan = ['upgrade', file, '--at', 'lab', '--dry-run'];
  await eventually(async () => (await askSyncer(site.manager.dataDir, plan)).out).toContain(
    'Skipped: its registry does not answer',
  );
  expect(await site.upgrade(file)).toMatchObject({ exit: 1, registryDown: true });
  const anyway = await site.manage(`upgrade ${file} --at lab --yes --observe 1s --anyway`);
  expect(anyway).toMatchObject({ exit: 0, upgraded: ['lab-1'] });
});
