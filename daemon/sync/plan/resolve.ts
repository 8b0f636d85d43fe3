// Applies the conflict rules to what peers offer for one service.

import type { Reason } from '../../model/reason.ts';
import type { LocalService } from '../local/local-view.ts';
import { endpointKeys } from '../rules/copy.ts';
import { losingClaims } from './conflicts.ts';
import { isConfirmed, type DesiredInstance, type LeftOut } from './desired.ts';
import type { Moves } from './moves.ts';

/** Returns, by copy id, why an instance loses its endpoint to a native instance or to another copy. */
export function conflictsIn(
  instances: readonly DesiredInstance[],
  local: LocalService | undefined,
  moves: Pick<Moves, 'isLost' | 'withStandIn'>,
): ReadonlyMap<string, Reason> {
  const natives = local?.natives;
  const replaced = new Set(moves.withStandIn(natives?.values() ?? [], instances));
  const nativeEndpoints = new Set<string>();
  for (const native of natives?.values() ?? []) {
    if (local !== undefined && moves.isLost(local.service, native)) continue;
    if (replaced.has(native)) continue;
    for (const endpoint of endpointKeys(native)) nativeEndpoints.add(endpoint);
  }
  return losingClaims(
    instances.map((instance) => {
      const { contribution, copyId, route } = instance;
      return {
        cluster: contribution.peer.cluster,
        confirmed: isConfirmed(instance),
        works: instance.fallback === undefined,
        present: local?.copies.has(copyId) === true,
        copyId,
        // Its ports are its own, whatever address it has at its site.
        endpoints: route === undefined ? endpointKeys(instance) : [],
      };
    }),
    nativeEndpoints,
  );
}

/** Returns the instances that have not lost, and adds the others to `leftOut`. */
export function without(
  all: readonly DesiredInstance[],
  lost: ReadonlyMap<string, Reason>,
  code: LeftOut['code'],
  leftOut: LeftOut[],
): readonly DesiredInstance[] {
  if (lost.size === 0) return all;
  return all.filter((instance) => {
    const reason = lost.get(instance.copyId);
    if (reason !== undefined) leftOut.push({ ...instance, code, reason });
    return reason === undefined;
  });
}
