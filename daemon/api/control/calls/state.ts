// The state of calls through the pool: of this syncer, and with the connections of all replicas.

import type {
  CallCounts,
  Calls,
  SiteCalls,
} from '../../../../proto/gen/syncer/control/v1/calls.ts';
import type { CallRequest } from '../../../model/call-consent.ts';
import type { CallTraffic } from '../../../model/calls.ts';
import { consentOf, namesIn, type CallFacts } from '../../../monitor/health/call-facts.ts';
import { gather } from '../gather.ts';
import type { ControlBackend } from '../ports.ts';

export type CallsBackend = Pick<
  ControlBackend,
  'identity' | 'engine' | 'sites' | 'gateway' | 'servesCalls' | 'replicas' | 'replicaCalls'
>;

const maxNames = 100;
/** Each push of the state may wait this long for a frozen replica. */
const replicaTimeoutMs = 1_000;

/** Returns `undefined` if this site has no part in calls, and nobody asks it for any. */
export function callFacts(
  backend: Pick<ControlBackend, 'engine' | 'sites' | 'gateway' | 'servesCalls' | 'replicas'>,
): CallFacts | undefined {
  const { engine, gateway } = backend;
  const imported = engine.importedCalls();
  const requests = currentRequests(backend);
  if (imported === undefined && requests.length === 0 && !backend.servesCalls()) return undefined;
  const called = (imported?.sites ?? []).map((site) => ({
    ...site,
    path: gateway?.pathTo(site.site) ?? ({ state: 'unknown' } as const),
  }));
  return {
    isAvailable: gateway !== undefined,
    imported,
    called,
    requests,
    traffic: gateway?.traffic ?? [],
  };
}

/** The leader hears all requests. What a follower has heard may have been cancelled at another replica since. */
function currentRequests({
  engine,
  replicas,
  sites,
}: Pick<ControlBackend, 'engine' | 'sites' | 'replicas'>): readonly CallRequest[] {
  const all = engine.callRequests();
  if (all.length === 0) return all;
  const admissions = sites.admissions();
  const requests = all.filter(({ site }) => admissions.get(site)?.state !== 'expelled');
  if (replicas === undefined || engine.status().role === 'leader') return requests;
  return requests.flatMap((request) => {
    const services = request.services.flatMap((each) =>
      each.isAllowed ? { ...each, isRequested: false } : [],
    );
    return services.length === 0 ? [] : { ...request, services };
  });
}

/** Returns the ids of the services that a site requests. */
export async function requestedBy(
  { engine, replicaCalls }: Pick<ControlBackend, 'engine' | 'replicaCalls'>,
  site: string,
): Promise<string[]> {
  const leader = replicaCalls?.otherLeader();
  if (replicaCalls !== undefined && leader !== undefined) {
    return (await replicaCalls.call(leader, 'getRequestedCalls', { site })).serviceIds;
  }
  const { services = [] } = engine.callRequests().find((each) => each.site === site) ?? {};
  return services.flatMap(({ service, isRequested }) => (isRequested ? service.serviceId : []));
}

export function viewCalls({
  imported,
  called = [],
  requests = [],
  traffic = [],
}: Partial<CallFacts> = {}): Calls {
  const counts = new Map(traffic.map((each) => [`${each.direction} ${each.site}`, countsOf(each)]));
  const outgoing = called.map((each): SiteCalls => {
    const { site, path, ports } = each;
    return {
      site,
      outgoing: {
        consent: consentOf(each),
        path: path.state,
        relays: path.state === 'up' ? [...path.relays] : [],
        roundTripMs: path.state === 'up' ? path.roundTripMs : undefined,
        failure: path.state === 'down' ? path.failure : undefined,
        ports,
        counts: counts.get(`out ${site}`),
      },
    };
  });
  // Calls go on after the last instance has deregistered.
  const draining = traffic
    .filter(
      ({ direction, open, site }) =>
        direction === 'in' && open > 0 && !requests.some((each) => each.site === site),
    )
    .map(({ site }) => ({ site, allowed: [], waiting: [] }));
  const incoming = [
    ...requests.map((each) => ({ site: each.site, ...namesIn(each) })),
    ...draining,
  ].map(({ site, allowed, waiting }): SiteCalls => ({
    site,
    incoming: {
      allowed: allowed.slice(0, maxNames),
      waiting: waiting.slice(0, maxNames),
      allowedCount: allowed.length,
      waitingCount: waiting.length,
      counts: counts.get(`in ${site}`),
    },
  }));
  const relayed = traffic.flatMap((each) =>
    each.direction === 'relayed' ? { site: each.site, relayed: countsOf(each) } : [],
  );
  return {
    sites: joined([...outgoing, ...incoming, ...relayed]),
    address: imported?.address ?? '',
    freePorts: imported?.freePorts,
    openHere: traffic.reduce((open, each) => open + each.open, 0),
    missingReplicas: [],
  };
}

/** Returns the leader's paths and ports with the connections of all replicas. */
export async function siteCalls(backend: CallsBackend): Promise<Calls> {
  const { replicaCalls, identity } = backend;
  const own = viewCalls(callFacts(backend));
  if (replicaCalls === undefined) return own;
  const { parts, missingReplicas } = await gather(backend, own, (node) =>
    replicaCalls.call(node, 'getCalls', {}, replicaTimeoutMs),
  );
  const leading = parts.get(replicaCalls.otherLeader() ?? identity.node) ?? own;
  const sites = joined([...new Set([leading, ...parts.values()])].flatMap((part) => part.sites));
  return { ...leading, sites, openHere: own.openHere, missingReplicas };
}

/** Returns the connections that end with a site, which may be this one. */
export async function openCallsWith(
  backend: CallsBackend,
  name: string,
): Promise<number | undefined> {
  if (callFacts(backend) === undefined) return undefined;
  const { sites } = await siteCalls(backend);
  const routes = backend.sites.routes().sites;
  const ending = sites.flatMap(({ site, outgoing, incoming, relayed }) => {
    const isEnd = name === site || name === backend.identity.cluster;
    const passes = (relays: readonly string[] = []) => isEnd || relays.includes(name);
    return [
      passes(outgoing?.relays) ? outgoing?.counts : undefined,
      passes(routes.get(site)?.relays) ? incoming?.counts : undefined,
      isEnd ? relayed : undefined,
    ];
  });
  return sum(ending).open;
}

/** Returns one entry for each site. Counts are added up, and the rest is that of the first part. */
function joined(parts: readonly SiteCalls[]): SiteCalls[] {
  const total = <Side extends { counts: CallCounts | undefined }>(sides: readonly Side[]) =>
    sides[0] && { ...sides[0], counts: sum(sides.map(({ counts }) => counts)) };
  return Array.from(
    Map.groupBy(parts, ({ site }) => site),
    ([site, all]) => ({
      site,
      outgoing: total(all.flatMap(({ outgoing }) => outgoing ?? [])),
      incoming: total(all.flatMap(({ incoming }) => incoming ?? [])),
      relayed: total(all.flatMap(({ relayed }) => (relayed ? { counts: relayed } : [])))?.counts,
    }),
  ).sort((a, b) => (a.site < b.site ? -1 : 1));
}

function sum(all: readonly (CallCounts | undefined)[]): CallCounts {
  const of = (key: keyof CallCounts) => all.reduce((total, each) => total + (each?.[key] ?? 0), 0);
  return {
    open: of('open'),
    connected: of('connected'),
    failed: of('failed'),
    sentBytes: of('sentBytes'),
    receivedBytes: of('receivedBytes'),
  };
}

function countsOf({ open, results, sentBytes, receivedBytes }: CallTraffic): CallCounts {
  const { connected = 0, ...failures } = results;
  const failed = Object.values(failures).reduce((total, count) => total + count, 0);
  return { open, connected, failed, sentBytes, receivedBytes };
}
