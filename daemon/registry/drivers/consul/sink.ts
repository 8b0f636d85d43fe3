// The calls that write copies of instances. registry/writer/instances.ts decides whether they are allowed.
// Each write names the index of the entry that it replaces, so that Consul refuses it if somebody
// else wrote first.

import { isCanary } from '../../../model/canary.ts';
import type { Instance } from '../../../model/service.ts';
import { hash52 } from '../../../support/hash.ts';
import {
  createCopyWriter,
  refusalOfHostName,
  type RewritingWriter,
} from '../../writer/instances.ts';
import { contentText } from '../../codec/instance-fields.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { LeaseSweeper } from '../../writer/lease-sweeper.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import type { Result } from '../../result.ts';
import { done, notOurs, tooLarge, type Failed } from '../../http/write-failure.ts';
import type { InstanceRef } from '../../driver.ts';
import { quoted, type ConsulApi } from './api.ts';
import {
  checkIdOf,
  decodeInstance,
  encodeInstance,
  entryIdOf,
  normaliseInstance,
  stampIn,
} from './codec.ts';
import { contentKeys, maxPairs, valueIn } from './metadata.ts';
import type { Entry, Mirror } from './mirror.ts';
import type { OwnNode } from './own-node.ts';
import type { OwnWrites } from './own-writes.ts';
import { consulFailure, rejectionOf } from './rejection.ts';
import { parseServiceId, type Identity } from './service-id.ts';
import type { Operation, EncodedOperation } from './transaction-wire.ts';
import type { Transactions } from './transactions.ts';

/**
 * Largest registration, in bytes. Consul accepts twice as much, but each consumer of the service
 * reads all of it. A higher value allows larger copies, at the cost of every consumer.
 */
const longestRegistration = 16 * 1024;

export interface InstanceWriterParts {
  readonly api: ConsulApi;
  readonly mirror: Mirror;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  readonly transactions: Transactions;
  readonly node: OwnNode;
  readonly sweeper: LeaseSweeper;
  readonly ownWrites: OwnWrites;
  /** Called after a write to the service of this name. */
  wrote(name: string): void;
  /**
   * Whether the feed's view is complete and up to date. Then an entry that it lacks does not exist.
   */
  isAnswering(): boolean;
}

/** The present entry that a write replaces or removes. */
type Standing = Pick<
  Entry,
  'node' | 'id' | 'name' | 'hash' | 'content' | 'stamp' | 'modifyIndex' | 'serviceId' | 'instanceId'
>;

export function createInstanceWriter(parts: InstanceWriterParts): RewritingWriter {
  const { api, mirror, catalogue, transactions, node, sweeper, ownWrites } = parts;

  /** Reads from the leader, so that the result is up to date. */
  const readFresh = async (
    { name }: Identity,
    ref: InstanceRef,
    signal: AbortSignal,
  ): Promise<Result<{ readonly instance: Instance; readonly standing: Standing } | undefined>> => {
    const answer = await api.service(name, { filter: filterFor(ref), consistent: true, signal });
    if (!answer.ok) return answer;
    const all = answer.value.value.flatMap((from) => {
      const instance = decodeInstance(from);
      const { serviceId, instanceId } = instance;
      if (instanceId !== ref.instanceId || serviceId !== ref.serviceId) return [];
      const standing: Standing = {
        node: from.node,
        id: from.id,
        name: from.name,
        serviceId,
        instanceId,
        hash: hash52(contentText(instance)),
        content: valueIn(from.meta, contentKeys.service),
        stamp: stampIn(from),
        modifyIndex: from.modifyIndex,
      };
      return [{ instance, standing }];
    });
    // An application's own instance takes precedence over a copy with the same id.
    const native = all.find(({ standing }) => standing.stamp === undefined);
    return { ok: true, value: native ?? all[0] };
  };

  return createCopyWriter<Identity, Standing>({
    lock: parts.lock,
    failedBy: consulFailure,
    identityOf: ({ serviceId }) => parseServiceId(serviceId),
    lockOf: (_, { serviceId, instanceId }) => entryIdOf(serviceId, instanceId),
    stampIn: ({ stamp }) => stamp,
    refusalOf: ({ instanceId, node: found }) =>
      found === node.name
        ? undefined
        : notOurs(`${instanceId} stands on node ${found}, and ours is ${node.name}`),

    // Uses the feed's view if it is up to date, and otherwise asks the leader.
    remembers: true,
    async find(ref, identity, { again }, signal) {
      if (!again && parts.isAnswering() && ownWrites.isShown(ref)) {
        const entry = mirror.entry(ref);
        if (entry?.listed !== false) return { ok: true, value: entry };
      }
      const found = await readFresh(identity, ref, signal);
      return found.ok ? { ok: true, value: found.value?.standing } : found;
    },

    writeOf(copy, identity) {
      const content = catalogue.contentTextOf(copy.serviceId);
      const operations = operationsFor(api.encode, node.name, copy, identity, content);
      if ('failure' in operations) return operations;
      const action = `register ${copy.instanceId}`;
      return async (there, signal) => {
        const isSame =
          there !== undefined &&
          there.content === content &&
          there.hash === hash52(contentText(normaliseInstance(copy)));
        if (isSame) return done;
        const written = await transactions.submit(operations.at(there?.modifyIndex ?? 0), signal);
        if (!written.ok) return consulFailure(written.error, action);
        if (!written.value.done) return rejectionOf(written.value.message, action);
        const index = written.value.found.get(entryIdOf(copy.serviceId, copy.instanceId)) ?? 0;
        ownWrites.wrote(copy, index);
        // A canary measures how long the feed takes to find a change by itself, so the feed gets no
        // hint.
        if (!isCanary(copy)) parts.wrote(identity.name);
        return done;
      };
    },

    async remove(there, ref, signal) {
      const action = `remove ${ref.instanceId}`;
      const removed = await transactions.submit([api.encode(deletion(there))], signal);
      if (!removed.ok) return consulFailure(removed.error, action);
      if (!removed.value.done) return rejectionOf(removed.value.message, action);
      ownWrites.removed(ref, there.modifyIndex);
      parts.wrote(there.name);
      return done;
    },

    async renew(refs, signal) {
      const operations = refs.map(({ serviceId, instanceId }) =>
        api.encode({ kind: 'get-service', node: node.name, id: entryIdOf(serviceId, instanceId) }),
      );
      const refused = await transactions.ask(operations, signal);
      if (!refused.ok) return consulFailure(refused.error, 'renew');
      const message = [...refused.value.values()].find((what) => !what.includes("doesn't exist"));
      if (message !== undefined) {
        return consulFailure({ kind: 'refused', status: 409, code: '', message }, 'renew');
      }
      const claimed = await node.claim(transactions, signal);
      if (!claimed.ok) return consulFailure(claimed.error, 'renew');
      return { ok: true, value: refs.filter((_, at) => refused.value.has(at)) };
    },

    async read(ref, identity, signal) {
      const found = await readFresh(identity, ref, signal);
      return found.ok ? { ok: true, value: found.value?.instance } : found;
    },

    kept(ref, leaseMs = mirror.entry(ref)?.leaseMs) {
      sweeper.kept(ref, leaseMs);
    },
  });
}

/** Returns the operation that removes an entry, unless the entry has changed. */
export function deletion({ node, id, name, modifyIndex }: Standing): Operation {
  return { kind: 'delete-service', node, id, name, modifyIndex };
}

/**
 * Returns the operations that write a copy, or why it cannot be written. `modifyIndex` is the index
 * of the entry that the copy replaces, or 0 for a new one.
 */
function operationsFor(
  encode: ConsulApi['encode'],
  node: string,
  copy: Instance,
  identity: Identity,
  content: string | undefined,
): Failed | { readonly at: (modifyIndex: number) => readonly EncodedOperation[] } {
  const refusal = refusalOfHostName(copy);
  if (refusal !== undefined) return refusal;
  const { instanceId } = copy;
  const registration = encodeInstance(copy, identity, content);
  const { meta, status, checked, ...service } = registration;
  if (!meta.fits) {
    return tooLarge(
      `instance ${instanceId} takes ${meta.count} pairs of metadata, Consul has ${maxPairs}`,
    );
  }
  const put = (modifyIndex: number): EncodedOperation =>
    encode({
      kind: 'put-service',
      node,
      modifyIndex,
      service: { ...service, meta: meta.pairs },
    });
  const asNew = put(0);
  const bytes = Buffer.byteLength(asNew);
  if (bytes > longestRegistration) {
    return tooLarge(
      `instance ${instanceId} takes ${bytes} bytes, at most ${longestRegistration} are put on every consumer`,
    );
  }
  const checkId = checkIdOf(service.id);
  // Without a check, an instance counts as passing (consul.md).
  const hasCheck = status !== 'UP' || checked;
  const check: Operation = !hasCheck
    ? { kind: 'delete-check', node, id: checkId }
    : {
        kind: 'set-check',
        node,
        id: checkId,
        name: 'status at its origin',
        status: status === 'UP' ? 'passing' : 'critical',
        notes:
          copy.status === status
            ? `its origin says ${status}`
            : 'it names no host and port that could be called',
        serviceId: service.id,
      };
  // A new entry has no check to delete.
  return {
    at: (modifyIndex) =>
      modifyIndex === 0 && !hasCheck ? [asNew] : [put(modifyIndex), encode(check)],
  };
}

/**
 * Returns a filter for the two entries that can have this id: a copy, and an application's own on
 * its node.
 */
function filterFor({
  serviceId,
  instanceId,
}: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string {
  const ours = `Service.ID == ${quoted(entryIdOf(serviceId, instanceId))}`;
  const at = instanceId.lastIndexOf('@');
  if (at < 1) return ours;
  const [id, host] = [instanceId.slice(0, at), instanceId.slice(at + 1)];
  return `${ours} or (Service.ID == ${quoted(id)} and Node.Node == ${quoted(host)})`;
}
