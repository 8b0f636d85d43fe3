// Between two registries of one kind, everything that a consumer reads arrives, or `syncer diff` names it. The fields are
// those in the answers of the real servers, so a field that a new release adds fails here until it is dealt with.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startDaemon, type TestDaemon } from '../../../support/daemon.ts';
import { skipNote } from '../../../support/missing.ts';
import { askSyncer } from '../../../support/run-syncer.ts';
import { consul } from './consul.ts';
import { eureka } from './eureka.ts';
import { kubernetes } from './kubernetes.ts';
import { nacos } from './nacos.ts';
import type { Pair } from './pair.ts';
import { servicecenter } from './servicecenter.ts';
import { zookeeper } from './zookeeper.ts';

/** Only reached if something never happens, even on a busy machine. */
const limit = { timeout: 60_000, interval: 500 };

function leavesOf(value: unknown, path = ''): [string, unknown][] {
  if (typeof value !== 'object' || value === null) return [[path, value]];
  const entries = Object.entries(value);
  if (entries.length === 0) return [[path, null]];
  return entries.flatMap(([key, each]) => leavesOf(each, path === '' ? key : `${path}.${key}`));
}

/** Returns the data directory of the second syncer. */
async function startSyncers(kind: string, { sites }: Pair): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'syncer-fields-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const daemons: TestDaemon[] = [];
  for (const [side, { address, options }] of sites.entries()) {
    const file = join(folder, `${side}.yaml`);
    // The addresses are invented, so nothing may try them.
    await writeFile(file, JSON.stringify({ registry: { kind, options }, reach: { try: ['off'] } }));
    const daemon = await startDaemon({
      cluster: `site-${side}`,
      registries: [address],
      flags: ['--config', file],
      ...(side > 0 && { join: daemons.map(({ gossip }) => gossip) }),
    });
    onTestFinished(async () => {
      await daemon.stop();
    }, 120_000);
    daemons.push(daemon);
    // A site whose registry needs a login, as every Kubernetes does, admits nobody by itself.
    await askSyncer(daemon.dataDir, ['accept', '127.0.0.1']);
  }
  return daemons[1]!.dataDir;
}

for (const each of [servicecenter, eureka, consul, nacos, zookeeper, kubernetes]) {
  const { kind, missing, named, limits = [], exempt } = each;
  const absent = [...Object.keys(named), ...limits].sort();
  it.skipIf(missing !== undefined)(
    `every field at ${kind} arrives or is named${skipNote(missing)}`,
    { timeout: 900_000 },
    async () => {
      const pair = await each.start((server) => {
        onTestFinished(async () => {
          await server.close();
        }, 120_000);
        return server;
      });
      await pair.register();
      const dataDir = await startSyncers(kind, pair);
      const among = (paths: readonly string[], path: string) =>
        paths.find((one) => `${path}.`.startsWith(`${one}.`));
      const compare = async () => {
        const original = leavesOf(await pair.read(0)).filter(
          ([path]) => among(Object.values(exempt).flat(), path) === undefined,
        );
        const copy = new Map(leavesOf(await pair.read(1)));
        const lost = original.filter(([path, value]) => copy.get(path) !== value);
        return {
          unfilled: original.filter(([, value]) => (value ?? '') === '').map(([path]) => path),
          lost: [...new Set(lost.map(([path]) => among(absent, path) ?? path))].sort(),
        };
      };
      await expect.poll(compare, limit).toEqual({ unfilled: [], lost: absent });
      const diff = async () => (await askSyncer(dataDir, ['diff'])).out;
      const words = Object.values(named);
      for (const word of words.length === 0 ? ['equal'] : words)
        await expect.poll(diff, limit).toContain(word);
      await expect.poll(diff, limit).not.toContain('waiting');
    },
  );
}
