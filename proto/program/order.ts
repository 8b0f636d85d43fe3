// An order with which the upgrade key allows one syncer one change of its version that a signed file alone does not.

import * as z from 'zod';

export const orderSchema = z.strictObject({
  site: z.string().max(256),
  node: z.string().max(256),
  from: z.string().max(100),
  to: z.string().max(100),
  /** The syncer has made it up, keeps it only in memory, and accepts it once. So no order can be replayed. */
  challenge: z.string().max(100),
});
export type Order = z.infer<typeof orderSchema>;

/** Returns what is signed. It is no JSON, so it can never pass for a manifest. */
export function orderText({ site, node, from, to, challenge }: Order): string {
  return `servicecenter-syncer order 1 ${JSON.stringify([site, node, from, to, challenge])}`;
}
