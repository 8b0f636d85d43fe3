// The format of mappings in etcd. We write each twice: under the keys of the original Go syncer, for sites that come
// from it or go back to it (go-syncer.md §4), and complete under our own prefix, from which we read.

import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { MappingEntry, MappingFacts } from '../../../proto/gen/syncer/mapping/v1/mapping.ts';
import type { EtcdWrite } from '../../support/etcd/kv.ts';
import type { MappingChange, MappingKey } from '../sqlite/operations.ts';
import type { Mapping } from '../ports.ts';
import type { Write } from './pending-writes.ts';
import type { Codec } from './replicated-map.ts';

export const originalPrefix = '/syncer/v1/mappings/';
/** Prefix of all keys that the original syncer does not know. */
export const ownPrefix = '/servicecenter-syncer/v1/';
export const factsPrefix = `${ownPrefix}mappings/`;

/** Returns the original's key. It has no service, so two instances with the same id share it, and the last one wins. */
export function originalKey(key: MappingKey): string {
  return originalPrefix + originalSuffix(key);
}

/** Returns the original's key without its prefix. Unlike a template, `join` makes a text that refers to no others. */
export function originalSuffix({ cluster, originInstanceId }: MappingKey): string {
  return [cluster.toWellFormed(), originInstanceId.toWellFormed()].join('/');
}

export function factsKey({ cluster, originServiceId, originInstanceId }: MappingKey): string {
  return `${factsPrefix}${keyPart(cluster)}/${keyPart(originServiceId)}/${keyPart(originInstanceId)}`;
}

/**
 * Matches texts that encoding does not change, as for nearly all ids. Testing takes a third of the time of encoding.
 */
const plain = /^[\w.-]*$/;

function keyPart(text: string): string {
  return plain.test(text) ? text : encodeURIComponent(text.toWellFormed());
}

/** Returns the mapping that a key of ours belongs to, or `undefined` for any other key. */
export function readFactsKey(key: string): MappingKey | undefined {
  const parts = key.slice(factsPrefix.length).split('/');
  if (!key.startsWith(factsPrefix) || parts.length !== 3) return undefined;
  try {
    const [site = '', originServiceId = '', originInstanceId = ''] = parts.map(decodeURIComponent);
    return { cluster: site, originServiceId, originInstanceId };
  } catch {
    return undefined;
  }
}

export const mappingCodec: Codec<Mapping> = {
  encode: encodeWrites,
  decode: readFacts,
  equals: isSameMapping,
  secondKey: originalKeyOf,
};

export function toWrite(change: MappingChange): Write<Mapping> {
  return 'put' in change
    ? { key: factsKey(change.put), value: change.put }
    : { key: factsKey(change.delete), value: undefined };
}

/** Compares two mappings with the same key. */
function isSameMapping(one: Mapping, other: Mapping): boolean {
  return (
    one.domain === other.domain &&
    one.project === other.project &&
    one.serviceId === other.serviceId &&
    one.instanceId === other.instanceId &&
    one.hash === other.hash &&
    one.leaseSeconds === other.leaseSeconds
  );
}

function originalKeyOf({ key, value }: Write<Mapping>): string {
  const mapping = value ?? readFactsKey(key);
  if (mapping === undefined) throw new Error(`${key} is not the key of a mapping`);
  return originalKey(mapping);
}

function encodeWrites(changes: readonly Write<Mapping>[]): readonly EtcdWrite[] {
  const values = new BinaryReader(encodeFacts(changes));
  // etcd refuses a transaction that writes a key twice, so only the last write of each key remains.
  const writes = new Map<string, EtcdWrite>();
  for (const change of changes) {
    const { key } = change;
    const original = originalKeyOf(change);
    if (change.value === undefined) {
      writes.set(key, { type: 'delete', key });
      writes.set(original, { type: 'delete', key: original });
    } else {
      const facts = values.bytes();
      writes.set(key, { type: 'put', key, value: facts });
      writes.set(original, { type: 'put', key: original, value: entryWithin(facts) });
    }
  }
  return [...writes.values()];
}

/** Reused, so that its buffer need not grow again for each transaction. */
const scratch = new BinaryWriter();

/** Encodes our values for a whole transaction into one buffer, each preceded by its length. */
function encodeFacts(changes: readonly Write<Mapping>[]): Uint8Array {
  try {
    for (const { value: mapping } of changes) {
      if (mapping === undefined) continue;
      const { hash, leaseSeconds } = mapping;
      const entry: MappingEntry = {
        clusterName: mapping.cluster.toWellFormed(),
        domainProject: `${mapping.domain.toWellFormed()}/${mapping.project.toWellFormed()}`,
        orgServiceId: mapping.originServiceId.toWellFormed(),
        orgInstanceId: mapping.originInstanceId.toWellFormed(),
        curServiceId: mapping.serviceId.toWellFormed(),
        curInstanceId: mapping.instanceId.toWellFormed(),
      };
      MappingFacts.encode({ entry, hash, leaseSeconds }, scratch.fork()).join();
    }
    return scratch.finish();
  } finally {
    // After a value that could not be encoded, the writer must be empty for the next call.
    scratch.finish();
  }
}

/** Returns the original's value, which is the first field of ours (`MappingFacts`). */
function entryWithin(facts: Uint8Array): Uint8Array {
  const reader = new BinaryReader(facts);
  reader.tag();
  return reader.bytes();
}

/** Decodes a value of ours. Throws if it is invalid, or belongs to another key. */
function readFacts(key: string, value: Uint8Array): Mapping {
  const { entry, hash, leaseSeconds } = MappingFacts.decode(value);
  if (entry === undefined) throw new Error('no mapping entry in it');
  const mapping = { ...fromEntry(entry), hash, leaseSeconds };
  if (factsKey(mapping) !== key) throw new Error('it belongs to another key');
  return mapping;
}

/** Decodes a value of the original syncer. Throws if it is invalid. */
export function readOriginal(value: Uint8Array): Mapping {
  const entry = MappingEntry.decode(value);
  if (entry.clusterName === '' || entry.orgInstanceId === '' || entry.curInstanceId === '') {
    throw new Error('cluster or instance ids are missing');
  }
  return { ...fromEntry(entry), hash: 0, leaseSeconds: 0 };
}

function fromEntry(entry: MappingEntry): Omit<Mapping, 'hash' | 'leaseSeconds'> {
  // A domain holds no slash; a project may be empty.
  const slash = entry.domainProject.indexOf('/');
  return {
    cluster: entry.clusterName,
    domain: slash < 0 ? entry.domainProject : entry.domainProject.slice(0, slash),
    project: slash < 0 ? '' : entry.domainProject.slice(slash + 1),
    originServiceId: entry.orgServiceId,
    originInstanceId: entry.orgInstanceId,
    serviceId: entry.curServiceId,
    instanceId: entry.curInstanceId,
  };
}
