// An import into a slow registry, with what `syncer status` said meanwhile.

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { arrivalsAt } from '../support/checker/arrivals.ts';
import { daemonState } from '../support/daemon-state.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';
import type { Site } from './sites.ts';

export interface SlowImport {
  readonly states: readonly (State & { readonly askedMs: number })[];
  /** When each copy arrived, by the registry's record. */
  readonly arrivedMs: readonly number[];
}

const writeMs = 200;

/** Lets `count` instances of `origin` arrive at once. The sites must be in sync. */
export async function importSlowly(origin: Site, here: Site, count: number): Promise<SlowImport> {
  await askSyncer(here.dataDir, ['pause', origin.cluster]);
  const service = await origin.applications.service({ serviceName: 'crowd' });
  const ids = new Set<string>();
  while (ids.size < count) ids.add(await origin.applications.instance(service));
  // A site can only count the instances that it has heard of.
  await poll(
    async () => (await daemonState(here.dataDir)).peers?.peers[0]?.pending === count || undefined,
    60_000,
  );
  await here.registry.faults({ latencyMs: writeMs, pathContains: '/instances' });
  await askSyncer(here.dataDir, ['resume', origin.cluster]);
  const states: SlowImport['states'][number][] = [];
  await poll(async () => {
    states.push({ askedMs: Date.now(), ...(await daemonState(here.dataDir)) });
    return states.at(-1)?.peers?.peers[0]?.pending === 0 ? true : undefined;
  }, 120_000);
  await here.registry.faults({ clear: true });
  const seen = await arrivalsAt(here.registry.url);
  return { states, arrivedMs: [...ids].map((id) => seen.get(id) ?? Number.POSITIVE_INFINITY) };
}
