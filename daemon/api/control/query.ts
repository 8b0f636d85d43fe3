// Asks every site of the pool for its instances, and lists the answers. Sites that did not
// answer are listed too, because they may have some.

import type { Member } from '../../mesh/directory/types.ts';
import { notAdmitted } from '../../model/not-admitted.ts';
import { isPresent } from '../../monitor/health/summary.ts';
import type { LookupHit } from '../../sync/types.ts';
import type {
  ClusterAnswer,
  QueryHit,
  QueryRequest,
  QueryResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Record as LookupRecord } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { decodeAnswer, encodeLookup, exportedRecords, hitsOf, lookupQuery } from './lookup.ts';
import type { ControlBackend } from './ports.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

const defaultLimit = 100;
/** The most records of one site. */
const largestLimit = 5_000;
/** Records in a page over RPC. */
const pageSize = 500;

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
  const members = backend.pool.members().filter((one) => one.info?.isWorkstation !== true);
  const outcome = await backend.pool.query(
    lookupQuery,
    encodeLookup(request.service, request.instance),
    { ...(request.timeoutMs > 0 ? { timeoutMs: request.timeoutMs } : {}), wantAck: true },
  );
  const answers = new Map<string, Promise<ClusterAnswer>>();
  for (const { from, payload } of outcome.responses) {
    const site = siteOf(members, from);
    // Replicas of a site give the same answer, so only the first one counts.
    if (site === undefined || answers.has(site)) continue;
    answers.set(
      site,
      completeAnswer(backend, { cluster: site, node: from, payload, limit }, request),
    );
  }
  const acked = new Set(outcome.acks.map((node) => siteOf(members, node)));
  const silent = new Set(
    members
      .filter(({ status }) => status === 'alive')
      .map((member) => member.info?.cluster)
      // A site that acknowledges but does not answer has nothing.
      .filter((site) => site !== undefined && !answers.has(site) && !acked.has(site)),
  );
  for (const site of missingSites(backend)) {
    if (!answers.has(site) && !acked.has(site)) silent.add(site);
  }
  // A site acknowledges the question of a syncer that it has not admitted, and gives no answer.
  for (const { cluster, link, linkReason } of backend.engine.status().peers) {
    if (link === 'connected' || linkReason !== notAdmitted || answers.has(cluster)) continue;
    acked.delete(cluster);
    silent.add(cluster);
  }
  const heard = [...new Set([backend.identity.cluster, ...answers.keys(), ...acked])];
  const complete = await Promise.all(
    heard
      .filter((site) => site !== undefined)
      .sort()
      .map(async (site) => {
        const node = outcome.acks.find((name) => siteOf(members, name) === site);
        const none = { cluster: site, node: node ?? backend.identity.node, hits: [], total: 0 };
        const answer = (await answers.get(site)) ?? { ...none, truncated: false, error: '' };
        return withOffered(backend, answer, request, limit);
      }),
  );
  return {
    asked: outcome.asked,
    answers: complete.filter(({ total, error }) => total > 0 || error !== ''),
    silent: [...silent].filter((site) => site !== undefined).sort(),
  };
}

/** Returns the sites of a closed pool that are expected and not connected. Gossip may not even list them. */
function missingSites({
  sites,
  poolAdmin,
}: Pick<ControlBackend, 'sites' | 'poolAdmin'>): readonly string[] {
  const { standing, sites: admitted } = poolAdmin.view();
  if (standing !== 'closed') return [];
  const status = sites.status();
  if (isWorkstation(status)) return admitted;
  const missing = status.peers.filter((peer) => peer.link !== 'connected' && isPresent(peer));
  return missing.map(({ cluster }) => cluster).filter((site) => admitted.includes(site));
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
  let { total } = answer;
  for (const hit of engine.lookupOffered(answer.cluster, service, instance || undefined)) {
    if (listed.has(hit.service.serviceId)) continue;
    const room = limit - total - 1;
    if (room >= 0) hits.push(viewHit({ ...hit, instances: hit.instances.slice(0, room) }));
    total += 1 + hit.instances.length;
  }
  return { ...answer, hits, total, truncated: total > limit };
}

interface Answered {
  readonly cluster: string;
  readonly node: string;
  readonly payload: Uint8Array;
  readonly limit: number;
}

async function completeAnswer(
  backend: Pick<ControlBackend, 'identity' | 'engine' | 'lookup' | 'admission'>,
  answered: Answered,
  request: QueryRequest,
): Promise<ClusterAnswer> {
  const { cluster, node, limit } = answered;
  const response = decodeAnswer(answered.payload);
  if (response === undefined) {
    return { cluster, node, hits: [], total: 0, truncated: false, error: 'unreadable answer' };
  }
  // A stranger hears the question too, and could answer in the name of that site.
  let records: readonly LookupRecord[] = backend.admission.hasStrangers() ? [] : response.records;
  let error = '';
  if (records.length < response.total) {
    try {
      records = await fetchRecords(backend, cluster, request, limit);
    } catch (thrown) {
      // The reason of the system, which each reader gets in their language.
      error = grpcReason((thrown as Error).cause ?? thrown);
    }
  }
  const shown = records.slice(0, limit);
  return {
    cluster,
    node,
    hits: hitsOf(shown).map(viewHit),
    total: response.total,
    truncated: shown.length < response.total,
    error,
  };
}

async function fetchRecords(
  backend: Pick<ControlBackend, 'identity' | 'engine' | 'lookup'>,
  site: string,
  request: QueryRequest,
  limit: number,
): Promise<readonly LookupRecord[]> {
  // We are no peer of ourselves.
  if (site === backend.identity.cluster) return [...exportedRecords(backend.engine, request)];
  const records: LookupRecord[] = [];
  let pageToken = '';
  do {
    const page = await backend.lookup(site, {
      service: request.service,
      instance: request.instance,
      pageToken,
      pageSize,
    });
    records.push(...page.records);
    // Stop if a peer repeats its token or sends empty pages for ever.
    if (page.records.length === 0 || page.nextPageToken === pageToken) break;
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && records.length < limit);
  return records;
}

function siteOf(members: readonly Member[], node: string): string | undefined {
  const member = members.find(({ name }) => name === node);
  return member === undefined ? undefined : member.info?.cluster;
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
