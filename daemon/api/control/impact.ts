// What consumers here would lose if a site failed, and who they are.

import { SyncerError } from '../../../proto/errors.ts';
import type {
  Callers,
  Impact,
  ImpactedService,
  ImpactRequest,
} from '../../../proto/gen/syncer/control/v1/impact.ts';
import { textArgument } from '../../../proto/status/health.ts';
import { reachedThrough } from '../../mesh/directory/routes.ts';
import { isRegisteredTwice } from '../../model/move.ts';
import { versionlessKey, type ServiceKey } from '../../model/service.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { isStepEnd, type Steps } from '../../support/steps.ts';
import { isWithheldReason } from '../../sync/plan/offer.ts';
import type { InstanceRow, SyncEngine, SyncStatus } from '../../sync/types.ts';
import { askCallers, callersAmong, type CallerSources } from './callers.ts';
import { inSlices, type Turn } from './scheduler.ts';
import type { SiteViews } from './site-views.ts';

export interface ImpactSources extends CallerSources {
  readonly engine: Pick<SyncEngine, 'status' | 'instances' | 'services'>;
  readonly sites: Pick<SiteViews, 'routes'>;
}

/** Each service costs the registry a request per version. The callers of later ones are unknown. */
const maxAskedServices = 500;
/** How long the registry may take for all callers. */
const callersTimeoutMs = 15_000;
const outcomes = ['lost', 'uncertain', 'version-lost'];

/** The instances of one service that are up. */
interface Supply {
  readonly key: ServiceKey;
  /** At the failing site, or behind it. */
  instances: number;
  readonly failingVersions: Set<string>;
  readonly remainingVersions: Set<string>;
  /** Other sites whose instances cannot be relied on. */
  readonly uncertainSites: Set<string>;
  /** In the registry here, one for each version. */
  readonly serviceIds: Set<string>;
}

/** Throws if the site is unknown. */
export async function assessImpact(
  sources: ImpactSources,
  { cluster, limit }: ImpactRequest,
  { signal, inTurn }: Turn,
): Promise<Impact> {
  const status = sources.engine.status();
  const own = cluster === status.cluster;
  if (!own && !status.peers.some((peer) => peer.cluster === cluster)) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
  }
  const supplies = await inSlices(collectSupplies(sources, status, cluster), inTurn);
  const affected = supplies
    .flatMap((supply) => {
      const service = judge(supply);
      return service === undefined ? [] : [{ supply, service }];
    })
    .sort((a, b) => worstFirst(a.service, b.service));
  const current = status.condition.state === 'answering';
  const asked = current ? affected.slice(0, maxAskedServices).map(({ supply }) => supply) : [];
  const callers = await fetchCallers(sources, asked, signal);
  const services = affected.map(({ supply, service }) => ({
    ...service,
    callers: callers.get(supply),
  }));
  services.sort((a, b) => Number(isCalled(b)) - Number(isCalled(a)));
  const count = (outcome: string): number =>
    affected.filter(({ service }) => service.outcome === outcome).length;
  return {
    cluster,
    own,
    current,
    services: limit === 0 ? services : services.slice(0, limit),
    lost: count('lost'),
    versionsLost: count('version-lost'),
    uncertain: count('uncertain'),
    unaffected: supplies.length - affected.length,
  };
}

/** Returns the services that have an instance up at the failing site, or at one that is reached only through it. */
function* collectSupplies(
  sources: ImpactSources,
  status: SyncStatus,
  failing: string,
): Steps<Supply[]> {
  const ofOwnMove = status.move === undefined ? [] : [status.move.from, status.move.to];
  const { through, only } = reachedThrough(sources.sites.routes(), failing, ofOwnMove);
  const unreliable = new Set([
    ...through,
    ...status.peers
      .filter((peer) => peer.link !== 'connected' || peer.originHealth !== 'healthy' || peer.paused)
      .map(({ cluster }) => cluster),
  ]);
  const isCutOff = status.peers.some(
    ({ cluster, link }) => cluster === failing && link !== 'connected',
  );
  const supplies = new Map<string, Supply>();
  let count = 0;
  for (const row of sources.engine.instances({})) {
    if (isStepEnd(++count)) yield;
    const isLost = isCutOff && row.originCluster === failing && isOutOfService(row);
    if (!isLost && (row.instance.status !== 'UP' || row.state === 'quarantined')) continue;
    // If this site fails, it does not matter which instances its own consumers get.
    const isLeftOut = row.state === 'left-out' && !isOutdated(row) && failing !== status.cluster;
    if (isLeftOut && !isLost && !standsIn(row, failing)) continue;
    const { key, originCluster, state } = row;
    const name = versionlessKey(key);
    const id = status.ignoresCase === true ? name.toLowerCase() : name;
    const supply = supplies.get(id) ?? emptySupply(key);
    supplies.set(id, supply);
    if (state !== 'left-out' && state !== 'pending') supply.serviceIds.add(row.instance.serviceId);
    if (originCluster === failing || only.includes(originCluster)) {
      supply.instances += 1;
      supply.failingVersions.add(key.version);
      // Its applications go on running, and the absence policy decides about their copies.
      if (originCluster !== failing) supply.uncertainSites.add(originCluster);
    } else if (unreliable.has(originCluster) || isDoubtful(row) || isOutdated(row)) {
      supply.uncertainSites.add(originCluster);
    } else supply.remainingVersions.add(key.version);
  }
  return [...supplies.values()].filter(({ instances }) => instances > 0);
}

/** A site that has failed already must not look harmless because its copies were taken out of service, or removed. */
function isOutOfService({ state, stateReason }: InstanceRow): boolean {
  return (
    state === 'quarantined' ||
    isWithheldReason(stateReason) ||
    stateReason?.key === 'reason.policy-over'
  );
}

/** Whether an instance has no copy only because it is also registered at the failing site. */
function standsIn({ stateReason }: InstanceRow, failing: string): boolean {
  return isRegisteredTwice(stateReason) && textArgument(stateReason, 'cluster') === failing;
}

function emptySupply(key: ServiceKey): Supply {
  return {
    key,
    instances: 0,
    failingVersions: new Set(),
    remainingVersions: new Set(),
    uncertainSites: new Set(),
    serviceIds: new Set(),
  };
}

/** Whether a copy is in the registry, and only a change of it was refused. Only a written copy has a view. */
function isOutdated(row: InstanceRow): boolean {
  return row.state === 'left-out' && row.view !== undefined;
}

function isDoubtful({ state, unreachable, view }: InstanceRow): boolean {
  if (['kept', 'held', 'pending'].includes(state) || unreachable !== undefined) return true;
  return view?.differences[0]?.kind === 'unusable';
}

/** Returns `undefined` if every version would have an instance left. */
function judge(supply: Supply): ImpactedService | undefined {
  const { key, instances, failingVersions, remainingVersions, uncertainSites } = supply;
  const versions = [...failingVersions].filter((each) => !remainingVersions.has(each)).sort();
  if (versions.length === 0) return undefined;
  const { name, app, environment } = key;
  const service = {
    id: versionlessKey(key),
    name,
    app,
    environment,
    instances,
    versions: [],
    remainingAt: [],
    callers: undefined,
  };
  if (remainingVersions.size > 0) return { ...service, outcome: 'version-lost', versions };
  if (uncertainSites.size === 0) return { ...service, outcome: 'lost' };
  return { ...service, outcome: 'uncertain', remainingAt: [...uncertainSites].sort() };
}

function isCalled({ callers }: ImpactedService): boolean {
  return (callers?.names.length ?? 0) > 0;
}

function worstFirst(a: ImpactedService, b: ImpactedService): number {
  return (
    outcomes.indexOf(a.outcome) - outcomes.indexOf(b.outcome) ||
    b.instances - a.instances ||
    compareStrings(a.name, b.name) ||
    compareStrings(a.app, b.app)
  );
}

/** Leaves out the services that the registry does not tell about in time. */
async function fetchCallers(
  sources: ImpactSources,
  supplies: readonly Supply[],
  signal: AbortSignal,
): Promise<ReadonlyMap<Supply, Callers | undefined>> {
  const services = supplies.flatMap(({ key: { domain, project }, serviceIds }) =>
    Array.from(serviceIds, (serviceId) => ({ domain, project, serviceId })),
  );
  const consumers = await askCallers(sources, services, callersTimeoutMs, signal);
  return new Map(supplies.map((supply) => [supply, callersAmong(consumers, supply.serviceIds)]));
}
