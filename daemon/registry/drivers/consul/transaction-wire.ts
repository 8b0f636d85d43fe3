// The format of Consul's transactions (consul.md, "Transactions").

import type { StringMap } from '../../../model/service.ts';
import type { TaggedAddresses } from '../../codec/tagged-addresses.ts';
import { AnswerError, listIn, objectOf } from '../../http/json.ts';
import type { ConsulSettings } from './options.ts';

/** An entry of a service to write. */
export interface ServiceEntry {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly tagged?: TaggedAddresses | undefined;
  readonly tags: readonly string[];
  readonly weights: { readonly passing: number; readonly warning: number };
  readonly meta: StringMap;
}

/**
 * One step of a transaction. `modifyIndex` is the index that the service must have now, or 0 if it
 * must not exist.
 */
export type Operation =
  | {
      readonly kind: 'set-node';
      readonly node: string;
      readonly address: string;
      readonly meta: StringMap;
    }
  | { readonly kind: 'delete-node'; readonly node: string; readonly modifyIndex: number }
  | {
      readonly kind: 'put-service';
      readonly node: string;
      readonly modifyIndex: number;
      readonly service: ServiceEntry;
    }
  | {
      readonly kind: 'delete-service';
      readonly node: string;
      readonly id: string;
      readonly name: string;
      readonly modifyIndex: number;
    }
  | { readonly kind: 'get-service'; readonly node: string; readonly id: string }
  | {
      readonly kind: 'set-check';
      readonly node: string;
      readonly id: string;
      readonly name: string;
      readonly notes: string;
      readonly status: 'passing' | 'critical';
      readonly serviceId: string;
    }
  | { readonly kind: 'delete-check'; readonly node: string; readonly id: string };

/** An operation as JSON, written only once for its size and for the transaction. */
export type EncodedOperation = string;

export function encodeOperation(
  operation: Operation,
  settings: Pick<ConsulSettings, 'namespace' | 'partition'>,
): EncodedOperation {
  return JSON.stringify(toWire(operation, settings));
}

export function encodeTransaction(operations: readonly EncodedOperation[]): string {
  return `[${operations.join(',')}]`;
}

/** Returns Consul's messages by the index of the operation. */
export function decodeTransactionErrors(body: unknown): ReadonlyMap<number, string> {
  const { Errors } = objectOf(typeof body === 'string' ? parsed(body) : body, 'answer');
  const errors = new Map<number, string>();
  for (const error of listIn(Errors, 'Errors')) {
    const { OpIndex, What } = objectOf(error, 'error');
    if (typeof OpIndex === 'number' && typeof What === 'string') errors.set(OpIndex, What);
  }
  return errors;
}

/**
 * Returns the highest index of the services and checks in the answer to a transaction, or 0. The answer repeats all that
 * was written, so it is searched instead of parsed. Within a string, the quotes would be escaped.
 */
export function decodeTransactionIndex(text: string): number {
  const isWhole = /^\s*\{\s*"Results":/.test(text) && /"Errors":\s*null\b[^{}]*\}\s*$/.test(text);
  if (!isWhole) objectOf(parsed(text), 'answer');
  // Our node comes first.
  const from = text.search(/"(?:Service|Check)":\s*\{/);
  const matches = from < 0 ? [] : text.slice(from).matchAll(/"ModifyIndex":\s*(\d+)/g);
  return Math.max(0, ...Array.from(matches, ([, index]) => Number(index)));
}

function toWire(
  operation: Operation,
  { namespace, partition }: Pick<ConsulSettings, 'namespace' | 'partition'>,
): object {
  const inPartition = partition === undefined ? {} : { Partition: partition };
  const scope = { ...inPartition, ...(namespace === undefined ? {} : { Namespace: namespace }) };
  const { node: Node } = operation;
  switch (operation.kind) {
    case 'set-node': {
      const { address: Address, meta: Meta } = operation;
      return { Node: { Verb: 'set', Node: { Node, Address, Meta, ...inPartition } } };
    }
    case 'delete-node': {
      const { modifyIndex: ModifyIndex } = operation;
      return { Node: { Verb: 'delete-cas', Node: { Node, ModifyIndex, ...inPartition } } };
    }
    case 'put-service': {
      const { service, modifyIndex: ModifyIndex } = operation;
      const Service = {
        ID: service.id,
        Service: service.name,
        Address: service.address,
        Port: service.port,
        TaggedAddresses: service.tagged,
        Tags: service.tags,
        Weights: { Passing: service.weights.passing, Warning: service.weights.warning },
        Meta: service.meta,
        ModifyIndex,
        ...scope,
      };
      return { Service: { Verb: 'cas', Node, Service } };
    }
    case 'delete-service': {
      const { id: ID, name, modifyIndex: ModifyIndex } = operation;
      const Service = { ID, Service: name, ModifyIndex, ...scope };
      return { Service: { Verb: 'delete-cas', Node, Service } };
    }
    case 'get-service':
      return { Service: { Verb: 'get', Node, Service: { ID: operation.id, ...scope } } };
    case 'set-check': {
      const Check = {
        Node,
        CheckID: operation.id,
        Name: operation.name,
        Notes: operation.notes,
        Status: operation.status,
        ServiceID: operation.serviceId,
        ...scope,
      };
      return { Check: { Verb: 'set', Check } };
    }
    case 'delete-check':
      return { Check: { Verb: 'delete', Check: { Node, CheckID: operation.id, ...scope } } };
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new AnswerError(`no JSON: ${text.slice(0, 100)}`);
  }
}
