// Judges another site of a closed pool by the links, where its ports say nothing: it dials out, or we do.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { routeText } from '../../../proto/status/site-state.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { isCutOff, openPortRemedy } from '../../mesh/directory/routes.ts';
import type { DialFailure, Routes, SiteRoute } from '../../mesh/directory/types.ts';
import { isHandshakeFailure } from '../../support/handshake.ts';
import { clocksApart, cutOffRemedy } from '../health/route-conditions.ts';
import { ok, skipped, type CheckContext, type OtherSite } from './check.ts';
import { joined, type SiteFinding } from './site-probe.ts';

/** More addresses of one site usually fail for the same reason. */
const maxFailures = 3;

export function findingByClock(
  { cluster, stream }: OtherSite,
  running: CheckContext['running'],
): SiteFinding | undefined {
  const found = running?.routes && clocksApart(cluster, running.routes, running.sync.cluster);
  if (found === undefined || stream !== undefined) return undefined;
  return { answers: false, status: 'warn', text: found.text, remedy: found.remedy };
}

/** Returns `undefined` if the site's ports should be tried. Without a running daemon there are no `routes`. */
export function findingByRoute(
  site: OtherSite,
  routes: Routes | undefined,
  isWorkstation = false,
): SiteFinding | undefined {
  const { cluster, syncers, stream } = site;
  const route = routes?.sites.get(cluster);
  const isStoredEdge = syncers.length > 0 && syncers.every((one) => one.dialsOut === 'there');
  const dialsOut = route?.isLinked === true ? route.dialsOut === true : isStoredEdge;
  if (routes === undefined) {
    if (!dialsOut && !syncers.some((one) => one.dialsOut === 'here')) return undefined;
    const who = dialsOut ? 'there' : 'here';
    return { ...skipped('doctor.text.peer-needs-daemon', { who }), answers: undefined };
  }
  // A workstation has no streams, and needs no more than a route.
  if (isWorkstation && route?.isLinked === true)
    return { ...ok('doctor.text.peer-routed'), answers: true };
  if (!dialsOut && (routes.dialsOut !== true || route?.isOlder === true)) return undefined;

  if (stream !== undefined) {
    const way = routeText({ dialsOut, relays: route?.relays ?? [] });
    const text = textOf('doctor.text.peer-linked', { route: way ?? textOf('health.site.direct') });
    return { answers: true, status: 'ok', text, remedy: undefined };
  }
  const state = route?.isLinked === true ? 'no_stream' : dialsOut ? 'edge' : 'no_route';
  // A port forwarder in front of a stopped hub accepts and hangs up, which looks like a failing handshake.
  const remedy =
    site.hasLeft === true && !dialsOut
      ? 'health.route-remedy.hub-left'
      : isCutOff(routes)
        ? cutOffRemedy(routes)
        : state === 'edge'
          ? 'health.route-remedy.edge'
          : remedyOfAbsent(route);
  return {
    answers: false,
    status: 'warn',
    text: joined([
      ...(site.hasLeft === true ? [textOf('doctor.text.peer-left')] : []),
      textOf('doctor.text.peer-unlinked', { state }),
      ...failureTexts(dialsOut ? [] : (route?.failures ?? [])),
    ]),
    remedy: textOf(remedy, { subject: shellWord(cluster) }),
  };
}

/** A route says nothing about the connections in its tunnel, so what the daemon knows of those comes first. */
export function withTunnelFailure(
  found: SiteFinding | undefined,
  { cluster: site }: OtherSite,
  running: CheckContext['running'],
): SiteFinding | undefined {
  if (found === undefined || running?.routes?.sites.get(site)?.isLinked !== true) return found;
  const peer = running.sync.peers.find(({ cluster }) => cluster === site);
  const detail =
    peer !== undefined && peer.link !== 'connected' && isHandshakeFailure(peer.linkReason)
      ? peer.linkReason
      : running.requestFailures?.get(site);
  if (detail === undefined) return found;
  const remedy = isHandshakeFailure(detail)
    ? textOf('health.route-remedy.handshake')
    : textOf('doctor.remedy.peer-cut-off', { subject: shellWord(site) });
  return {
    answers: peer?.link === 'connected',
    status: 'warn',
    text: textOf('doctor.trouble.tunnel', { detail }),
    remedy,
  };
}

/** Adds what the links know to the result of trying a site's ports. */
export function withRoute(
  found: SiteFinding,
  site: OtherSite,
  routes: Routes | undefined,
  securityMode: string | undefined,
): SiteFinding {
  const key = found.remedy?.key;
  const isAbsent = key === 'doctor.remedy.peer-unreachable' || key === 'doctor.remedy.peer-unknown';
  if (found.remedy === undefined || !isAbsent || site.hasLeft === true) return found;
  const values = { subject: shellWord(site.cluster) };
  if (securityMode === 'open' && key === 'doctor.remedy.peer-unreachable' && !found.answers) {
    return { ...found, remedy: joined([found.remedy, textOf('doctor.remedy.peer-open-pool')]) };
  }
  if (securityMode !== 'closed' || found.answers === true) return found;
  const route = routes?.sites.get(site.cluster);
  // The ports were tried just now, but not through a proxy.
  const isNews = ({ address, reason }: DialFailure): boolean =>
    reason.includes('proxy') || !site.syncers.some(({ rpc }) => rpc === address);
  const failures = failureTexts(route?.failures.filter(isNews) ?? []);
  return {
    ...found,
    text: joined([found.text, ...failures]),
    remedy: textOf(remedyOfAbsent(route), values),
  };
}

/** Advice about links does not help a site that is known to lack them. */
function remedyOfAbsent(route: SiteRoute | undefined) {
  return (
    openPortRemedy([route]) ??
    (route?.isOlder === true ? 'health.remedy.peer-unheard' : 'doctor.remedy.peer-cut-off')
  );
}

/** Addresses of a site that fail for the same reason share one sentence. */
export function failureTexts(failures: readonly DialFailure[]): readonly Text[] {
  const groups = Map.groupBy(
    failures.slice(0, maxFailures),
    ({ site, reason }) => `${site} ${reason}`,
  );
  return Array.from(groups.values(), (group) => {
    const { site = '', reason: detail = '' } = group[0] ?? {};
    const address = group.map((each) => each.address).join(', ');
    return textOf('doctor.trouble.dial', { site, address, detail });
  });
}
