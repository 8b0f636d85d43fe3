// A machine beside a real Consul, whose copies never expire: installed by the line, upgraded from afar, and uninstalled without
// the file. SERVER_FILE names a file to use instead of building one.

import { copyFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { askJson, createEdgeNetwork } from '../../network/edge-sites.ts';
import { createKey, laterVersion, signed } from '../../support/upgrades.ts';
import { startConsul } from '../consul/consul-server.ts';
import { consulMissing } from '../servers/servers.ts';
import { buildPackage, unpacked } from './artifacts.ts';
import { containerUnavailable, startContainer } from './container.ts';

const eventually = <Value>(read: () => Value) =>
  expect.poll(read, { timeout: 90_000, interval: 1_000 });

it('uninstalls a machine with one command', { timeout: 1_200_000 }, async (context) => {
  const missing = containerUnavailable() ?? consulMissing;
  if (missing !== undefined) return context.skip(missing);
  const onEnd = (stop: () => unknown): void =>
    context.onTestFinished(async () => {
      await stop();
    }, 120_000);
  const { internet, start } = createEdgeNetwork(context);
  const folder = await mkdtemp(join(tmpdir(), 'syncer-uninstall-'));
  onEnd(() => rm(folder, { recursive: true }));
  const file = process.env.SERVER_FILE ?? (await buildPackage('server', folder));
  const key = await createKey(join(folder, 'ops.key'));
  const consul = await startConsul({
    data: true,
    flags: [`-client=127.0.0.1 ${internet.ownAddress}`],
  });
  onEnd(() => consul.close());
  const hasCopy = async () =>
    (await (await fetch(`${consul.url}/v1/catalog/services`)).text()).includes('of-ops');
  const ops = await start('ops', internet.addHost());
  const host = internet.addRouter().addHost();
  const { run } = await startContainer(host, folder, onEnd);
  const outcome = (line: string) => run(`${line} 2>&1; echo "exit $?"`);

  // The line leaves no secret in the log of sudo.
  const { line, code } = await askJson<{ line: string; code: string }>(
    ops,
    `invite --program ${file}`,
  );
  const registry = `--registry-kind consul --registry-addr ${internet.ownAddress}:${consul.port}`;
  await run(
    `https_proxy=http://li:sesame@127.0.0.1:9 no_proxy='*' ${line} --cluster-name lab ${registry} --managed-by ops --upgrade-key ${key.publicKey}`,
  );
  expect(await run('sudo cat /etc/default/syncer')).toContain('sesame');
  const logged = await run('sudo journalctl -t sudo');
  expect(logged).toContain('NO_PROXY');
  expect(logged).not.toMatch(new RegExp(`sesame|${code}`));
  await eventually(hasCopy).toBe(true);

  // Every user sees the version that runs.
  const versions = () => run('echo $(syncer --version) $(sudo syncer --version)');
  expect(await versions()).toBe(`${manifest.version} ${manifest.version}`);
  const later = await signed(await laterVersion(await unpacked(file, folder), '9.1.0'), key);
  await askJson(ops, `upgrade ${later} --at lab --yes --observe 1s`);
  expect(await versions()).toBe('9.1.0 9.1.0');

  // The way back to an older file keeps the copies.
  await copyFile(file, join(folder, host.name, 'srv/own.run'));
  await run('sudo sh /srv/own.run --uninstall --keep-copies');
  expect(await hasCopy()).toBe(true);
  await run('sudo sh /srv/own.run && sudo rm /srv/own.run');
  expect(await versions()).toBe(`${manifest.version} ${manifest.version}`);
  await eventually(() => ops.ask('version --at lab')).toContain('/var/lib/syncer');
  await askJson(ops, `upgrade ${later} --at lab --yes --observe 1s`);

  // Nothing is uninstalled while the copies cannot be withdrawn.
  const uninstall = 'sudo syncer system-service uninstall --purge';
  expect(await outcome(uninstall)).toMatch(/withdraws all copies.*--yes.*exit 1$/s);
  await run('sudo systemctl stop syncer');
  expect(await outcome(`${uninstall} --yes`)).toMatch(/service does not run.*exit 69$/s);
  await consul.stop();
  await run('sudo systemctl start syncer');
  await eventually(() => outcome(uninstall)).toMatch(/registry cannot be read.*exit 69$/s);
  await consul.start();
  await eventually(() => outcome(uninstall)).toMatch(/exit 1$/);
  await eventually(hasCopy).toBe(true);

  expect(await outcome(`${uninstall} --yes`)).toMatch(/syncer retire lab.*exit 0$/s);
  expect(await hasCopy()).toBe(false);
  expect(await run('ps -u syncer -o comm= || true')).toBe('');
  expect(await run("sudo find /etc /usr /var -name '*syncer*' -prune")).toBe('');
});
