// Proves that the instances which are in some registries now stay there. A lab's history misses no moment, however fast
// its clock runs. Other registries are read again and again.

import { readHistory } from './history.ts';
import { monitorSites, type Monitor, type Violation } from './monitor.ts';
import { readRegistry } from './read-registry.ts';

export type InstanceWatch = Pick<Monitor, 'release' | 'stop'>;

interface Site {
  readonly cluster: string;
  readonly url: string;
}

async function idsIn(url: string): Promise<Set<string>> {
  const { instances } = await readRegistry(url, { instancesAlone: true });
  return new Set(instances.map(({ serviceId, instanceId }) => `${serviceId}/${instanceId}`));
}

/** Watches registries of any kind that `readRegistry` reads. */
export async function watchByReading(sites: readonly Site[]): Promise<InstanceWatch> {
  const monitor = monitorSites(sites);
  for (const { cluster, url } of sites) monitor.expect(cluster, await idsIn(url));
  return monitor;
}

/** Watches labs. They must answer when the watch stops. */
export async function watchByHistory(sites: readonly Site[]): Promise<InstanceWatch> {
  const watched = await Promise.all(
    sites.map(async ({ cluster, url }) => {
      const since = (await readHistory(url)).at(-1)?.seq ?? 0;
      return { cluster, url, since, expected: await idsIn(url) };
    }),
  );
  return {
    release(site, ids) {
      const expected = watched.find(({ cluster }) => cluster === site)?.expected;
      for (const id of ids) expected?.delete(id);
    },
    async stop() {
      const violations: Violation[] = [];
      for (const { cluster: site, url, since, expected } of watched) {
        const present = await idsIn(url);
        for (const { seq, kind, atMs, serviceId, instanceId } of await readHistory(url)) {
          const detail = `${serviceId}/${instanceId}`;
          if (seq > since && kind === 'instance-removed' && expected.delete(detail)) {
            violations.push({ site, atMs, detail });
          }
        }
        // The history does not list the instances of a lab that loses its data.
        for (const detail of expected) {
          if (!present.has(detail)) violations.push({ site, atMs: Date.now(), detail });
        }
      }
      return violations;
    },
  };
}
