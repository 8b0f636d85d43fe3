// Finds keys that two running machines have. Everything else lists one member for each name, and a workstation has no
// registry by which its copy could differ.

import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Clone } from '../directory/types.ts';
import type { Roster } from '../trust/roster.ts';
import { isGenuineMember } from './member-record.ts';
import type { Network } from './network.ts';
import { answersPing } from './tunnel-services.ts';

const pingTimeoutMs = 5_000;

/** Sends nothing unless two routes lead to one key. Both runs must answer, because the route to a crashed one lingers. */
export async function findClones(network: Network, roster: Roster): Promise<readonly Clone[]> {
  const { self, routes } = network;
  const members = [self, ...Array.from(routes.best.values(), ({ member }) => member)];
  const running = await Promise.all(
    sharingKeys(members.filter(({ hasLeft }) => !hasLeft))
      .flat()
      .filter((member) => isGenuineMember(member, roster))
      .map(async (member) => {
        const route = routes.best.get(member.id);
        return route === undefined || (await answersPing(network, route, pingTimeoutMs))
          ? [member]
          : [];
      }),
  );
  return sharingKeys(running.flat()).map((all) => ({
    site: all[0]?.site ?? '',
    addresses: all.map(({ rpc }) => rpc).sort(),
  }));
}

function sharingKeys(members: readonly Member[]): readonly Member[][] {
  return [...Map.groupBy(members, ({ root }) => root).values()].filter((all) => all.length > 1);
}
