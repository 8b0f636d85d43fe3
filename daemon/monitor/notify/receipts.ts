// The replica that sends tells the others what has been delivered. They keep the rest, and send it if they take over.

import { hash } from 'node:crypto';
import * as z from 'zod';
import type { ReplicaQueries } from '../../mesh/replica-queries.ts';
import { identityOf, type Alert } from './alerts.ts';

const receiptShape = z.object({
  /** The ids of the receivers for which nothing waits. */
  receivers: z.array(z.string()),
  /** The problems that these receivers know to last, as `digestOf` returns them. */
  standing: z.array(z.string()),
});

export type Receipt = z.infer<typeof receiptShape>;

export interface Receipts {
  /** Never fails: a receipt that is lost can only cause a repeated message. */
  send(receipt: Receipt): void;
  listen(listener: (receipt: Receipt) => void): void;
}

const queryName = 'syncer-notified';

/** Short, because a query holds 1,024 bytes: about 75 problems with 16 receivers. */
export function digestOf(alert: Alert): string {
  return hash('sha256', identityOf(alert), 'base64url').slice(0, 5);
}

/** `others` returns the node names of the other replicas. */
export function replicaReceipts(
  queries: ReplicaQueries,
  others: () => readonly string[],
): Receipts {
  return {
    send(receipt) {
      const filterNodes = others();
      if (filterNodes.length === 0) return;
      const payload = Buffer.from(JSON.stringify(receipt));
      queries.query(queryName, payload, { filterNodes }).catch(() => undefined);
    },
    listen(listener) {
      queries.answer(queryName, ({ from, payload }) => {
        const receipt = others().includes(from) ? readReceipt(payload) : undefined;
        if (receipt !== undefined) listener(receipt);
        return undefined;
      });
    },
  };
}

function readReceipt(payload: Uint8Array): Receipt | undefined {
  try {
    return receiptShape.parse(JSON.parse(Buffer.from(payload).toString()));
  } catch {
    return undefined;
  }
}
