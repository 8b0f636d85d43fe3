// What the routes add to the conditions: copies in a private network of another site, and the remedy for an absent site.

import { textOf } from '../../../proto/health.ts';
import type { MessageKey } from '../../../proto/translate.ts';
import { shellWord } from '../../../proto/typed-text.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import { isLinked } from '../../mesh/directory/routes.ts';
import type { HealthInput, PrivateCopies } from './input.ts';

/** More sites share one condition, or a hub would list hundreds. */
const maxSeparate = 3;

export function privateCopiesConditions(found: readonly PrivateCopies[]): readonly Condition[] {
  const isShared = found.length > maxSeparate;
  return found.slice(0, isShared ? 1 : undefined).map(({ cluster, networks, rule }) =>
    condition('private-copies', {
      subject: isShared ? '' : cluster,
      values: {
        site: cluster,
        more: isShared ? found.length - 1 : 0,
        networks: networks.join(', '),
        rule,
      },
    }),
  );
}

/** Returns the condition of a peer with the remedy that fits the way in which the two sites connect. */
export function withRouteRemedy(found: Condition, peer: PeerStatus, input: HealthInput): Condition {
  if (found.code !== 'peer-silent' && found.code !== 'peer-connecting') return found;
  const key = remedyOf(peer, input);
  if (key === undefined) return found;
  return { ...found, remedy: textOf(key, { subject: shellWord(peer.cluster) }) };
}

function remedyOf(peer: PeerStatus, { routes, pool }: HealthInput): MessageKey | undefined {
  if (routes?.dialsOut === true && !isLinked(routes)) {
    return 'health.route-remedy.cut-off';
  }
  if (routes?.sites.get(peer.cluster)?.dialsOut === true) return 'health.route-remedy.edge';
  if (peer.lastHeardMs !== undefined) return undefined;
  if (pool?.standing === 'closed') return 'health.remedy.peer-unheard';
  // A site that was heard before can connect, so it needs no relay.
  return pool?.standing === 'open' && peer.wasHeard === false
    ? 'health.route-remedy.open'
    : undefined;
}
