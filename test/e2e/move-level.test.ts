// The compatibility level and the pool of the two sites that one `syncer move start` sets up.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { secondDirectory } from '../../daemon/move/record.ts';
import { isHeld } from '../../daemon/config/data-dir-lock.ts';
import { generatedLevel } from '../../proto/compatibility.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer, runSyncer } from '../support/run-syncer.ts';

it('is 0.3.0 where no syncer has run, and neither joins another pool alone', async () => {
  const [old, next] = await Promise.all([startRegistry('lab'), startRegistry('lab')]);
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-'));
  const both = [dataDir, secondDirectory(dataDir)];
  onTestFinished(async () => {
    await askSyncer(dataDir, ['leave']);
    await poll(() => !both.some((one) => isHeld(one)) || undefined, 60_000);
    await Promise.all([old.close(), next.close()]);
    await rm(dataDir, { recursive: true, force: true, maxRetries: 5 });
  });
  const ports = ['from.gossip.bind=127.0.0.1:0', 'from.rpc.bind=127.0.0.1:0'];
  const words = ['move', 'start', '--from', old.url, '--to', next.url, ...ports];
  expect(await runSyncer(dataDir, words)).toMatchObject({ code: 0, error: '' });
  const hub = await startDaemon({
    cluster: 'hub',
    registries: [old.url],
    rpcPort: await freePort(),
  });
  onTestFinished(() => hub.stop().then(() => undefined));
  const invited = await askSyncer(hub.dataDir, ['invite', '--json']);
  const { code } = JSON.parse(invited.out) as { code: string };
  for (const one of both) {
    expect((await askSyncer(one, ['join', code, '--json'])).error).toContain('move.separates');
    const { out } = await askSyncer(one, ['compatibility', '--json']);
    expect(JSON.parse(out)).toMatchObject({ level: generatedLevel });
  }
});
