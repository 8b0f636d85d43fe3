// A ring of registries of all kinds without a common pool: each syncer knows only its two neighbours. Syncers do not
// pass copies on, so no instance goes round the ring and back to its own site.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nativesOf } from '../../support/checker/compare.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { consulMissing, eurekaMissing, nacosMissing } from '../servers/servers.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import type { Kind } from './kind-of-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { revisions, startPool, type KindSite, type Pool } from './sites.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing);
const hasConsul = consulMissing === undefined;
const kinds: readonly Kind[] = [
  'servicecenter',
  'eureka',
  'nacos',
  ...(hasConsul ? ['consul' as const] : []),
];
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 120_000;
/** Long enough for a syncer to write a copy of a copy, and for the next one to copy that. */
const quietMs = 6_000;

function neighboursOf(kind: Kind): readonly Kind[] {
  const at = kinds.indexOf(kind);
  return [kinds.at(at - 1)!, kinds[(at + 1) % kinds.length]!];
}

describe.skipIf(skipped !== '')(`a ring of ${kinds.join(', ')}${skipped}`, () => {
  let folder: string;
  let pool: Pool;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'syncer-ring-'));
    const ports = new Map<string, number>();
    for (const kind of kinds) ports.set(kind, await freePort());
    const inRing = async ({ join: _pool, ...options }: DaemonOptions): Promise<TestDaemon> => {
      const file = join(folder, `${options.cluster}.yaml`);
      const peers = neighboursOf(options.cluster as Kind).map((cluster) => ({
        cluster,
        address: `127.0.0.1:${ports.get(cluster)}`,
      }));
      await writeFile(file, JSON.stringify({ peers: { static: peers } }));
      const flags = [...(options.flags ?? []), '--config', file];
      return startDaemon({ ...options, flags, rpcPort: ports.get(options.cluster)! });
    };
    pool = await startPool(
      [serviceCenterSite, eurekaSite, nacosSite, ...(hasConsul ? [consulSite] : [])],
      inRing,
    );
  }, 900_000);

  afterAll(async () => {
    await pool.close();
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  /** Returns the origin of each copy in a registry. */
  const originsAt = async (site: KindSite): Promise<readonly string[]> => {
    const content = await site.read();
    expect(site.natives.differences(content)).toEqual([]);
    const natives = new Set(nativesOf(content));
    return content.instances
      .filter((instance) => !natives.has(instance))
      .map(({ properties }) => properties['syncer-origin-cluster'] ?? '')
      .sort();
  };

  it('copies the instances of neighbours once, and then writes nothing more', async () => {
    const ids = new Map<KindSite, string>();
    for (const [index, site] of pool.sites.entries()) {
      // One name is the same at all sites, the other is not.
      for (const [n, name] of ['everywhere', `${site.kind}-app`].entries()) {
        const host = `10.${index + 1}.7.${n + 1}`;
        ids.set(site, await site.register({ name, host, port: 8_080, properties: {} }));
      }
    }
    const settled = (): Promise<boolean> =>
      poll(async () => {
        for (const site of pool.sites) {
          const neighbours = neighboursOf(site.kind);
          expect(await originsAt(site)).toEqual([...neighbours, ...neighbours].sort());
        }
        return true;
      }, limitMs);
    await settled();
    for (const [site, id] of ids) await site.natives.change(id, { round: 'second' });
    await settled();
    await wait(quietMs);
    const before = await revisions(pool.sites);
    await wait(quietMs);
    expect(await revisions(pool.sites)).toEqual(before);
    await settled();
  });
});
