// Lookups between sites: answers those of peers from our export, and asks peers for the control API.

import type {
  LookupRequest,
  LookupResponse,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { instanceRecordKey, serviceRecordKey, type ExportRecord } from '../../model/records.ts';
import { recordMessage, type LookupSource } from '../../mesh/replication/lookup.ts';
import type { Replication } from '../../mesh/replication/replication.ts';
import { namesOf } from '../../sync/rules/dubbo-names.ts';
import type { SyncEngine } from '../../sync/types.ts';

/** Returns the records of our export that a lookup asks for: each service, then its instances. */
export function lookupSource(engine: SyncEngine, own: string): LookupSource {
  return {
    find({ service, instance }) {
      const wanted = instance === '' ? undefined : instance;
      const found: ExportRecord[] = [];
      for (const hit of engine.lookup(service === '' ? '*' : service, wanted)) {
        const keys = [serviceRecordKey(hit.service), ...hit.instances.map(instanceRecordKey)];
        for (const key of keys) {
          const record = engine.exported(key);
          if (record !== undefined) found.push(record);
        }
      }
      return found;
    },
    withholds(service) {
      for (const { cluster, origin, included, instances } of engine.knownServices()) {
        if (cluster === own && !included && instances > 0 && namesOf(origin).includes(service))
          return true;
      }
      return false;
    },
  };
}

/** The most instances that one lookup returns. */
const largestLookup = 5_000;
const defaultTimeoutMs = 10_000;

/** Asks a peer what it exports, and returns the services and up to `pageSize` instances in one page for the control API. */
export async function lookupAtPeer(
  replication: Replication,
  site: string,
  request: LookupRequest,
  timeoutMs = defaultTimeoutMs,
): Promise<LookupResponse> {
  const { service, instance } = request;
  const { records, total, keptBack } = await replication.lookup(
    site,
    { service, instance },
    Math.min(request.pageSize || largestLookup, largestLookup),
    timeoutMs,
  );
  // Services first: an instance is useless without its service.
  const ordered = [...records].sort(
    (a, b) => Number(b.kind === 'service') - Number(a.kind === 'service'),
  );
  return { records: ordered.map(recordMessage), nextPageToken: '', total, keptBack };
}
