// Finds the sites that have a service or an instance (`syncer-lookup`). The question is a gossip
// query, because that reaches every site at once. Records that do not fit into an answer are
// fetched over RPC.
//
// The payload of the query is a LookupRequest of replication. The answer is a LookupResponse with
// as many records as fit, and the total. A serf query response may have 1,024 bytes (serf.md,
// queries).

import type { IncomingQuery } from '../../mesh/member-calls.ts';
import {
  decodeInstance,
  decodeService,
  encodeInstance,
  encodeService,
} from '../../model/record-codec.ts';
import { instanceRecordKey, serviceRecordKey } from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import type { LookupHit, SyncEngine } from '../../sync/types.ts';
import {
  Kind,
  LookupRequest,
  LookupResponse,
  Record as LookupRecord,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';

export const lookupQuery = 'syncer-lookup';

/** The bytes of an answer that remain after serf's own fields (id, node name, flags). */
const answerBudgetBytes = 800;

/** Returns the payload of the query. */
export function encodeLookup(service: string, instance: string): Uint8Array {
  return LookupRequest.encode({ service, instance, pageToken: '', pageSize: 0 }).finish();
}

/**
 * Answers a query from this site's export. Returns nothing if the payload is invalid. An unknown
 * service gets an empty answer, because the asking site waits until everybody has answered.
 * Gossip does not say which site asks, so with `needsCaller` the answer only makes it ask again over RPC.
 */
export function answerLookup(
  engine: Pick<SyncEngine, 'lookup'>,
  query: IncomingQuery,
  needsCaller = false,
): Uint8Array | undefined {
  const request = parse(() => LookupRequest.decode(query.payload));
  if (request === undefined || request.service === '') return undefined;
  const hits = needsCaller ? [] : hitsFor(engine, request);
  const total = needsCaller ? 1 : hits.reduce((sum, hit) => sum + 1 + hit.instances.length, 0);
  const records: LookupRecord[] = [];
  let bytes = 0;
  for (const record of recordsOf(hits)) {
    // Tag and length of a record take up to 4 bytes.
    bytes += LookupRecord.encode(record).finish().length + 4;
    // No smaller record may follow, because an instance is useless without its service.
    if (bytes > answerBudgetBytes) break;
    records.push(record);
  }
  return LookupResponse.encode({ records, nextPageToken: '', total, keptBack: false }).finish();
}

/** Returns what this site exports of a service, or of one of its instances. */
export function hitsFor(
  engine: Pick<SyncEngine, 'lookup'>,
  { service, instance }: Pick<LookupRequest, 'service' | 'instance'>,
): readonly LookupHit[] {
  return [...engine.lookup(service, instance === '' ? undefined : instance)];
}

/** Services come first. */
export function* recordsOf(hits: readonly LookupHit[]): Generator<LookupRecord> {
  for (const hit of hits) yield briefRecord(hit.service);
  for (const each of hits.flatMap(({ instances }) => instances)) {
    const payload = encodeInstance({ ...each, properties: {} });
    yield recordOf(Kind.INSTANCE, instanceRecordKey(each), payload);
  }
}

/** Returns the response in an answer, or `undefined` if it is invalid. */
export function decodeAnswer(payload: Uint8Array): LookupResponse | undefined {
  return parse(() => LookupResponse.decode(payload));
}

/** Returns the services and instances in records, without unreadable ones. */
export function hitsOf(records: readonly LookupRecord[]): readonly LookupHit[] {
  const services = new Map<string, { service: Service; instances: Instance[] }>();
  for (const record of records) {
    if (record.kind === Kind.SERVICE) {
      const service = parse(() => decodeService(record.payload));
      if (service !== undefined) services.set(service.serviceId, { service, instances: [] });
    } else if (record.kind === Kind.INSTANCE) {
      const instance = parse(() => decodeInstance(record.payload));
      if (instance !== undefined) services.get(instance.serviceId)?.instances.push(instance);
    }
  }
  return [...services.values()];
}

/** Returns the record of a service without its longer fields. */
function briefRecord(service: Service): LookupRecord {
  const brief: Service = {
    ...service,
    description: '',
    properties: {},
    tags: {},
    schemas: [],
    paths: [],
  };
  return recordOf(Kind.SERVICE, serviceRecordKey(service), encodeService(brief));
}

function recordOf(kind: Kind, key: string, payload: Uint8Array): LookupRecord {
  const unsaid = { revision: 0, hash: 0, originTimeMs: 0, offeredTo: [] };
  return { ...unsaid, kind, key, payload: Buffer.from(payload) };
}

function parse<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
