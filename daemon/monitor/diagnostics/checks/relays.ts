// Checks the relays: that a site that dials out has one, and that the configured ones can serve.

import { textOf } from '../../../../proto/status/health.ts';
import { ownRouteText } from '../../../../proto/status/site-state.ts';
import {
  isCutOff,
  noRoutes,
  openPortRemedy,
  refusingRelays,
} from '../../../mesh/directory/routes.ts';
import type { Routes } from '../../../mesh/directory/types.ts';
import type { SyncStatus } from '../../../sync/types.ts';
import { clocksApart } from '../../health/route-conditions.ts';
import { ok, skipped, warn, type Check, type CheckFinding } from '../check.ts';
import { joined } from '../site-probe.ts';
import { failureTexts } from '../site-route.ts';
import { isWorkstation } from '../../../../proto/status/workstation.ts';

export const relays: Check = {
  id: 'relays',
  async run({ running }) {
    if (running === undefined) return skipped('doctor.text.needs-daemon');
    const { routes = noRoutes, through = [], sync } = running;
    // The only site of a pool may dial out, to a workstation.
    if (routes.sites.size === 0 && through.length === 0) return skipped('doctor.text.relays-none');
    if (isCutOff(routes)) return cutOff(routes, sync.cluster);
    const problem = pinnedProblem(through, routes, sync);
    if (problem !== undefined) return problem;
    if (routes.dialsOut === true) return ofEdge(routes, through, sync);
    const count = [...routes.sites.values()].filter(({ dialsOut }) => dialsOut).length;
    const isOnlyHub = [...routes.sites.values()].every(
      (site) => !site.isLinked || site.dialsOut === true || site.refusesRelay,
    );
    if (routes.refusesRelay === true && isOnlyHub && count > 1) {
      return isWorkstation(sync)
        ? warn('doctor.text.relays-workstation', 'doctor.remedy.relays-workstation')
        : refused([sync.cluster]);
    }
    if (count > 0) return ok('doctor.text.relays-edges', { count });
    if (through.length > 0) return ok('doctor.text.relays-pinned', { sites: through.join(', ') });
    return skipped('doctor.text.relays-none');
  },
};

function cutOff(routes: Routes, own: string): CheckFinding {
  const { sites } = routes;
  const [clocks] = [...sites.keys()].flatMap((site) => clocksApart(site, routes, own) ?? []);
  if (clocks !== undefined) return { status: 'fail', text: clocks.text, remedy: clocks.remedy };
  const failures = failureTexts(
    [...sites.values()].flatMap((site) => (site.dialsOut === true ? [] : site.failures)),
  );
  return {
    status: 'fail',
    text: joined([textOf('doctor.text.relays-cut-off'), ...failures]),
    remedy: textOf(openPortRemedy(sites.values()) ?? 'doctor.remedy.relays-cut-off'),
  };
}

function pinnedProblem(
  through: readonly string[],
  routes: Routes,
  sync: SyncStatus,
): CheckFinding | undefined {
  const others = through.filter((site) => site !== sync.cluster);
  const refusing = others.filter((site) => routes.sites.get(site)?.refusesRelay);
  if (refusing.length > 0) return refused(refusing);
  const away = others.filter((site) =>
    isWorkstation(sync)
      ? routes.sites.get(site)?.isLinked !== true
      : !sync.peers.some(({ cluster, link }) => cluster === site && link === 'connected'),
  );
  if (away.length === 0) return undefined;
  const values = { sites: away.join(', '), left: through.length - away.length };
  return warn('doctor.text.relays-away', 'doctor.remedy.relays-away', values);
}

function refused(sites: readonly string[]): CheckFinding {
  const values = { sites: sites.join(', ') };
  return warn('doctor.text.relays-refused', 'doctor.remedy.relays-refused', values);
}

function ofEdge(routes: Routes, through: readonly string[], { peers }: SyncStatus): CheckFinding {
  const sites = [...routes.sites];
  const refusing = refusingRelays(routes);
  const isAnyMissing = peers.some(
    ({ cluster, link }) => link !== 'left' && routes.sites.get(cluster)?.isLinked !== true,
  );
  if (refusing.length > 0 && isAnyMissing) return refused(refusing);
  const possible = sites.filter(
    ([name, { isLinked, dialsOut, refusesRelay }]) =>
      isLinked &&
      dialsOut !== true &&
      !refusesRelay &&
      (through.length === 0 || through.includes(name)),
  );
  const route = ownRouteText(routes) ?? '';
  const found = ok('doctor.text.relays-edge', { route });
  const [only, ...more] = possible;
  // With two sites, nothing is relayed.
  if (only === undefined || more.length > 0 || only[1].syncers > 1 || peers.length < 2)
    return found;
  return { ...found, remedy: textOf('doctor.remedy.relays-single', { site: only[0] }) };
}
