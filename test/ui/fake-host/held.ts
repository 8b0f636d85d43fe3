// The facts about held removals, made by the daemon's own code from the rows of a scenario.

import { copiesPage, reviewPage } from '../../../daemon/api/control/handlers/held.ts';
import { because } from '../../../daemon/model/reason.ts';
import { serviceKeyText } from '../../../daemon/model/service.ts';
import type { HeldRemoval } from '../../../daemon/store/ports.ts';
import { idsOfGroup, type HeldSources } from '../../../daemon/sync/removal/held-review.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import type {
  Activity,
  HeldRemoval as Held,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { HeldGroup } from '../../../proto/gen/syncer/control/v1/held.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { incidentsOf } from './record.ts';

export function fakeHeld(
  rows: () => readonly InstanceRow[],
  held: () => readonly Held[],
  activity: readonly Activity[],
) {
  const counts = [...Map.groupBy(held(), ({ cluster }) => cluster)];
  const there = Object.fromEntries(counts.map(([cluster, some]) => [cluster, some.length]));
  // Every fourth address refuses.
  const answers = new Map(
    held().map(({ id }, at) => [id, at % 4 === 3 ? 'refused' : 'open'] as const),
  );
  const isHere = ({ state }: InstanceRow): boolean => state !== 'left-out' && state !== 'pending';
  const sources: HeldSources = {
    removals: () =>
      held().map(({ reason = because('differs'), decision, ...rest }) => ({
        ...rest,
        reason,
        decision: decision as HeldRemoval['decision'],
      })),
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
    copiesOf: (cluster) =>
      rows().filter((row) => isHere(row) && row.originCluster === cluster).length,
    answerOf: (id) => answers.get(id),
    incidents: () => incidentsOf(activity),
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
  const handlers: Pick<DaemonHandlers, 'reviewHeld' | 'heldCopies'> = {
    reviewHeld: async (request) => reviewPage(sources, request),
    heldCopies: async (request) => copiesPage(sources, request),
  };
  return { handlers, idsOf: (group: HeldGroup) => idsOfGroup(sources, group) };
}
