// Moves from and to the other tested versions of Nacos, with an ephemeral and a persistent copy.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isHeld } from '../../../daemon/config/data-dir-lock.ts';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { startApplications } from '../../support/application.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { askSyncer, runSyncer } from '../../support/run-syncer.ts';
import { callV1, consumedAt } from '../nacos/nacos-native.ts';
import { sharedNacos } from '../nacos/shared-server.ts';
import { describeOtherVersions } from '../servers/versions.ts';

const soon = <T>(look: () => T | Promise<T>) =>
  expect.poll(look, { timeout: 90_000, interval: 500 });
const anyPorts = ['', 'from.'].flatMap((side) => [
  `${side}gossip.bind=127.0.0.1:0`,
  `${side}rpc.bind=127.0.0.1:0`,
]);

describeOtherVersions('nacos', () => {
  const server = sharedNacos();

  it.for(['source', 'target'])('is the %s of a move', async (role) => {
    const { url, port } = server();
    const folder = mkdtempSync(join(tmpdir(), 'syncer-move-'));
    const dataDir = join(folder, 'data');
    const lab = await startLabRegistry({ host: '127.0.0.1' });
    const applications = startApplications(lab.url);
    onTestFinished(async () => {
      await askSyncer(dataDir, ['leave']);
      await soon(() => isHeld(dataDir)).toBe(false);
      applications.stop();
      await lab.close();
      rmSync(folder, { recursive: true, force: true });
    });
    const succeeds = async (...words: string[]) => {
      const { code, out, error } = await runSyncer(dataDir, words);
      expect(code, out + error).toBe(0);
    };
    const atLab = async () => (await readRegistry(lab.url)).instances;
    const copies = async () => [
      ...(await consumedAt(url, 'serviceName=orders')),
      ...(await consumedAt(url, 'serviceName=ledger')),
    ];

    // Nacos connects to persistent instances to check them, so all have its own address.
    const stock = `serviceName=stock&ip=127.0.0.1&port=${port}&ephemeral=false`;
    await callV1(url, 'POST', stock);
    const registered = await Promise.all(
      ['orders', 'ledger'].map(async (serviceName) => {
        const serviceId = await applications.service({ serviceName, appId: 'default' });
        const endpoints = [`rest://127.0.0.1:${port}`];
        return [serviceId, await applications.instance(serviceId, { endpoints })] as const;
      }),
    );
    const [from, to, side] = role === 'source' ? [url, lab.url, 'from.'] : [lab.url, url, ''];
    const option = `${side}registry.options.persistentServices=ledger,stock`;
    await succeeds('move', 'start', '--from', from, '--to', to, option, ...anyPorts);
    await soon(copies).toMatchObject([{ ephemeral: true }, { ephemeral: false }]);
    await soon(atLab).toHaveLength(3);
    expect((await askSyncer(dataDir, ['move', 'finish', '--yes'])).error).toContain('still depend');

    if (role === 'source') {
      await callV1(url, 'DELETE', stock);
      await soon(atLab).toHaveLength(2);
    } else {
      for (const ids of registered) await applications.remove(...ids);
      await soon(copies).toEqual([]);
    }
    await succeeds('move', 'finish', '--yes', '--force');
    await soon(copies).toEqual([]);
    expect(await atLab()).toHaveLength(role === 'source' ? 2 : 0);
    expect(await consumedAt(url, 'serviceName=stock')).toHaveLength(role === 'source' ? 0 : 1);
  });
});
