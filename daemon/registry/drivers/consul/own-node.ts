// The node of our copies. It has no agent that could remove its entries. Its metadata names the
// process that manages their leases: the one that renewed or wrote last.

import { randomUUID } from 'node:crypto';
import type { Result } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import type { ConsulSettings } from './options.ts';
import type { Operation } from './transaction-wire.ts';
import type { Transactions } from './transactions.ts';

/** The key of the owner in the node's metadata. */
const ownerKey = 'syncer-keeper';
/** A node needs an address, but each copy has its own, so nobody should call this one. */
const noAddress = '0.0.0.0';
/** An empty node does no harm, so a stop waits no longer for its removal. */
const removalMs = 1_000;

export interface OwnNode {
  readonly name: string;
  /**
   * Creates the node, and makes this process its owner. Changes nothing if that is already the
   * case.
   */
  readonly operation: Operation;
  /** Returns true if no other process has written or renewed there since this one. */
  isOwner(signal: AbortSignal): Promise<Result<boolean>>;
  /** Makes this process the owner, if it is not yet. */
  claim(transactions: Transactions, signal: AbortSignal): Promise<Result<void>>;
  /** Deletes the node if it is empty and ours, so that a syncer that has withdrawn leaves nothing. Never rejects. */
  removeIfEmpty(): Promise<void>;
}

export function createOwnNode(
  api: Pick<ConsulApi, 'nodeMeta' | 'emptyNode' | 'encode' | 'transact'>,
  settings: Pick<ConsulSettings, 'node' | 'cluster'>,
): OwnNode {
  const ownerId = randomUUID();
  const isOwner: OwnNode['isOwner'] = async (signal) => {
    const meta = await api.nodeMeta(settings.node, signal);
    return meta.ok ? { ok: true, value: meta.value?.[ownerKey] === ownerId } : meta;
  };
  return {
    name: settings.node,
    operation: {
      kind: 'set-node',
      node: settings.node,
      address: noAddress,
      // Consul's own tools recognise a node without an agent by these keys. `external-probe`
      // prevents pings.
      meta: {
        'external-node': 'true',
        'external-probe': 'false',
        'syncer-cluster': settings.cluster,
        [ownerKey]: ownerId,
      },
    },
    isOwner,
    async claim(transactions, signal) {
      const owned = await isOwner(signal);
      if (!owned.ok || owned.value) return owned.ok ? { ok: true, value: undefined } : owned;
      // Each transaction begins with the operation above, so an empty one is enough.
      const claimed = await transactions.submit([], signal);
      return claimed.ok ? { ok: true, value: undefined } : claimed;
    },
    async removeIfEmpty() {
      const signal = AbortSignal.timeout(removalMs);
      const found = await api.emptyNode(settings.node, signal).catch(() => undefined);
      if (found?.ok !== true || found.value?.meta[ownerKey] !== ownerId) return;
      // Another replica changes the node's index with its first write, so its copies are safe.
      const { modifyIndex } = found.value;
      const operation = api.encode({ kind: 'delete-node', node: settings.node, modifyIndex });
      await api.transact([operation], signal).catch(() => undefined);
    },
  };
}
