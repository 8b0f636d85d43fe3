// @module-tag etcd
// @module-tag linux
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { useDns } from '../../daemon/support/dns.fixture.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { layLine } from '../interop/eureka/cut-line.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';

let address = '127.0.0.1';
useDns((host) => (host === 'etcd.test' ? [address] : undefined));

it('follows the name of an etcd while its connection works, and ends the watches there', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-name-'));
  const members = [await startLoneEtcd(join(folder, 'a')), await startLoneEtcd(join(folder, 'b'))];
  const [former, next] = members.map(({ clientUrl }) => Number(new URL(clientUrl).port));
  const line = await layLine(next!, '127.0.0.2', '127.0.0.1', former);
  const clock = new VirtualClock();
  const client = createEtcdClient({ endpoints: [`http://etcd.test:${former}`] }, clock);
  onTestFinished(async () => {
    client.close();
    await line.close();
    await Promise.all(members.map((member) => member.stop()));
    rmSync(folder, { recursive: true });
  });
  const listener = { started: vi.fn(), changed: vi.fn(), ended: vi.fn() };
  client.watch('/', 0, listener);
  await expect.poll(() => listener.started).toHaveBeenCalled();
  const { memberId } = await client.status();

  address = '127.0.0.2';
  await clock.advanceAsync(60_000);
  expect(listener.ended).toHaveBeenCalledOnce();
  expect((await client.status()).memberId).not.toBe(memberId);
});
