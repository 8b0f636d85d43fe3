// The held removals of a scenario, and the facts about them.

import type { Incident } from '../../../daemon/model/incident.ts';
import { serviceKeyText } from '../../../daemon/model/service.ts';
import type { HeldSources } from '../../../daemon/sync/removal/held-review.ts';
import type { HeldRow, InstanceRow } from '../../../daemon/sync/types.ts';
import type { Situation } from './situation.ts';

export function heldOf({ rows, kept, startMs }: Situation): readonly HeldRow[] {
  return rows
    .filter(({ state }) => state === 'held')
    .map((row) => ({
      id: row.instance.instanceId,
      cluster: row.originCluster,
      originServiceId: row.instance.serviceId,
      originInstanceId: row.originInstanceId,
      heldSinceMs: startMs - 780_000,
      reason: row.stateReason!,
      decision: kept.has(row.instance.instanceId) ? 'keep' : 'waiting',
      service: row.key.name,
      endpoint: row.instance.endpoints[0] ?? '',
    }));
}

export function heldSourcesOf(situation: Situation, incidents: readonly Incident[]): HeldSources {
  const rows = () => situation.rows;
  const atStart = heldOf(situation);
  const counts = [...Map.groupBy(atStart, ({ cluster }) => cluster)];
  const there = Object.fromEntries(counts.map(([site, some]) => [site, some.length]));
  // Every fourth address refuses.
  const answers = new Map(
    atStart.map(({ id }, at) => [id, at % 4 === 3 ? 'refused' : 'open'] as const),
  );
  const isHere = ({ state }: InstanceRow): boolean => state !== 'left-out' && state !== 'pending';
  return {
    removals: () => heldOf(situation),
    servicesOf: () =>
      [...Map.groupBy(rows().filter(isHere), ({ key }) => serviceKeyText(key)).values()].map(
        (some) => {
          const { natives = [], copies = [] } = Object.groupBy(some, ({ state }) =>
            state === 'native' ? 'natives' : 'copies',
          );
          return {
            service: some[0]!.key,
            natives: new Map(natives.map(({ instance }) => [instance.instanceId, instance])),
            copies: new Map(copies.map((row) => [row.instance.instanceId, row])),
          };
        },
      ),
    copiesOf: (site) => rows().filter((row) => isHere(row) && row.originCluster === site).length,
    awaited: () =>
      situation.isWaiting
        ? {
            instances: 12,
            services: [
              { name: 'shop/orders', missing: 8, listed: 4 },
              { name: 'shop/invoices', missing: 4, listed: 0 },
            ],
          }
        : undefined,
    answerOf: (id) => answers.get(id),
    incidents: () => incidents,
    elsewhere: () =>
      new Map(
        counts.length === 0
          ? []
          : [
              ['frankfurt', there],
              ['lab-1', undefined],
            ],
      ),
  };
}
