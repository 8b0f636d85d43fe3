// Faults, and what must hold after each of them: the registries are as they should be, no
// native instance was changed, and nothing vanished that should have stayed. Real processes, judged
// by the registries' own answers (test/support/checker).

import { readdir, writeFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  afterAll,
  describe,
  expect,
  it,
  onTestFailed,
  onTestFinished,
  type TestOptions,
} from 'vitest';
import { readRegistry } from '../support/checker/read-registry.ts';
import { registryUnavailable, type RegistryKind } from '../support/registry.ts';
import { serviceCenterBinary } from '../support/servicecenter.ts';
import { countCopies, startSites, type Site, type Sites } from './sites.ts';

/** Nightly runs are longer, and affect each site instead of only the first one. */
const nightly = process.env.TEST_NIGHTLY === '1';
const struckIn = ({ all }: Sites): readonly Site[] => (nightly ? all : all.slice(0, 1));
/** How long a dead daemon stays away. */
const absenceMs = nightly ? 300_000 : 15_000;
/** How long a process is frozen, which is less than the lease of the test's applications. */
const frozenMs = nightly ? 60_000 : 12_000;
/** How many instances appear at once: more than the guard lets go without asking. */
const swarm = nightly ? 1_000 : 200;
/** How long a registry fails: several rounds of its readers. */
const faultMs = nightly ? 8_000 : 4_000;

/** Starts two sites with some ordinary content in each (20 instances), in sync; the test's own. */
export async function busySites(
  kind: RegistryKind,
  more?: Parameters<typeof startSites>[2],
): Promise<Sites> {
  const sites = await startBusy(kind, 'real', more);
  onTestFinished(() => sites.close());
  return sites;
}

async function startBusy(
  kind: RegistryKind,
  time: 'real' | 'fast',
  more?: Parameters<typeof startSites>[2],
): Promise<Sites> {
  const sites = await startSites(kind, 2, more, time);
  try {
    for (const [index, { applications }] of sites.all.entries())
      await populate(applications, index);
    await sites.inSync();
    return sites;
  } catch (error) {
    await sites.close();
    throw error;
  }
}

/**
 * Gives the tests of a group the same two busy sites, so that each fault affects sites that have survived
 * the ones before it. After a failed test, the next one gets fresh sites.
 */
function sharedSites(kind: RegistryKind): () => Promise<Sites> {
  let sites: Sites | undefined;
  const close = async (): Promise<void> => {
    const old = sites;
    sites = undefined;
    await old?.close();
  };
  afterAll(close, 60_000);
  return async () => {
    onTestFailed(close, 60_000);
    sites ??= await startBusy(kind, 'fast');
    await sites.inSync();
    return sites;
  };
}

async function populate(applications: Site['applications'], index: number): Promise<void> {
  for (let service = 0; service < 4; service += 1) {
    const serviceId = await applications.service({
      serviceName: `service-${service}`,
      appId: `app-${index}`,
    });
    for (let instance = 0; instance < 5; instance += 1) {
      await applications.instance(serviceId, {
        hostName: `h-${index}-${instance}`,
        properties: { n: String(instance) },
      });
    }
  }
}

/** Declares the tests for registries of one kind. */
export function describeFaults(kind: RegistryKind): void {
  const fault = (name: string, run: () => Promise<void>, options: TestOptions = {}): void => {
    it(name, { timeout: 400_000 + 2 * absenceMs, ...options }, async (context) => {
      const reason = registryUnavailable(kind);
      if (reason !== undefined) context.skip(reason);
      await run();
    });
  };

  describe(`faults on ${kind} registries`, () => {
    const takeSites = sharedSites(kind);

    fault(
      'a daemon is killed and stays away: nothing vanishes, and it finds its place again',
      async () => {
        const sites = await takeSites();
        for (const site of struckIn(sites)) {
          const watched = await sites.watchNothingGoes();
          await site.daemon.stop('SIGKILL');
          await sites.clock.pass(absenceMs);
          await site.startAgain();
          await sites.inSync();
          await watched.end();
        }
      },
    );

    fault('a daemon is stopped gracefully: it removes nothing, and says that it left', async () => {
      const sites = await takeSites();
      const [here] = sites.all as [Site, Site];
      const watched = await sites.watchNothingGoes();
      expect(await here.daemon.stop()).toBe(0);
      await sites.clock.pass(3_000);
      await here.startAgain();
      await sites.inSync();
      await watched.end();
    });

    fault('both daemons restart at once', async () => {
      const sites = await takeSites();
      const watched = await sites.watchNothingGoes();
      await Promise.all(sites.all.map(({ daemon }) => daemon.stop('SIGKILL')));
      await Promise.all(sites.all.map((site) => site.startAgain()));
      await sites.inSync();
      await watched.end();
    });

    fault('a registry restarts with its data: nobody loses anything', async () => {
      const sites = await takeSites();
      const watched = await sites.watchNothingGoes();
      for (const { registry } of sites.all) {
        await registry.restart({ emptyData: false, downMs: 2_000 });
        await sites.inSync();
      }
      await watched.end();
    });

    fault(
      'a registry comes up empty: the other site keeps every copy, and the owners come back',
      async () => {
        const sites = await takeSites();
        const [here, there] = sites.all as [Site, Site];
        const watched = await sites.watchNothingGoes();
        const content = await readRegistry(here.registry.url);
        // The empty registry has lost its own instances, but the other site must keep everything.
        watched.release(
          here.cluster,
          content.instances.map((one) => `${one.serviceId}/${one.instanceId}`),
        );
        await here.registry.restart({ emptyData: true, downMs: 1_000 });
        await sites.clock.pass(8_000);
        expect((await countCopies([there]))[0]).toBe(20);
        await here.applications.reviveLost();
        await sites.inSync(90_000);
        await watched.end();
      },
    );

    fault(
      'a daemon is frozen and goes on',
      async () => {
        const sites = await takeSites();
        const watched = await sites.watchNothingGoes();
        for (const { daemon } of struckIn(sites)) {
          daemon.signal('SIGSTOP');
          await sites.clock.pass(frozenMs);
          daemon.signal('SIGCONT');
          await sites.inSync(60_000);
        }
        await watched.end();
      },
      { tags: 'posix' },
    );

    fault(
      'a registry is frozen and goes on',
      async () => {
        const sites = await takeSites();
        const watched = await sites.watchNothingGoes();
        for (const { registry } of struckIn(sites)) {
          await registry.freeze(frozenMs);
          await sites.inSync(60_000);
        }
        await watched.end();
      },
      { tags: 'posix' },
    );

    fault(
      'the database is deleted, then garbled: no duplicate, no orphan, nothing vanishes',
      async () => {
        const sites = await takeSites();
        const [here] = sites.all as [Site, Site];
        const watched = await sites.watchNothingGoes();
        for (const damage of [deleteDatabase, garbleDatabase]) {
          await here.daemon.stop('SIGKILL');
          await damage(here.dataDir);
          await here.startAgain();
          await sites.inSync();
        }
        await watched.end();
      },
    );

    fault('an instance moves from one site to the other', async () => {
      const sites = await takeSites();
      const [here, there] = sites.all as [Site, Site];
      const wish = { serviceName: 'mover', appId: 'moving' };
      const serviceHere = await here.applications.service(wish);
      const instanceId = 'mover-1';
      await here.applications.instance(serviceHere, { instanceId });
      await sites.inSync();
      const serviceThere = await there.applications.service(wish);
      await there.applications.instance(serviceThere, { instanceId });
      await here.applications.remove(serviceHere, instanceId);
      await sites.inSync();
      await there.applications.remove(serviceThere, instanceId);
      await sites.inSync();
    });

    fault(`a mass restart of ${swarm} instances ends in sync`, async () => {
      // Fresh sites with nothing else in them, so that a registry loses everything at once.
      const sites = await startSites(kind, 2, undefined, 'fast');
      onTestFinished(() => sites.close());
      const [here] = sites.all as [Site, Site];
      const serviceId = await here.applications.service({ serviceName: 'swarm' });
      const register = async (generation: number): Promise<string[]> => {
        const ids: string[] = [];
        for (let at = 0; at < swarm; at += 20) {
          const batch = Array.from({ length: 20 }, (_, n) => ({
            instanceId: `swarm-${at + n}-${generation}`,
          }));
          ids.push(
            ...(await Promise.all(batch.map((one) => here.applications.instance(serviceId, one)))),
          );
        }
        return ids;
      };
      const before = await register(1);
      await sites.inSync(60_000);
      await Promise.all(before.map((id) => here.applications.remove(serviceId, id)));
      await register(2);
      await sites.inSync(keepsTheLost(kind) ? 300_000 : 60_000);
    });
  });
}

/**
 * A ServiceCenter 2.x that loses most of its instances at once goes on counting them for one lease (its
 * self-preservation), and what its totals contradict is not told as gone.
 */
function keepsTheLost(kind: RegistryKind): boolean {
  return kind === 'servicecenter' && 'is2x' in serviceCenterBinary && serviceCenterBinary.is2x;
}

/** Declares the tests for faults that only the lab can simulate. */
export function describeInjectedFaults(): void {
  describe('a failing registry', () => {
    const takeSites = sharedSites('lab');

    it.for([
      ['answers 500', { errorShare: 1, errorStatus: 500 }],
      ['answers half of the calls with 503', { errorShare: 0.5, errorStatus: 503 }],
      ['hangs', { hangShare: 1 }],
      ['breaks off its answers', { cutShare: 0.7 }],
      ['has a cold cache that shows nothing', { visibleShare: 0 }],
      ['has a cold cache that shows a part', { visibleShare: 0.3 }],
      ['says "not modified" whatever happened', { staleNotModified: true }],
      ['takes two seconds for each answer', { latencyMs: 2_000 }],
    ] as const)('%s: nothing vanishes, and all is in sync afterwards', async ([, faults]) => {
      const sites = await takeSites();
      const [here, there] = sites.all as [Site, Site];
      const watched = await sites.watchNothingGoes();
      await here.registry.faults(faults);
      await sites.clock.pass(faultMs);
      // Applications of the other site go on meanwhile.
      const serviceId = await there.applications.service({ serviceName: 'late', appId: 'late' });
      await there.applications.instance(serviceId);
      expect((await countCopies([there]))[0]).toBe(20);
      await here.registry.faults({ clear: true });
      await sites.inSync(90_000);
      await watched.end();
    });
  });
}

async function databaseFiles(dataDir: string): Promise<readonly string[]> {
  const names = await readdir(dataDir, { recursive: true });
  const files = names
    .filter((name) => /\.(db|sqlite)(-wal|-shm)?$/.test(name))
    .map((name) => join(dataDir, name));
  if (files.length === 0) throw new Error(`no database below ${dataDir}: ${names.join(' ')}`);
  return files;
}

async function deleteDatabase(dataDir: string): Promise<void> {
  for (const file of await databaseFiles(dataDir)) await rm(file);
}

async function garbleDatabase(dataDir: string): Promise<void> {
  for (const file of await databaseFiles(dataDir))
    await writeFile(file, 'this is no database '.repeat(500));
}
