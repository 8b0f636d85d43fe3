// Whether the sites that call the old site through the pool can call what has moved.

import type {
  MoveCaller,
  MoveCalls,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { CalledService, CallRequest } from '../../model/call-consent.ts';
import { versionlessKey } from '../../model/service.ts';
import { admits } from '../../sync/rules/audience.ts';
import { compileRules } from '../../sync/rules/rules.ts';
import { originDigest } from './content.ts';
import type { FactSources } from './fact-sources.ts';

interface CallSources extends Pick<FactSources, 'reportOf'> {
  readonly engine: Pick<
    FactSources['engine'],
    'status' | 'siteServices' | 'callRequests' | 'ruleInventory'
  >;
}

/** Returns `undefined` at a follower of the new site, because only the leader hears all requests. */
export function moveCalls(
  sources: CallSources,
  other: string,
  isOld: boolean,
): MoveCalls | undefined {
  const { role, peers } = sources.engine.status();
  if (role === 'follower' && !isOld) return undefined;
  const heard = role === 'follower' ? [] : sources.engine.callRequests();
  const requests = peers
    .filter(({ cluster, link }) => link === 'connected' && cluster !== other)
    .map(
      ({ cluster: site }) =>
        heard.find((each) => each.site === site) ?? { site, services: [], forbidden: [] },
    );
  const callers = isOld ? expectedCalls(sources, other, requests) : servedCalls(sources, requests);
  return { callers: callers.filter(({ wanted }) => wanted.length > 0) };
}

/**
 * Returns the sites with a call that either side expects and the new site does not serve, or `undefined` if that is not
 * known. A site that is not among `sites` has an empty name.
 */
export function failingCallers(
  old: MoveCalls | undefined,
  fresh: MoveCalls | undefined,
  sites: readonly string[],
): readonly string[] | undefined {
  const { callers: expected = [] } = old ?? {};
  if (fresh === undefined) return expected.length === 0 ? [] : undefined;
  const served = new Map(fresh.callers.map(({ site, working }) => [site, new Set(working)]));
  const failing = [...expected, ...fresh.callers].filter(({ site, wanted }) =>
    wanted.some((origin) => served.get(site)?.has(origin) !== true),
  );
  const names = new Map(sites.map((site) => [originDigest(site, ''), site]));
  return Array.from(new Set(failing.map(({ site }) => site)), (site) => names.get(site) ?? '');
}

function expectedCalls(
  { engine }: CallSources,
  other: string,
  requests: readonly CallRequest[],
): MoveCaller[] {
  const rules = compileRules(engine.ruleInventory().rules);
  if (!rules.hasCalls) return [];
  const inheritsRequests = rules.source.moves?.successor?.site === other;
  const moved = Array.from(engine.siteServices(other), ({ serviceId, here }) => ({
    origin: originDigest(other, serviceId),
    name: versionlessKey(here),
    verdict: rules.exportVerdict(here),
  }));
  return requests.map(({ site, services }) => {
    const listed = Map.groupBy(services, ({ service }) => versionlessKey(service));
    const isCaller = services.some(isAgreed);
    const wanted = moved.filter(({ name, verdict: { calls = [], offeredTo } }) => {
      // A request ends with the service here, and then only the rules tell who has called it.
      const wasCalled =
        admits(offeredTo, site) && (isCaller ? admits(calls, site) : calls.includes(site));
      return listed.get(name)?.some(isAgreed) ?? (wasCalled && !inheritsRequests);
    });
    return {
      site: originDigest(site, ''),
      wanted: wanted.map(({ origin }) => origin),
      working: [],
    };
  });
}

function servedCalls(
  { engine, reportOf }: CallSources,
  requests: readonly CallRequest[],
): MoveCaller[] {
  const { cluster } = engine.status();
  const originOf = ({ service }: CalledService): number => originDigest(cluster, service.serviceId);
  return requests.map(({ site, services }) => {
    const agreed = services.filter(isAgreed);
    const { copies = 0, unreachable = 0 } = (agreed.length > 0 ? reportOf(site) : undefined) ?? {};
    const hasPath = copies === 0 || unreachable < copies;
    const working = hasPath ? agreed.filter(isDialled) : [];
    return {
      site: originDigest(site, ''),
      wanted: agreed.map(originOf),
      working: working.map(originOf),
    };
  });
}

function isAgreed({ isRequested, isAllowed }: CalledService): boolean {
  return isRequested && isAllowed;
}

/** One address is enough, because an operator may keep a management port closed. */
function isDialled({ addresses }: CalledService): boolean {
  return addresses.length === 0 || addresses.some(({ refusal }) => refusal === undefined);
}
