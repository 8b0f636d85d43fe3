// Writes copies to our node. Each write names the index of the entry that it replaces, so Consul rejects it if somebody
// else wrote first. That makes it safe to write on what the cache shows, without a read.

import type { Instance, Service, StringMap } from '../../../model/service.ts';
import { createSharedRead } from '../../../support/single-flight.ts';
import {
  hashOf,
  type ImpliedServices,
  type InformerContext,
  type Sink,
  type Tools,
  type Written,
} from '../../assemble.ts';
import { markedForPolarisSync } from '../../codec/other-tools.ts';
import type { InstanceRef } from '../../driver.ts';
import { done, failedAs, notOurs, tooLarge, type Failed } from '../../write-failure.ts';
import { printable, quoted, type ConsulApi } from './api.ts';
import {
  checkIdOf,
  decodeInstance,
  encodeInstance,
  entryIdOf,
  normaliseInstance,
  serviceContentIn,
  stampIn,
  toolIn,
  type EntryData,
} from './codec.ts';
import { maxPairs } from './metadata.ts';
import type { OwnNode } from './own-node.ts';
import { consulFailure, rejectionOf } from './rejection.ts';
import {
  identityFor,
  identityOf,
  locate,
  parseServiceId,
  serversName,
  serviceIdOf,
} from './service-id.ts';
import type { EncodedOperation, Operation } from './transaction-wire.ts';
import type { Transactions } from './transactions.ts';
import type { ConsulInstance } from './wire.ts';

/** Consul accepts twice as much, but each consumer of the service reads all of it. */
const maxRegistrationBytes = 16 * 1024;
/** Each part of a service's key must fit into one pair of metadata, and DNS has no longer names. */
const maxKeyPartBytes = 255;

/** An entry that a write replaces or deletes. */
export interface ExistingEntry extends EntryData {
  readonly modifyIndex: number;
  readonly hash: number;
  readonly serviceContent: string | undefined;
  /** Missing if the entry is from the cache. */
  readonly instance?: Instance;
}

export interface SinkOptions {
  readonly api: ConsulApi;
  readonly transactions: Transactions;
  readonly node: OwnNode;
  readonly informer: InformerContext<EntryData>;
  readonly tools: Tools;
}

export function createSink({
  api,
  transactions,
  node,
  informer,
  tools,
}: SinkOptions): Sink<ExistingEntry> {
  const submit = async (
    operations: readonly EncodedOperation[],
    action: string,
    signal: AbortSignal,
  ): Promise<Written> => {
    const result = await transactions.submit(operations, signal);
    if (!result.ok) return result;
    return result.value.done ? done : rejectionOf(result.value.message, action);
  };

  return {
    services: createServices(api, tools),
    leases: { isOwner: (signal) => node.isOwner(signal) },
    failedBy: consulFailure,
    decode: ({ instance }) => instance,
    stampOf: ({ stamp }) => stamp,
    checkOwner: ({ id, node: found }) =>
      found === node.name
        ? undefined
        : notOurs(`${id} is on node ${found}, and ours is ${node.name}`),

    async get(ref, signal) {
      const { name } = locate(ref.serviceId);
      const answer = await api.service(name, { filter: filterFor(ref), consistent: true, signal });
      if (!answer.ok) return answer;
      const found = answer.value.value
        .map(existingOf)
        .filter(
          ({ instance }) =>
            instance.instanceId === ref.instanceId && instance.serviceId === ref.serviceId,
        );
      // An application's own instance takes precedence over a copy with the same id.
      const native = found.find(({ stamp }) => stamp === undefined);
      return { ok: true, value: native === undefined ? found.slice(0, 1) : [native] };
    },

    peek(ref, intent) {
      // A rewrite needs the whole instance, which the cache does not keep.
      if (intent === 'rewrite' || !informer.current || informer.hasUnreadWrite(ref))
        return undefined;
      const cached = informer.cache.find(ref);
      if (cached === undefined) return [];
      const { listed, data, version, hash, serviceContent } = cached;
      return listed ? [{ ...data, modifyIndex: version, hash, serviceContent }] : undefined;
    },

    async put({ copy, existing, service }, signal) {
      const content = service?.text;
      const isSame =
        existing !== undefined &&
        existing.serviceContent === content &&
        existing.hash === hashOf(normaliseInstance(copy));
      if (isSame) return 'unchanged';
      const operations = putOperations(
        { api, node, tools },
        copy,
        content,
        existing?.modifyIndex ?? 0,
      );
      if ('failure' in operations) return operations;
      return submit(operations, `register ${copy.instanceId}`, signal);
    },

    delete({ node, id, modifyIndex }, { serviceId, instanceId }, signal) {
      const { name } = locate(serviceId);
      const operation = api.encode({ kind: 'delete-service', node, id, name, modifyIndex });
      return submit([operation], `remove ${instanceId}`, signal);
    },

    // Only reads, so that no consumer is woken.
    async renew(refs, signal) {
      const operations = refs.map(({ serviceId, instanceId }) =>
        api.encode({ kind: 'get-service', node: node.name, id: entryIdOf(serviceId, instanceId) }),
      );
      const rejected = await transactions.read(operations, signal);
      if (!rejected.ok) return rejected;
      const message = [...rejected.value.values()].find((each) => !each.includes("doesn't exist"));
      if (message !== undefined) {
        return { ok: false, error: { kind: 'refused', status: 409, code: '', message } };
      }
      const claimed = await node.claim(transactions, signal);
      if (!claimed.ok) return claimed;
      return { ok: true, value: refs.filter((_, index) => rejected.value.has(index)) };
    },
  };
}

/** A service consists of the instances with one name and the same key in their metadata. */
function createServices(api: ConsulApi, tools: Tools): ImpliedServices<ExistingEntry> {
  /** A single list of names shows which of several services do not exist yet. */
  const sharedNames = createSharedRead(() => api.consistentNames());
  return {
    kind: 'implied',
    validate: validateService,
    idOf: (service) => serviceIdOf(identityFor(service)),
    keyOf: (serviceId) => parseServiceId(serviceId)?.key,
    carries: ({ serviceContent }, { text }) => serviceContent === text,
    async list(serviceId, signal) {
      const { name } = locate(serviceId);
      const names = await sharedNames();
      signal.throwIfAborted();
      if (!names.ok) return names;
      if (!names.value.value.has(name)) return { ok: true, value: [] };
      const answer = await api.service(name, { consistent: true, signal });
      if (!answer.ok) return answer;
      const members = answer.value.value.filter(
        (each) =>
          serviceIdOf(identityOf(name, each.meta)) === serviceId &&
          toolIn(each, tools) === undefined,
      );
      return { ok: true, value: members.map(existingOf) };
    },
  };
}

function existingOf(from: ConsulInstance): Required<ExistingEntry> {
  const { node, id, modifyIndex } = from;
  const instance = decodeInstance(from);
  const serviceContent = serviceContentIn(from);
  return {
    node,
    id,
    stamp: stampIn(from),
    modifyIndex,
    hash: hashOf(instance),
    serviceContent,
    instance,
  };
}

/** `modifyIndex` is the index of the entry that the copy replaces, or 0 for a new one. */
function putOperations(
  { api: { encode }, node: { name: node }, tools }: Omit<SinkOptions, 'transactions' | 'informer'>,
  copy: Instance,
  serviceContent: string | undefined,
  modifyIndex: number,
): readonly EncodedOperation[] | Failed {
  const { instanceId } = copy;
  const entry = encodeInstance(copy, locate(copy.serviceId), serviceContent);
  const { meta, status, checked } = entry;
  if (!meta.fits) {
    return tooLarge(
      `instance ${instanceId} takes ${meta.count} pairs of metadata, Consul has ${maxPairs}`,
    );
  }
  const putWith = (pairs: StringMap): EncodedOperation =>
    encode({ kind: 'put-service', node, modifyIndex, service: { ...entry, meta: pairs } });
  // The limit must not depend on the digits of the index.
  const bytesOf = (put: EncodedOperation): number =>
    Buffer.byteLength(put) - String(modifyIndex).length + 1;
  const marked = tools.exports('polaris-sync')
    ? meta.pairs
    : markedForPolarisSync(meta.pairs, (pairs) => Object.keys(pairs).length <= maxPairs);
  let put = putWith(marked);
  let bytes = bytesOf(put);
  if (bytes > maxRegistrationBytes) {
    put = putWith(meta.pairs);
    bytes = bytesOf(put);
  }
  if (bytes > maxRegistrationBytes) {
    return tooLarge(
      `instance ${instanceId} takes ${bytes} bytes, at most ${maxRegistrationBytes} are put on every consumer`,
    );
  }
  const id = checkIdOf(entry.id);
  // Without a check, an instance counts as passing. A new entry has no check to delete.
  if (status === 'UP' && !checked) {
    return modifyIndex === 0 ? [put] : [put, encode({ kind: 'delete-check', node, id })];
  }
  const check: Operation = {
    kind: 'set-check',
    node,
    id,
    name: 'status at its origin',
    status: status === 'UP' ? 'passing' : 'critical',
    notes:
      copy.status === status
        ? `its origin says ${status}`
        : 'it names no host and port that could be called',
    serviceId: entry.id,
  };
  return [put, encode(check)];
}

/** Returns a filter for the two entries that can have this id: a copy, and an application's own on its node. */
function filterFor({ serviceId, instanceId }: InstanceRef): string {
  const ours = `Service.ID == ${quoted(entryIdOf(serviceId, instanceId))}`;
  const at = instanceId.lastIndexOf('@');
  if (at < 1) return ours;
  const [id, host] = [instanceId.slice(0, at), instanceId.slice(at + 1)];
  return `${ours} or (Service.ID == ${quoted(id)} and Node.Node == ${quoted(host)})`;
}

export function validateService(service: Service): Failed | undefined {
  const { name } = service;
  const invalid = (reason: string): Failed =>
    failedAs('invalid', `service '${name.slice(0, 100)}': ${reason}; rename it by an import rule`);
  if (name === '') return invalid('the service name is empty');
  if (name === serversName) return invalid(`'${name}' is what Consul calls its own servers`);
  if (!printable.test(name)) {
    return invalid('it has invisible characters, and Consul finds no such name');
  }
  const parts = ['name', 'app', 'version', 'environment', 'domain', 'project'] as const;
  const long = parts.find((part) => Buffer.byteLength(service[part]) > maxKeyPartBytes);
  return long === undefined ? undefined : invalid(`${long} has more than ${maxKeyPartBytes} bytes`);
}
