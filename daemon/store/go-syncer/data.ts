// What a Go syncer has left in its data directory. Nothing is ever written there, so that it can be started again.

import { errorCode, errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { MappingEntry } from '../../../proto/gen/syncer/mapping/v1/mapping.ts';
import { BoltFile } from './bolt-file.ts';
import { boltFileOf, isEtcdDirectory, isInUse, writtenAtMs } from './directory.ts';
import { decodeFields } from './fields.ts';
import { requestsAfter, walFiles } from './wal.ts';

/** One copy that the Go syncer had registered. The ids are as it stored them. */
export interface GoSyncerMapping {
  /** The site of the original. */
  readonly cluster: string;
  readonly domainProject: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  /** Of the copy, in this site's registry. */
  readonly serviceId: string;
  readonly instanceId: string;
}

export interface GoSyncerData {
  /** Only those that were in force when the Go syncer stopped. */
  readonly mappings: readonly GoSyncerMapping[];
  /** What it offered to its peers last: the bytes of each `SyncService` and `SyncInstance`, by id. */
  readonly exported: {
    readonly services: ReadonlyMap<string, Uint8Array>;
    readonly instances: ReadonlyMap<string, Uint8Array>;
  };
  /** The sites that the mappings name, sorted. */
  readonly clusters: readonly string[];
  /**
   * When it wrote last, which a running Go syncer does every 30 seconds. An id that is not random may have gone to a
   * native instance since.
   */
  readonly writtenAtMs: number;
  /** Counts the changes of its etcd. Of the Go syncers of one site, that with the highest has the newest mapping. */
  readonly revision: number;
}

type Keys = Map<string, Buffer>;

/**
 * Reads the etcd directory of a Go syncer, which is the one that contains `member`. Returns `undefined` if it is none.
 * Throws `go-syncer.running` or `go-syncer.unreadable`.
 */
export function readGoSyncerData(directory: string): GoSyncerData | undefined {
  if (!isEtcdDirectory(directory)) return undefined;
  if (isInUse(directory)) throw new SyncerError('go-syncer.running', { directory });
  return readEtcdDirectory(directory);
}

/** Also reads beside a running Go syncer, whose writes may then look like damage. Throws `go-syncer.unreadable`. */
export function readEtcdDirectory(directory: string): GoSyncerData {
  try {
    const { keys, applied } = readBoltFile(directory);
    const requests = requestsAfter(walFiles(directory), applied);
    for (const request of requests) replay(request, keys);
    const mappings = [...below(keys, 'mappings')].map(([key, value]) => mappingOf(key, value));
    return {
      mappings,
      exported: { services: below(keys, 'services'), instances: below(keys, 'instances') },
      clusters: [...new Set(mappings.map(({ cluster }) => cluster))].sort(),
      writtenAtMs: writtenAtMs(directory) ?? 0,
      revision: Number(applied) + requests.length,
    };
  } catch (thrown) {
    // Windows refuses to read what is locked.
    if (errorCode(thrown) === 'EBUSY') throw new SyncerError('go-syncer.running', { directory });
    const cause = ['EACCES', 'EPERM'].includes(errorCode(thrown) ?? '') ? 'permission' : 'damage';
    const parameters = { directory, cause, detail: errorMessage(thrown) };
    throw new SyncerError('go-syncer.unreadable', parameters, thrown);
  }
}

/** Returns the last revision of each key, and the index of the last entry of the log that the file includes. */
function readBoltFile(directory: string): { keys: Keys; applied: bigint } {
  const bolt = new BoltFile(boltFileOf(directory));
  try {
    const keys: Keys = new Map();
    for (const [revision, stored] of bolt.entries('key')) {
      const pair = decodeFields(stored);
      const key = pair.text(1);
      if (!key.startsWith('/syncer/')) throw new Error('it has keys that no Go syncer writes');
      // A revision has 17 bytes, and one more if it deletes its key.
      if (revision.length > 17) keys.delete(key);
      else keys.set(key, pair.bytes(5));
    }
    const index = [...bolt.entries('meta')].find(([key]) => String(key) === 'consistent_index');
    return { keys, applied: index?.[1].readBigUInt64BE() ?? 0n };
  } finally {
    bolt.close();
  }
}

/** The Go syncer only puts and deletes single keys. */
function replay(message: Buffer, keys: Keys): void {
  const request = decodeFields(message);
  // In the requests by which etcd publishes its members, the second field is a text.
  if (request.has(2)) return;
  if (request.has(4)) {
    const put = decodeFields(request.bytes(4));
    keys.set(put.text(1), put.bytes(2));
  } else if (request.has(5)) keys.delete(decodeFields(request.bytes(5)).text(1));
}

/** The values are copied, so that they do not keep the pages of the file in memory. */
function below(keys: Keys, folder: string): Map<string, Buffer> {
  const prefix = `/syncer/v1/${folder}/`;
  return new Map(
    [...keys]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), Buffer.from(value)]),
  );
}

function mappingOf(key: string, value: Buffer): GoSyncerMapping {
  const entry = MappingEntry.decode(value);
  const mapping = {
    cluster: entry.clusterName,
    domainProject: entry.domainProject,
    originServiceId: entry.orgServiceId,
    originInstanceId: entry.orgInstanceId,
    serviceId: entry.curServiceId,
    instanceId: entry.curInstanceId,
  };
  if (!key.endsWith(`/${mapping.originInstanceId}`) || mapping.instanceId === '') {
    throw new Error(`the mapping ${key} does not match its key`);
  }
  return mapping;
}
