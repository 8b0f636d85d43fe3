// An application at each of six kinds of registry calls one at every other, with the client library of its own
// registry. It prefers its own site.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { answerWith, type Application } from './clients/applications.ts';
import { applicationsMissing, places, type Place } from './places.ts';

type Title = keyof typeof places;
const titles = Object.keys(places) as Title[];
const here = titles.filter((title) => places[title].missing === undefined);

const nightly = process.env.TEST_NIGHTLY === '1';
const reason = nightly
  ? applicationsMissing.join('; ')
  : 'six registries and five Javas: TEST_NIGHTLY=1';
const skipped = reason === '' ? '' : ` (skipped: ${reason})`;

/** The names of the applications. */
const names: Readonly<Record<Title, string>> = {
  ServiceCenter: 'orders',
  Eureka: 'billing',
  Consul: 'prices',
  Nacos: 'stock',
  ZooKeeper: 'shipping',
  Kubernetes: 'parcels',
};

const byRule = 'the rule `reserve: 1`';
const byZone = 'the zone that its load balancer prefers';
/** What makes an application prefer its own site. */
const nearness: Readonly<Record<Title, string>> = {
  ServiceCenter: byRule,
  Eureka: byZone,
  Consul: byRule,
  Nacos: byRule,
  // Spring Cloud Zookeeper has its own list of instances, without zones.
  ZooKeeper: byRule,
  // There are no nodes here. `../kubernetes/in-a-cluster.test.ts` tests this with one.
  Kubernetes: 'kube-proxy',
};
const preferring = here.filter((title) => [byRule, byZone].includes(nearness[title]));
const rules = 'rules: { import: [{ match: {}, action: include, reserve: 1 }] }';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

describe.skipIf(skipped !== '')(`applications of six kinds${skipped}`, () => {
  const started = new Map<Title, Place>();
  const daemons = new Map<Title, TestDaemon>();
  const applications = new Map<Title, Application>();
  let folder = '';

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'callers-'));
    const file = join(folder, 'syncer.yaml');
    await writeFile(file, rules);
    await Promise.all(
      here.map(async (title) => void started.set(title, await places[title].start())),
    );
    for (const [title, { address, flags, env = {} }] of started) {
      const [first] = daemons.values();
      const join = first === undefined ? [] : [first.gossip];
      const config = nearness[title] === byRule ? ['--config', file] : [];
      const options = { cluster: title.toLowerCase(), registries: [address], env, join };
      daemons.set(title, await startDaemon({ ...options, flags: [...flags, ...config] }));
    }
    await Promise.all(
      [...started].map(async ([title, place]) => {
        applications.set(title, await place.application(names[title]));
      }),
    );
  }, 1_500_000);

  afterAll(async () => {
    for (const application of applications.values()) await application.close();
    for (const daemon of [...daemons.values()].reverse()) await daemon.stop();
    for (const place of started.values()) await place.close();
    await rm(folder, { recursive: true });
  }, 120_000);

  const pairs = here.flatMap((caller) => here.map((called) => [caller, called] as const));

  it.each(pairs)('one at %s can call one at %s', async (caller, called) => {
    const name = names[called];
    const call = poll(() => applications.get(caller)!.call(name), limitMs, 250);
    expect(await call).toBe(name);
  });

  it.each(preferring)(
    'one at %s calls its own site, and another one only if nothing is left there',
    async (title) => {
      const application = applications.get(title)!;
      const daemon = daemons.get(title)!;
      const name = names[title];
      const far = await answerWith('far');
      try {
        // Not Eureka: its test applications also announce a secure port, which consumers prefer.
        const elsewhere = started.get(title === 'Nacos' ? 'Consul' : 'Nacos');
        await elsewhere!.register!({ name, host: far.host, port: far.port, properties: {} });
        const address = `${far.host}:${far.port}`;
        await poll(async () => (await hasHeardOf(daemon, address)) || undefined, limitMs);
        for (let n = 0; n < 10; n += 1) expect(await application.call(name)).toBe(name);
        await application.leave();
        await poll(async () => (await application.call(name)) === 'far' || undefined, limitMs);
      } finally {
        await far.close();
      }
    },
  );
});

/** Returns whether a daemon knows an instance at this address, even if it holds it in reserve. */
async function hasHeardOf({ dataDir }: TestDaemon, address: string): Promise<boolean> {
  const { out } = await askSyncer(dataDir, ['why', address, '--json']);
  return (JSON.parse(out) as { readonly total: number }).total > 0;
}
