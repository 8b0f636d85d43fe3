// Joining through an RPC port on loopback: what the wizard says about it, and with TLS.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { probeJoin } from '../../proto/probes/join-probe.ts';
import { testAuthority } from '../support/certificates.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { startRegistry } from '../support/registry.ts';

async function start(cluster: string, more: Partial<DaemonOptions> = {}): Promise<TestDaemon> {
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const daemon = await startDaemon({ cluster, registries: [registry.url], ...more });
  onTestFinished(async () => {
    await daemon.stop('SIGKILL');
  });
  return daemon;
}

it('the wizard accepts the RPC port of a syncer', async () => {
  const { rpc, gossip } = await start('beijing');
  expect(await probeJoin(rpc)).toMatchObject({
    ok: true,
    found: 'gossip',
    detail: { gossipPort: Number(gossip.split(':')[1]) },
  });
});

it('a syncer joins through an RPC port with mutual TLS', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const authority = testAuthority(directory);
  const tlsFlags = (site: string): readonly string[] => {
    const { caFile, certFile, keyFile } = authority.issue(site, [`DNS:${site}`]);
    return ['--tls-ca', caFile, '--tls-cert', certFile, '--tls-key', keyFile];
  };
  const first = await start('beijing', { flags: tlsFlags('beijing') });
  const second = await start('shanghai', { flags: tlsFlags('shanghai'), join: [first.rpc] });
  await expect
    .poll(() => second.log.map(({ msg }) => msg), { timeout: 60_000 })
    .toContain(`member joined: ${first.node}`);
});
