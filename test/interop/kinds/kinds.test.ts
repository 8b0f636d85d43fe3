// Sites of all kinds in one pool: what is copied, what is never copied back, and what must not disappear when a
// registry loses its data, is cut off, or lets a lease expire.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isCanary } from '../../../daemon/model/canary.ts';
import type { TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import {
  consulMissing,
  eurekaMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { copiesAt, look, revisions, startPool, type KindSite, type Pool } from './sites.ts';
import { zookeeperSite } from './zookeeper-site.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing);
const hasConsul = consulMissing === undefined;
const nightly = process.env.TEST_NIGHTLY === '1';
const withoutZooKeeper = zookeeperMissing ?? (nightly ? undefined : 'at night (TEST_NIGHTLY=1)');
const hasZooKeeper = withoutZooKeeper === undefined;
const kinds = [
  ...(['servicecenter', 'eureka', 'nacos'] as const),
  ...(hasZooKeeper ? (['zookeeper'] as const) : []),
  ...(hasConsul ? (['consul'] as const) : []),
];
const absent = [
  ...(hasZooKeeper ? [] : [`ZooKeeper: ${withoutZooKeeper}`]),
  ...(hasConsul ? [] : [`Consul: ${consulMissing}`]),
];
const without = absent.length === 0 ? '' : ` (without ${absent.join('; ')})`;
const title = `sites of ${kinds.length} kinds${without}`;

/** Native instances of each site. */
const own = 4;
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;
/** Longer than a daemon would need to act on a false loss. */
const doubtMs = 6_000;

describe.skipIf(skipped !== '')(title + skipped, () => {
  let pool: Pool;
  let sites: readonly KindSite[];
  /** The ids of the applications of each site. */
  const ids = new Map<KindSite, string[]>();

  beforeAll(async () => {
    pool = await startPool([
      serviceCenterSite,
      eurekaSite,
      // With `fastLists`, a busy server may never list an application, which does not register again.
      () => nacosSite([]),
      ...(hasZooKeeper ? [zookeeperSite] : []),
      ...(hasConsul ? [consulSite] : []),
    ]);
    ({ sites } = pool);
  }, 900_000);

  afterAll(() => pool.close(), 120_000);

  it('copy every instance to every other site, with all fields that should survive', async () => {
    for (const [index, site] of sites.entries()) {
      const registered: string[] = [];
      for (let n = 0; n < own; n += 1) {
        registered.push(
          await site.register({
            // The third has another version. The fourth has the same name at every site.
            name: n === 3 ? 'everywhere' : `${site.kind}-app-${Math.floor(n / 2)}`,
            host: `10.${index + 1}.0.${n + 1}`,
            port: 8_080,
            ...(n === 2 ? { version: '2.1.0' } : {}),
            properties: { zone: `z${n}`, note: 'ä "quoted" \\' },
          }),
        );
      }
      ids.set(site, registered);
    }
    await pool.inSync();
    for (const site of sites) expect(await copiesAt(site)).toBe(own * (sites.length - 1));
  });

  it('copy a change to all other sites', async () => {
    for (const site of sites) {
      await site.natives.change(ids.get(site)![0]!, { zone: 'changed', more: 'x' });
    }
    await pool.inSync();
  });

  it('remove nothing while the syncers are cut off from their registries', async () => {
    const watched = await pool.watch();
    await Promise.all(sites.map((site) => site.cut()));
    await wait(doubtMs);
    await Promise.all(sites.map((site) => site.mend()));
    await pool.inSync();
    await watched.end();
  });

  it('refill a registry that restarts empty, and remove nothing elsewhere', async () => {
    for (const site of sites) {
      const watched = await pool.watch();
      // This registry may lose everything.
      await watched.release(site);
      await site.forget();
      await wait(doubtMs);
      for (const other of sites) {
        if (other !== site) expect(await copiesAt(other)).toBe(own * (sites.length - 1));
      }
      await site.natives.reviveLost();
      await pool.inSync();
      await watched.end();
    }
  });

  it('remove the copies of an instance that leaves or expires, and nothing else', async () => {
    const watched = await pool.watch();
    const abandoned: (() => void)[] = [];
    for (const site of sites) {
      const id = ids.get(site)!.pop()!;
      await watched.releaseInstance(site.kind, id);
      await site.natives.remove(id);
      // Consul takes up to two minutes to deregister it. The soak waits for that.
      if (site.kind === 'consul') continue;
      const lapsing = await site.register({
        name: 'lapsing',
        host: `10.9.0.${1 + sites.indexOf(site)}`,
        port: 9_000,
        properties: {},
        leaseSeconds: 20,
      });
      abandoned.push(() => site.natives.abandon(lapsing));
    }
    await pool.inSync();
    for (const abandon of abandoned) abandon();
    expect(await look(sites)).not.toEqual([]);
    await pool.inSync();
    await watched.end();
  });

  // Only one kind by day, to save time.
  const doubled = nightly ? kinds : (['eureka'] as const);
  it.each(
    doubled.flatMap(
      (kind) =>
        [
          [kind, 'of the same name', (site: KindSite) => site.kind],
          [kind, 'of another name', (site: KindSite) => `${site.kind}-again`],
        ] as const,
    ),
  )(
    'a %s with a second syncer %s causes no loop, and gets no copies of its own instances',
    async (doubledKind, _how, nameOf) => {
      const site = sites.find(({ kind }) => kind === doubledKind)!;
      const cluster = nameOf(site);
      const second = await pool.addDaemon(site, { cluster, node: 'second' });
      try {
        // It takes part: it pulls from the others, and if it has another name, they pull from it.
        const peer = sites.find((other) => other !== site)!.kind;
        const pulls = ({ log }: TestDaemon, from: string): true | undefined =>
          log.some(({ msg }) => msg === `import from ${from}: connected`) || undefined;
        await poll(() => pulls(second, peer), limitMs);
        if (cluster !== site.kind) {
          for (const { daemon } of sites) await poll(() => pulls(daemon, cluster), limitMs);
        }
        await site.natives.change(ids.get(site)![0]!, { zone: cluster });
        await pool.inSync();
        const before = await revisions(sites);
        await wait(doubtMs);
        expect(await look(sites)).toEqual([]);
        // A loop would keep writing.
        expect(await revisions(sites)).toEqual(before);
        const { instances } = await site.read();
        // The first syncer shows its canary to prove that the registry is its own.
        const home = instances.filter(
          ({ properties }) =>
            !isCanary({ properties }) &&
            [site.kind, cluster].includes(properties['syncer-origin-cluster'] ?? ''),
        );
        expect(home).toEqual([]);
      } finally {
        await second.stop();
      }
      await pool.inSync();
    },
  );
});
