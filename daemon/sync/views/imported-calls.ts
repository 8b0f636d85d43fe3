// Answers the queries about copies that are called through the pool.

import { isIP } from 'node:net';
import type { CallGateway } from '../../model/calls.ts';
import { inNetworks } from '../../model/network.ts';
import { because } from '../../model/reason.ts';
import { serviceKeyText } from '../../model/service.ts';
import { hostPort, isLoopback } from '../../support/address.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import type { SyncState } from '../plan/state.ts';
import type { Claim, PortKeeper } from '../routes/port-keeper.ts';
import { isUnexported, type Router } from '../routes/router.ts';
import { hostOf } from '../rules/address-scope.ts';
import { stampedPorts } from '../rules/routed-copy.ts';
import type { CallChain, CalledSite, ImportedCalls, InstanceRow, Queries } from '../types.ts';
import { keyOf } from './plan-view.ts';

export interface CallSources {
  readonly state: SyncState;
  readonly router: Router;
  readonly portKeeper: PortKeeper;
  readonly gateway: CallGateway | undefined;
}

export function createCallQueries(
  sources: CallSources,
): Pick<Queries, 'importedCalls' | 'callChains'> {
  const { state, portKeeper } = sources;
  let last: { readonly revision: number; readonly calls: ImportedCalls } | undefined;
  return {
    importedCalls() {
      if (!state.rules.hasVia) return undefined;
      const { revision } = portKeeper;
      if (last?.revision !== revision) last = { revision, calls: importedCalls(sources) };
      return last.calls;
    },
    callChains: (row) => buildChains(sources, row),
  };
}

function importedCalls({ state, router, portKeeper, gateway }: CallSources): ImportedCalls {
  const table = router.open?.table;
  const address = router.host ?? '';
  const onlyFrom = isLoopback(address) ? [] : portKeeper.address?.onlyFrom;
  const inUse = [...(table?.entries ?? [])].filter(([, entry]) => table?.isInUse(entry));
  const active = inUse.filter(([, { freedMs }]) => freedMs === undefined);
  const ports = Map.groupBy(active, ([, { to }]) => to?.site);
  const claims = Map.groupBy(
    portKeeper.claims.filter(({ contribution }) => contribution.aliasOf === undefined),
    ({ contribution }) => contribution.peer.cluster,
  );
  const sites = [...new Set([...claims.keys(), ...ports.keys()])].filter(
    (site) => site !== undefined,
  );
  return {
    isAvailable: gateway !== undefined,
    address,
    isAddressGone: portKeeper.address !== undefined && portKeeper.address.bind === undefined,
    remoteNative: onlyFrom && remoteNative(state, inNetworks(onlyFrom)),
    hasDubboOnLoopback: isLoopback(address) && portKeeper.claims.some(isDubbo),
    freePorts: table?.free().length ?? 0,
    restingPorts: inUse.length - active.length,
    failedPorts: active.filter(([port]) => gateway?.portState(port) === 'failed').length,
    sites: sites.sort().map((site) => ({
      site,
      ports: ports.get(site)?.length ?? 0,
      ...figuresOf(claims.get(site) ?? []),
    })),
  };
}

function figuresOf(claims: readonly Claim[]): Omit<CalledSite, 'site' | 'ports'> {
  const copies = claims.filter((claim) => !('code' in claim) && !lacksPort(claim));
  const services = Map.groupBy(claims, ({ contribution }) => contribution.exported);
  return {
    services: Array.from(services, ([service, all]) => {
      const answers = all.map(isAllowed);
      return { ...keyOf(service), isAllowed: answers.includes(false) ? false : answers[0] };
    }),
    unable: claims
      .slice(0, 1)
      .map(consentTo)
      .find((each) => each === 'unsupported' || each === 'mirrored' || each === 'unconfirmed'),
    copies: copies.length,
    outOfService: copies.filter(({ route }) => route.obstacle !== undefined).length,
    withoutPort: claims.filter(lacksPort).length,
  };
}

function lacksPort({ route }: Claim): boolean {
  return route.obstacle?.reason.key === 'reason.pool-no-port';
}

function isDubbo({ route }: Claim): boolean {
  return route.ports.some(({ address }) => /^(dubbo|tri):/.test(address));
}

function consentTo({ contribution: { peer, source }, source: { instanceId } }: Claim) {
  return peer.callConsent(source.serviceId, instanceId);
}

/** By the rules of its site, which may still refuse its address. */
function isAllowed(claim: Claim): boolean | undefined {
  const consent = consentTo(claim);
  // A site says nothing about a service that it has lost.
  return consent === 'unknown' || (consent === 'not-allowed' && claim.source.unproven)
    ? undefined
    : ['allowed', 'not-listed', 'forbidden'].includes(consent);
}

/** Ends with the first instance on another machine, so it only passes those of this one. */
function remoteNative({ view }: SyncState, mayCall: (host: string) => boolean): string | undefined {
  const own = new Set<string>();
  for (const { endpoints } of view.natives()) {
    const host = hostOf(endpoints[0] ?? '');
    if (isIP(host) === 0 || own.has(host)) continue;
    if (!isOwnAddress(host) && !mayCall(host)) return host;
    own.add(host);
  }
  return undefined;
}

function buildChains(
  { state, portKeeper, router }: CallSources,
  row: InstanceRow,
): readonly CallChain[] {
  const { originCluster: site, originInstanceId, instance } = row;
  const claim = portKeeper
    .claimsIn(serviceKeyText(row.key))
    .find(
      ({ contribution, source }) =>
        contribution.peer.cluster === site && source.instanceId === originInstanceId,
    );
  if (claim === undefined) {
    // The record of its instance is not known, as after a restart.
    return stampedPorts(instance).flatMap(({ local: port, owner }) => {
      const entry = router.open?.table.entries.get(port);
      if (entry?.to === undefined || entry.owner !== owner) return [];
      const local = { host: hostOf(instance.endpoints[0] ?? ''), port };
      return {
        local,
        destination: entry.to,
        original: originInstanceId,
        isAllowed: undefined,
        obstacle: isUnexported(entry.to, state.peers.originOf(site))
          ? because('pool-not-exported', { cluster: site })
          : undefined,
      };
    });
  }
  const { host, ports, leftOut, obstacle } = claim.route;
  return ports
    .filter(({ endpoint }) => typeof endpoint === 'number')
    .map((each) => ({
      local: each.local === 0 ? undefined : { host, port: each.local },
      destination: { site, target: each.target },
      original: hostPort(each.host, each.port),
      isAllowed: isAllowed(claim),
      obstacle: (leftOut ?? obstacle)?.reason,
    }));
}
