// Asks every site of the pool for its instances, and lists the answers. Sites that did not
// answer are listed too, because they may have some.

import { notAdmitted } from '../../model/not-admitted.ts';
import { lastKnownSites } from '../../monitor/explain/facts.ts';
import { isRetired } from '../../monitor/health/peer-conditions.ts';
import type { LookupHit, PeerStatus, SyncStatus } from '../../sync/types.ts';
import type {
  ClusterAnswer,
  QueryHit,
  QueryRequest,
  QueryResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { Kind, type LookupResponse } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { decodeAnswer, encodeLookup, hitsFor, hitsOf, lookupQuery, recordsOf } from './lookup.ts';
import type { ControlBackend } from './ports.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

const defaultLimit = 100;
/** The most instances of one site. */
const largestLimit = 5_000;

/** Runs a query. Throws `control.no-pool` and `request.wrong-argument`. */
export async function runQuery(
  backend: Pick<
    ControlBackend,
    'identity' | 'engine' | 'sites' | 'pool' | 'poolAdmin' | 'lookup' | 'admission'
  >,
  request: QueryRequest,
): Promise<QueryResponse> {
  if (backend.pool === undefined) throw new SyncerError('control.no-pool');
  if (request.service === '') {
    throw wrongArgument('service', "''", 'a service name');
  }
  const limit = Math.min(request.limit === 0 ? defaultLimit : request.limit, largestLimit);
  const own = backend.identity.cluster;
  const members = backend.pool.members().filter((one) => one.info?.isWorkstation !== true);
  const outcome = await backend.pool.query(
    lookupQuery,
    encodeLookup(request.service, request.instance),
    { ...(request.timeoutMs > 0 ? { timeoutMs: request.timeoutMs } : {}), wantAck: true },
  );
  // A site without the service acknowledges, and answers with nothing or, before 0.6.0, not at all.
  const heard = new Map<string, Heard>([[own, { node: backend.identity.node }]]);
  const replies = [
    ...outcome.acks.map((from) => ({ from, payload: undefined })),
    ...outcome.responses,
  ];
  for (const { from: node, payload } of replies) {
    const site = members.find(({ name }) => name === node)?.info?.cluster;
    // Replicas of a site give the same answer, unless one has just started.
    if (site === undefined || (heard.get(site)?.response?.total ?? 0) > 0) continue;
    const response = payload && decodeAnswer(payload);
    if (payload !== undefined && response === undefined) heard.delete(site);
    else heard.set(site, { node, response });
  }
  const status = backend.sites.status();
  // A site acknowledges the question of a syncer that it has not admitted, and gives no answer.
  for (const { cluster, link, linkReason } of status.peers) {
    const isRefused = link !== 'connected' && linkReason === notAdmitted;
    if (isRefused && heard.get(cluster)?.response === undefined) heard.delete(cluster);
  }
  const running = members.flatMap((one) =>
    one.status === 'alive' && one.info ? one.info.cluster : [],
  );
  // Without their relay, edges cannot be asked, but they may still push their export here. `withOffered` reads that.
  // A site that was asked in vain may be frozen, which its stream shows only later.
  for (const { cluster } of status.peers.filter(isUpToDate)) {
    const node = members.find(({ info }) => info?.cluster === cluster)?.name ?? '';
    if (!heard.has(cluster) && !running.includes(cluster)) heard.set(cluster, { node });
  }
  const answers = await Promise.all(
    Array.from(heard, async ([site, reply]) => {
      const answer = await completeAnswer(backend, site, reply, request, limit);
      return withOffered(backend, answer, request, limit);
    }),
  );
  const known = [
    ...running,
    ...(isWorkstation(status) ? backend.poolAdmin.view().sites : expectedSites(status)),
  ];
  const silent = [...new Set(known)].filter((site) => !heard.has(site)).sort();
  const answered = [...heard.keys()]
    .filter((site) => site !== own || !isWorkstation(status))
    .sort();
  return {
    asked: outcome.asked,
    answers: answers
      .filter(({ total, error }) => total > 0 || error !== '')
      .sort((left, right) => compareStrings(left.cluster, right.cluster)),
    silent,
    unasked: silent.filter((site) => !running.includes(site)),
    answered,
    lastKnown: lastKnownSites(status, answered),
  };
}

/** Whether we hold all that the site exports now. */
function isUpToDate({ link, originHealth, provenEqualMs = 0, sinceMs, ...peer }: PeerStatus) {
  const isArriving = link === 'connected' && !peer.paused && peer.excess === undefined;
  return isArriving && originHealth === 'healthy' && provenEqualMs >= sinceMs;
}

/** Returns the sites that may have instances, even if they have stopped. Gossip may not list them. */
function expectedSites(status: SyncStatus): readonly string[] {
  return status.peers
    .filter((peer) => !isRetired(peer) && status.retired?.includes(peer.cluster) !== true)
    .map(({ cluster }) => cluster);
}

/**
 * Adds the services that the site offers to some sites only. It cannot tell who asks over gossip, so it leaves them
 * out of its answer, but we have those that are offered to us.
 */
function withOffered(
  { engine }: Pick<ControlBackend, 'engine'>,
  answer: ClusterAnswer,
  { service, instance }: QueryRequest,
  limit: number,
): ClusterAnswer {
  if (answer.truncated || answer.error !== '') return answer;
  const listed = new Set(answer.hits.map(({ serviceId }) => serviceId));
  const hits = [...answer.hits];
  let { instances } = answer;
  for (const hit of engine.lookupOffered(answer.cluster, service, instance || undefined)) {
    if (listed.has(hit.service.serviceId)) continue;
    const room = Math.max(0, limit - instances);
    hits.push(viewHit({ ...hit, instances: hit.instances.slice(0, room) }));
    instances += hit.instances.length;
  }
  const total = hits.length + instances;
  return { ...answer, hits, total, instances, truncated: instances > limit };
}

/** What a member has sent for its site. */
interface Heard {
  readonly node: string;
  readonly response?: LookupResponse | undefined;
}

async function completeAnswer(
  backend: Pick<ControlBackend, 'identity' | 'engine' | 'lookup' | 'admission'>,
  cluster: string,
  { node, response }: Heard,
  request: QueryRequest,
  limit: number,
): Promise<ClusterAnswer> {
  let { total = 0 } = response ?? {};
  // A stranger hears the question too, and could answer in the name of that site.
  let records = backend.admission.hasStrangers() ? [] : (response?.records ?? []);
  let error = '';
  if (records.length < total) {
    try {
      // We are no peer of ourselves.
      if (cluster === backend.identity.cluster) {
        records = [...recordsOf(hitsFor(backend.engine, request))];
        total = records.length;
      } else {
        const page = { ...request, pageToken: '', pageSize: limit };
        ({ records, total } = await backend.lookup(cluster, page));
      }
    } catch (thrown) {
      // The reason of the system, which each reader gets in their language.
      error = grpcReason((thrown as Error).cause ?? thrown);
      // A site that must know who asks announces one record, whatever it has.
      if (total === 1) total = 0;
    }
  }
  const services = records.filter(({ kind }) => kind === Kind.SERVICE).length;
  const shown = records.slice(0, services + limit);
  return {
    cluster,
    node,
    hits: hitsOf(shown).map(viewHit),
    total,
    // Even if no record has arrived, one of them is a service.
    instances: Math.max(0, total - Math.max(1, services)),
    truncated: shown.length < total,
    error,
  };
}

function viewHit({ service, instances }: LookupHit): QueryHit {
  const { domain, project, environment, app, name, version } = service;
  return {
    service: { domain, project, environment, app, name, version },
    serviceId: service.serviceId,
    instances: instances.map((instance) => ({
      instanceId: instance.instanceId,
      endpoints: [...instance.endpoints],
      hostName: instance.hostName,
      status: instance.status,
    })),
  };
}
