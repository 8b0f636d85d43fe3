// Random faults at a site of three replicas, while instances register and change at another site. The histories of the
// registries are then checked: no copy was duplicated or removed, no native instance was changed, and no older term
// wrote after a newer one. `TEST_CHAOS_ROUNDS` is the number of rounds, `TEST_CHAOS_SEED` repeats a run. Usually, the
// faults only affect processes. In nightly runs, and if the number of rounds is set, they also affect machines and
// networks if the test runs as root.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, it } from 'vitest';
import { randomInt, seededRandom } from '../../../daemon/support/random.ts';
import { readHistory } from '../../support/checker/history.ts';
import { goesOn, nothingHappened } from '../../support/cluster-checks.ts';
import { startDaemon } from '../../support/daemon.ts';
import { membersRun } from '../../support/etcd-process.ts';
import { createNetwork, hostsUnavailable } from '../../support/netns.ts';
import {
  hasLeader,
  isWhole,
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
} from '../../support/replica-sites.ts';
import {
  machineFaults,
  prepareMachines,
  processFaults,
  startOn,
  type Fault,
  type Stage,
} from './faults.ts';

const nightly = process.env.TEST_NIGHTLY === '1';
const rounds = Number(process.env.TEST_CHAOS_ROUNDS ?? (nightly ? 200 : 5));
/** Except in nightly runs, the sequence is always the same, so that a new failure is caused by a change. */
const seed = Number(process.env.TEST_CHAOS_SEED ?? (nightly ? Date.now() % 2 ** 31 : 7));
const random = seededRandom(seed);
const hasMachines =
  (nightly || process.env.TEST_CHAOS_ROUNDS !== undefined) && hostsUnavailable() === undefined;

let guide: ReplicaSites;
let site: ReplicaSite;
let farSite: ReplicaSite;
let stage: Stage;
let faults: Readonly<Record<string, Fault>>;
const undo: (() => unknown)[] = [];

const pick = <T>(list: readonly T[]): T => list[randomInt(random, list.length)]!;

beforeAll(async () => {
  const network = hasMachines ? createNetwork(4) : undefined;
  undo.push(() => network?.close());
  const machines = hasMachines ? prepareMachines() : undefined;
  undo.push(() => machines?.close());
  const hosts =
    network === undefined
      ? {}
      : { beijing: { registry: network.hosts[3]!, replicas: network.hosts.slice(0, 3) } };
  guide = await prepareSites(['beijing', 'shanghai'], undefined, hosts, machines?.disk);
  undo.push(() => guide.stop());
  [site, farSite] = guide.sites as [ReplicaSite, ReplicaSite];
  const far = await startDaemon({
    cluster: farSite.cluster,
    registries: [farSite.registry.url],
    ...(network === undefined ? {} : { host: network.ownAddress }),
    flags: ['--profile', 'local'],
  });
  undo.push(() => far.stop());
  stage = { guide, site, far, random, network, machines };
  faults = { ...processFaults(stage), ...machineFaults(stage) };
  for (const node of site.machines.keys()) await startOn(stage, node);
  await isWhole(site);
  await guide.inSync(120_000);
}, 300_000);
afterAll(async () => {
  for (const end of undo.splice(0).reverse()) await end();
}, 120_000);

/** Returns the newest term that has written to the site's registry, and the time of its first write. */
async function newestWriter(): Promise<{ epoch: number; atMs: number }> {
  let newest = { epoch: 0, atMs: 0 };
  if (site.registry.kind !== 'lab') return newest;
  for (const { instance, atMs } of await readHistory(site.registry.url)) {
    const epoch = Number(instance?.properties?.['syncer-epoch'] ?? 0);
    if (epoch > newest.epoch) newest = { epoch, atMs };
  }
  return newest;
}

it(
  `survives ${rounds} rounds of chaos (seed ${seed})`,
  async () => {
    const service = await farSite.applications.service({ serviceName: 'restless' });
    const first = await farSite.applications.instance(service);
    await guide.inSync(120_000);
    const proof = await guide.watchNothingGoes();
    const story: string[] = [];
    try {
      for (let round = 1; round <= rounds; round += 1) {
        const leader = await hasLeader(site);
        // Faults of the leader matter most.
        const node = randomInt(random, 3) === 0 ? pick([...site.machines.keys()]) : leader;
        const kind = pick(Object.keys(faults));
        story.push(`${round}: ${node}${node === leader ? ' (leads)' : ''} ${kind}`);
        const before = await newestWriter();
        const sinceMs = Date.now();
        let isOver = false;
        const over = faults[kind]!(node).finally(() => (isOver = true));
        // Instances register and change meanwhile.
        over.catch(() => undefined);
        await farSite.applications.instance(service, { hostName: `round-${round}` });
        for (let beat = 0; beat === 0 || !isOver; beat += 1) {
          const changed = { round: String(round), beat: String(beat) };
          await farSite.applications.setProperties(service, first, changed);
          await Promise.race([over.catch(() => undefined), wait(100)]);
        }
        await over;
        const after = await newestWriter();
        if (after.epoch > before.epoch) {
          story.push(`${story.pop()}, another replica writes after ${after.atMs - sinceMs} ms`);
        }
        if (hasMachines) console.log(story.at(-1));
        await goesOn(guide, `round-${round}`);
        await hasLeader(site);
        // A second fault while a member is missing would cost the quorum, so wait for all three.
        await isWhole(site);
        await membersRun(site);
      }
      await nothingHappened(guide, site, proof);
    } catch (cause) {
      throw new Error(`seed ${seed}; ${story.join('; ')}`, { cause });
    }
  },
  120_000 + rounds * 90_000,
);
