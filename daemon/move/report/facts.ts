// What only this site knows about a move: who asks its registry, which services its rules have joined, and whether its
// copies are complete. A report reads this from both sites.

import { hostname } from 'node:os';
import {
  MoveServiceFacts,
  type MoveFacts,
  type MoveFactsRequest,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { isBetween, type SiteService } from '../../model/move.ts';
import { versionlessKey } from '../../model/service.ts';
import type { Consumer } from '../../registry/driver.ts';
import { isLoopback, readAddress } from '../../support/address.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import { lookupName, namingOf } from '../../sync/plan/lookup-names.ts';
import type { DifferenceKind, SyncStatus } from '../../sync/types.ts';
import { CallerIndex, tellsCallers } from './caller-index.ts';
import { moveCalls } from './calls.ts';
import {
  blindSpotsOf,
  exclusionsOf,
  originDigest,
  readPlaces,
  thirdSiteCopies,
} from './content.ts';
import type { FactSources } from './fact-sources.ts';
import { resolveNames } from './new-names.ts';
import { reused } from './reused.ts';

/**
 * Returns the function that answers for this site. Another site learns who asks the registry only while this site itself
 * has recorded the move, because any site can announce one, and in a closed pool only if it is the other site of that move.
 * It learns nothing about services that export rules restrict.
 */
export function createMoveFacts(
  sources: FactSources,
): (request: MoveFactsRequest, asker: 'here' | 'peer', provenSite?: string) => Promise<MoveFacts> {
  const { engine, clock } = sources;
  const callerIndex = new CallerIndex(sources);
  const askPlaces = reused(clock, () => readPlaces(sources));
  return async ({ other, wantsPlaces, site }, asker, provenSite) => {
    const { cluster, registry, move, peers, condition } = engine.status();
    const wasAnswering = condition.state === 'answering';
    const isRecorded = move !== undefined && move.retired === undefined;
    const isPartner =
      isRecorded && isBetween(move, cluster, other) && (provenSite ?? other) === other;
    const isAllowed = asker === 'here' || isPartner;
    if (!isAllowed && peers.some((one) => one.cluster === site && one.exportPaused === true)) {
      throw new Error('the export to this site is paused');
    }
    const isTold = tellsCallers(registry.kind);
    const [answer, places] = await Promise.all([
      isTold && isAllowed ? callerIndex.read() : undefined,
      wantsPlaces && wasAnswering ? askPlaces() : [],
    ]);
    const copied = engine.copiedServices();
    const status = engine.status();
    const blindSpots = blindSpotsOf(status);
    const provenMs = status.peers.find((peer) => peer.cluster === other)?.provenEqualMs;
    const { services, callerNames, isCut } = collectServices(
      engine,
      status,
      other,
      answer?.consumers ?? new Map(),
      asker,
    );
    const peer = asker === 'peer' ? site : undefined;
    const isTarget =
      status.moves?.some(({ from, to }) => from === other && to === cluster) === true;
    return {
      answering: wasAnswering && status.condition.state === 'answering',
      instances: status.nativeInstances,
      blindSpots: blindSpots.length,
      exclusions: (isAllowed ? exclusionsOf(engine, cluster, other) : []).map((each) =>
        asker === 'here' ? each : { ...each, services: [] },
      ),
      missingCopies: missingCopies(engine, status, other),
      provenAgoMs: provenMs === undefined ? undefined : Math.max(0, clock.nowMs() - provenMs),
      callers: isCut ? 'not-asked' : (answer?.coverage ?? (isTold ? 'not-asked' : 'never')),
      services: [
        ...services,
        ...(isTarget && peer !== '' ? resolveNames(engine, status, other, copied, peer) : []),
      ],
      callerNames,
      calls: moveCalls(sources, other, wantsPlaces),
      content: {
        copies: thirdSiteCopies(engine, copied, other),
        sites: status.peers.flatMap(({ cluster: name, link }) =>
          link === 'connected' && name !== other ? originDigest(name, '') : [],
        ),
        places: [...places, ...(wantsPlaces ? blindSpots : [])].map(({ kind, name }) => ({
          kind,
          name: isAllowed ? name : '',
        })),
      },
    };
  };
}

/** Consumers find these, under the same address at least. */
const harmless: readonly DifferenceKind[] = [
  ...(['conflict', 'other-tool', 'unreachable', 'held', 'dead-copy', 'twin', 'echo'] as const),
  ...(['renamed', 'merged', 'incomplete', 'invisible', 'fallback'] as const),
];

function missingCopies(
  engine: FactSources['engine'],
  { peers, condition, withdrawn }: SyncStatus,
  other: string,
): number | undefined {
  const peer = peers.find(({ cluster }) => cluster === other);
  if (peer?.link !== 'connected' || peer.isWhole === false) return undefined;
  if (condition.state !== 'answering' || peer.originHealth !== 'healthy') return undefined;
  if (peer.withheld === undefined || peer.excess !== undefined) return undefined;
  if (withdrawn === true) return peer.instances + peer.withheld;
  let missing = peer.withheld;
  for (const { kind } of engine.differences(other)) if (!harmless.includes(kind)) missing += 1;
  return missing;
}

function collectServices(
  engine: FactSources['engine'],
  { cluster, registry }: SyncStatus,
  other: string,
  consumers: ReadonlyMap<string, readonly Consumer[]>,
  asker: 'here' | 'peer',
): Pick<MoveFacts, 'services' | 'callerNames'> & { readonly isCut: boolean } {
  const hiddenNames = new Set<string>();
  let isCut = false;
  const naming = namingOf(registry.kind);
  const isServer = serverTest(registry.address);
  const byName = new Map<string, MoveServiceFacts>();
  const byKey = new Map<string, MoveServiceFacts>();
  const entry = (name: string): MoveServiceFacts => {
    const found = byName.get(name) ?? MoveServiceFacts.create();
    byName.set(name, found);
    return found;
  };
  for (const site of [cluster, other]) {
    for (const service of engine.siteServices(site)) {
      if (asker === 'peer' && service.isRestricted === true) {
        hiddenNames.add(service.here.name.toLowerCase());
        continue;
      }
      const facts = entry(lookupName(service.here, naming));
      byKey.set(versionlessKey(service.here), facts);
      facts.origins.push(originDigest(site, service.serviceId));
      facts.isRegistry ||= site === cluster && registry.kind === 'eureka' && isServer(service);
    }
  }
  const indexes = new Map<string, number>();
  for (const row of consumers.size === 0 ? [] : engine.services()) {
    const key = versionlessKey(row);
    const all = consumers.get(row.serviceId) ?? [];
    const told = all.filter(
      ({ name }) => ![name, row.name].some((each) => hiddenNames.has(each.toLowerCase())),
    );
    isCut ||= told.length < all.length;
    const callers = told.map(({ name }) => {
      if (!indexes.has(name)) indexes.set(name, indexes.size);
      return indexes.get(name) ?? 0;
    });
    if (callers.length === 0) continue;
    // Without an entry so far, it only has copies from other sites.
    const facts = byKey.get(key) ?? entry(key);
    // Nacos lists the same clients for each version.
    const known = new Set(facts.callers);
    facts.callers.push(...callers.filter((index) => !known.has(index)));
  }
  const services = [...byName.values()].filter(
    ({ origins, callers, isRegistry }) => origins.length > 1 || callers.length > 0 || isRegistry,
  );
  return { services, callerNames: [...indexes.keys()], isCut };
}

/** Returns whether a service has an instance at the address of the registry. Servers of Eureka register by default. */
function serverTest(registryAddress: string): (service: SiteService) => boolean {
  const { host, port } = readAddress(registryAddress.toLowerCase());
  const isServer = (address: string): boolean => {
    const instance = readAddress(address);
    if (instance.port !== port) return false;
    if (instance.host === host) return true;
    const isAddress = /^[\d.]+$|:/.test(instance.host);
    const isHere = isAddress
      ? isOwnAddress(instance.host)
      : instance.host === hostname().toLowerCase();
    return isLoopback(host) && isHere;
  };
  return (service) => {
    // A gateway in front of the registry has its address, too, and must stay in the report.
    if (port !== '8761' && !/eureka|regist|discover|^unknown$/i.test(service.here.name))
      return false;
    for (const { addresses, aliases } of service.providers()) {
      if (addresses.some(isServer) || aliases.some(isServer)) return true;
    }
    return false;
  };
}
