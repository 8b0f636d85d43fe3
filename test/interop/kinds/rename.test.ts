// Every site of a closed pool is renamed in turn. Each kind of registry replaces copies, and keeps those of its own site.

import { expect, it, onTestFinished } from 'vitest';
import { startDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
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
import { startPool, type KindSite } from './sites.ts';
import { zookeeperSite } from './zookeeper-site.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing ?? consulMissing ?? zookeeperMissing);

async function ask({ daemon }: KindSite, ...words: string[]): Promise<string> {
  const { code, out, error } = await askSyncer(daemon.dataDir, words);
  expect(code, out + error).toBe(0);
  return out;
}

it.skipIf(skipped !== '')(
  `no registry lacks an instance during a rename${skipped}`,
  async () => {
    const pool = await startPool(
      [serviceCenterSite, eurekaSite, nacosSite, consulSite, zookeeperSite],
      async (options) =>
        startDaemon({
          ...options,
          join: [],
          gossipPort: await freePort(),
          rpcPort: await freePort(),
        }),
    );
    onTestFinished(() => pool.close(), 120_000);
    const { sites } = pool;
    for (const site of sites.slice(1)) {
      const { code } = JSON.parse(await ask(sites[0]!, 'invite', '--json')) as { code: string };
      await ask(site, 'join', code);
    }
    const hosts = sites.map((_, at) => `10.1.${at}.1`);
    for (const [at, site] of sites.entries()) {
      await site.register({
        name: `at-${site.kind}`,
        host: hosts[at]!,
        port: 8080,
        properties: {},
      });
    }
    await pool.inSync();

    const gaps = new Set<string>();
    /** Returns the origins of the copies in each registry, and notes what it lacks. */
    const readOrigins = () =>
      Promise.all(
        sites.map(async (site) => {
          const { instances } = await site.read();
          return hosts.flatMap((host) => {
            const found = instances.filter(({ endpoints }) => endpoints.join().includes(host));
            if (!found.some(({ status }) => status === 'UP')) gaps.add(`${host} at ${site.kind}`);
            return found.flatMap(({ properties }) => properties['syncer-origin-cluster'] ?? []);
          });
        }),
      );
    const names: string[] = sites.map(({ kind }) => kind);
    for (const [at, site] of sites.entries()) {
      names[at] = `site-${at}`;
      const wanted = names.map((own) => names.filter((name) => name !== own));
      const replaced = poll(
        async () => (expect(await readOrigins()).toEqual(wanted), true),
        120_000,
      );
      await Promise.all([ask(site, 'rename', names[at], '--yes'), replaced]);
    }
    expect([...gaps]).toEqual([]);
  },
  900_000,
);
