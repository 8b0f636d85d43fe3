// What the routes add to the conditions: copies in a private network of another site, and the remedy for an absent site.

import { textOf } from '../../../proto/status/health.ts';
import type { RouteRemedy } from '../../../proto/status/actions.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import { having } from '../../../proto/status/conditions.ts';
import { isCutOff, noRoutes, openPortRemedy, refusingRelays } from '../../mesh/directory/routes.ts';
import type { Routes } from '../../mesh/directory/types.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput, PrivateCopies } from './input.ts';
import { isPresent } from './summary.ts';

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

const isAbsence = having(
  'siteState',
  'silent',
  'unreachable',
  'unheard',
  'stopped',
  'left',
  'away',
);
const dayMs = 86_400_000;

/** Returns the condition of an absent peer with what the directory knows of the cause. */
export function withCause(found: Condition, peer: PeerStatus, input: HealthInput): Condition {
  const { code, subject } = found;
  if (!isAbsence(found)) return found;
  const { routes = noRoutes } = input;
  const clocks = clocksApart(subject, routes, input.sync.cluster);
  if (clocks !== undefined) return clocks;
  const key = chooseRemedy(code, peer, routes, input);
  if (key === undefined) return found;
  const values = { subject: shellWord(subject), sites: refusingRelays(routes).join(', ') };
  return { ...found, remedy: textOf(key, values) };
}

/** Neither side can tell which clock is wrong, so both say the same. */
export function clocksApart(subject: string, routes: Routes, own: string): Condition | undefined {
  const aheadMs = routes.sites.get(subject)?.clockAheadMs;
  if (aheadMs === undefined) return undefined;
  const [ahead, behind] = aheadMs > 0 ? [subject, own] : [own, subject];
  const days = Math.round(Math.abs(aheadMs) / dayMs);
  return condition('clocks-apart', { subject, values: { ahead, behind, days } });
}

export function cutOffRemedy({ sites }: Routes): RouteRemedy {
  return openPortRemedy(sites.values()) ?? 'health.route-remedy.cut-off';
}

function chooseRemedy(
  code: HealthCode,
  peer: PeerStatus,
  routes: Routes,
  { pool }: HealthInput,
): RouteRemedy | undefined {
  const route = routes.sites.get(peer.cluster);
  if (pool?.workstations?.names.includes(peer.cluster) === true)
    return 'health.route-remedy.workstation';
  if (pool?.standing === 'closed' && pool.sites?.includes(peer.cluster) === false) {
    return 'health.route-remedy.outside';
  }
  if (!isPresent(peer))
    return isCutOff(routes) && route?.dialsOut !== true
      ? 'health.route-remedy.hub-left'
      : undefined;
  if (isCutOff(routes)) return cutOffRemedy(routes);
  if (isHandshakeFailure(peer.linkReason)) return 'health.route-remedy.handshake';
  const ofOpenPort = openPortRemedy([route]);
  if (ofOpenPort !== undefined) return ofOpenPort;
  if (
    route?.isLinked !== true &&
    refusingRelays(routes).length > 0 &&
    routes.links?.every(({ relays }) => !relays) === true
  ) {
    return 'health.route-remedy.no-relay';
  }
  if (route?.dialsOut === true) return 'health.route-remedy.edge';
  if (peer.lastHeardMs !== undefined) return undefined;
  if (pool?.standing === 'closed') return 'health.remedy.peer-unheard';
  // A site that was heard before can connect, so it needs no relay.
  return pool?.standing === 'open' && code !== 'unknown-copies' && peer.wasHeard === false
    ? 'health.route-remedy.open'
    : undefined;
}
