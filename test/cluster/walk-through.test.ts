// A site of three replicas beside another one: real daemons, real etcd, lab registries. The content of their
// registries shows whether they are in sync. In nightly runs the other site also has three, as in the original's
// guide, and gets the same faults; otherwise it is one syncer.
// @module-tag etcd

import { rm } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from 'vitest';
import { readRegistry } from '../support/checker/read-registry.ts';
import { ask, dataDirOf, settled, statusSays, waysIn } from '../support/encrypted-site.ts';
import { poll } from '../support/poll.ts';
import {
  hasLeader,
  isWhole,
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
} from '../support/replica-sites.ts';

const nightly = process.env.TEST_NIGHTLY === '1';
const atNight =
  'only in nightly runs (TEST_NIGHTLY=1); simulation.test.ts covers it on a virtual clock';
/** How long a leader is paused: longer than it may write without hearing from etcd. */
const pausedMs = nightly ? 20_000 : 5_000;

let guide: ReplicaSites;
let sites: ReplicaSites['sites'];
const startReplica = (site: ReplicaSite, node: string): Promise<void> =>
  guide.startReplica(site, node);
const inSync = (): Promise<void> => guide.inSync();

async function watchNothingGoes(): Promise<() => Promise<void>> {
  const stop = await guide.watchNothingGoes();
  return async () => expect(await stop()).toEqual([]);
}

/** The sites that have three replicas. */
const clusters = (): readonly ReplicaSite[] => (nightly ? sites : sites.slice(0, 1));

/** The writer's epoch that each copy carries. */
async function epochsIn(site: ReplicaSite): Promise<Record<string, string | undefined>> {
  const { instances } = await readRegistry(site.registry.url);
  return Object.fromEntries(
    instances.map(({ instanceId, properties }) => [instanceId, properties['syncer-epoch']]),
  );
}

describe('clusters of three', () => {
  beforeAll(async () => {
    guide = await prepareSites(['beijing', 'shanghai']);
    ({ sites } = guide);
    for (const site of clusters()) {
      await Promise.all([...site.machines.keys()].map((node) => startReplica(site, node)));
    }
    if (!nightly) await guide.startReplica(sites[1]!, 'syncer021', { flags: ['--mode', 'single'] });
  }, 240_000);
  afterAll(() => guide.stop(), 120_000);

  it('elect one leader each and get in sync', async () => {
    for (const site of clusters()) {
      await hasLeader(site);
      await isWhole(site);
    }
    await inSync();
  });

  it('let nobody into their etcd without a certificate', async () => {
    const site = sites[0]!;
    await settled(site, true);
    expect(await waysIn(site, 'syncer011', {})).toEqual([]);
  });

  it('lose a leader to kill -9 without anybody noticing', async () => {
    const [here, there] = [sites[0]!, sites[1]!];
    const killed = await hasLeader(here);
    const proof = await watchNothingGoes();
    const daemon = here.replicas.get(killed)!;
    here.replicas.delete(killed);
    await daemon.stop('SIGKILL');
    const startedMs = performance.now();
    const next = await hasLeader(here);
    console.log(`the next leader after kill -9: ${Math.round(performance.now() - startedMs)} ms`);
    expect(next).not.toBe(killed);
    const service = await there.applications.service({ serviceName: 'after-the-kill' });
    await there.applications.instance(service);
    const mine = await here.applications.service({ serviceName: 'exported-after-the-kill' });
    await here.applications.instance(mine);
    await inSync();
    await startReplica(here, killed);
    await isWhole(here);
    await inSync();
    await proof();
  }, 240_000);

  it('hand over the lead when a leader stops gracefully', async ({ skip }) => {
    skip(!nightly, atNight);
    const [other, site] = [sites[0]!, sites[1]!];
    const stopped = await hasLeader(site);
    const proof = await watchNothingGoes();
    const daemon = site.replicas.get(stopped)!;
    expect(await daemon.stop()).toBe(0);
    site.replicas.delete(stopped);
    expect(await hasLeader(site)).not.toBe(stopped);
    await other.applications.instance(
      await other.applications.service({ serviceName: 'after-the-stop' }),
    );
    await inSync();
    await proof();
    await startReplica(site, stopped);
    await isWhole(site);
  }, 240_000);

  it(
    'continue when a leader is paused, and it writes nothing when it wakes up',
    { tags: 'posix' },
    async () => {
      const site = sites[0]!;
      const paused = await hasLeader(site);
      const daemon = site.replicas.get(paused)!;
      const linesBefore = daemon.log.length;
      const proof = await watchNothingGoes();
      const resume = (): void => {
        daemon.signal('SIGCONT');
        site.replicas.set(paused, daemon);
      };
      onTestFailed(resume);
      daemon.signal('SIGSTOP');
      site.replicas.delete(paused);
      expect(await hasLeader(site)).not.toBe(paused);
      await sites[1]!.applications.instance(
        await sites[1]!.applications.service({ serviceName: 'during-the-pause' }),
      );
      await inSync();
      const epochs = await epochsIn(site);
      await wait(pausedMs);
      resume();
      await poll(
        () => daemon.log.slice(linesBefore).find(({ msg }) => msg.includes('leads no more')),
        60_000,
      );
      // Not always its first successor: a leader that gets no processor for a second is replaced, too.
      await hasLeader(site);
      await wait(2_000);
      // The old leader has written nothing: every copy is as the new one left it.
      expect(await epochsIn(site)).toEqual(epochs);
      await inSync();
      await proof();
    },
  );

  it('recover when all three are killed at once and one of them loses its data', async ({
    skip,
  }) => {
    skip(!nightly, atNight);
    const [other, site] = [sites[0]!, sites[1]!];
    const proof = await watchNothingGoes();
    await Promise.all([...site.replicas.values()].map((daemon) => daemon.stop('SIGKILL')));
    site.replicas.clear();
    await rm([...site.machines.values()].at(-1)!.dataDir, { recursive: true, force: true });
    await Promise.all([...site.machines.keys()].map((node) => startReplica(site, node)));
    await statusSays(site, 'syncer021', 'cannot admit syncer023');
    await ask(dataDirOf(site, 'syncer021'), 'replicas', 'forget', 'syncer023');
    await settled(site, true);
    await other.applications.instance(
      await other.applications.service({ serviceName: 'after-all-were-killed' }),
    );
    await inSync();
    await proof();
  }, 240_000);
});
