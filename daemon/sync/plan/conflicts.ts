// Who wins if two instances claim the same endpoint. Pure.

import { because, type Reason } from '../../model/reason.ts';

/** A copy that should be in a service, with what matters in a conflict. */
export interface Claim {
  readonly cluster: string;
  /** The site is connected, and its registry confirms the instance. */
  readonly confirmed: boolean;
  /** Nothing speaks against it (offer.ts). */
  readonly works?: boolean;
  /** The copy is in the registry already. */
  readonly present: boolean;
  readonly copyId: string;
  /** `endpointKeys` of the copy. */
  readonly endpoints: readonly string[];
}

/**
 * Returns the claims that lose, with the reason. A native instance beats every copy that shares an endpoint with it.
 * Among copies from different sites that share an endpoint, the winner is
 *
 * 1. the one that its site confirms: an application that moved while its old site was down is now at the new
 *    one;
 * 2. the one that is no fallback;
 * 3. the one that is already here: an old site that returns still exports the application until its lease ends;
 * 4. the one of the site whose name sorts first.
 *
 * If both are here and no site confirms either, both stay: a guess might remove the living one. Copies of one
 * site never compete, because they mirror their origin.
 */
export function losingClaims(
  claims: readonly Claim[],
  nativeEndpoints: ReadonlySet<string>,
): ReadonlyMap<string, Reason> {
  const lost = new Map<string, Reason>();
  const holders = new Map<string, Claim[]>();
  const sorted = [...claims].sort(byStrength);
  for (const claim of sorted) {
    const { copyId, endpoints } = claim;
    const native = endpoints.find((endpoint) => nativeEndpoints.has(endpoint));
    if (native !== undefined) {
      lost.set(copyId, because('endpoint-native', { endpoint: native }));
      continue;
    }
    const stronger = endpoints.flatMap((endpoint) =>
      (holders.get(endpoint) ?? [])
        .filter((holder) => yields(claim, holder))
        .map(({ cluster }) => ({ cluster, endpoint })),
    )[0];
    if (stronger !== undefined) {
      const { cluster, endpoint } = stronger;
      lost.set(copyId, because('endpoint-of-cluster', { cluster, endpoint }));
      continue;
    }
    for (const endpoint of endpoints) {
      const held = holders.get(endpoint);
      if (held === undefined) holders.set(endpoint, [claim]);
      else held.push(claim);
    }
  }
  return lost;
}

/**
 * Returns the site that provides the content of a service that a syncer made: the one that it was made from, as long
 * as that site exports it, otherwise the one whose name sorts first. `undefined` if none exports it.
 */
export function contentOwner(
  present: string | undefined,
  sites: readonly string[],
): string | undefined {
  if (present !== undefined && sites.includes(present)) return present;
  return [...sites].sort()[0];
}

/** Whether the weaker of two claims to one endpoint gives way. */
function yields(weaker: Claim, stronger: Claim): boolean {
  if (stronger.cluster === weaker.cluster) return false;
  return stronger.confirmed || !weaker.present;
}

function byStrength(left: Claim, right: Claim): number {
  if (left.confirmed !== right.confirmed) return left.confirmed ? -1 : 1;
  if (left.works !== right.works) return left.works === true ? -1 : 1;
  if (left.present !== right.present) return left.present ? -1 : 1;
  if (left.cluster !== right.cluster) return left.cluster < right.cluster ? -1 : 1;
  return left.copyId < right.copyId ? -1 : left.copyId > right.copyId ? 1 : 0;
}
