// Asks all replicas of this site for their part of an answer.

import { isRemoved } from '../../../proto/actions/syncers.ts';
import type { ControlBackend } from './ports.ts';

/** Returns the parts in the order of the replicas' names, so that every replica and every page breaks ties alike. */
export async function gather<Part>(
  { identity, replicas }: Pick<ControlBackend, 'identity' | 'replicas'>,
  own: Part,
  ask: (node: string) => Promise<Part>,
) {
  const rows = (replicas?.view().replicas ?? []).filter((one) => !isRemoved(one));
  const alive = new Set(rows.flatMap(({ node, status }) => (status === 'alive' ? node : [])));
  const nodes = [...new Set([identity.node, ...rows.map(({ node }) => node)])].sort();
  const answers = await Promise.all(
    nodes.map(async (node) => {
      if (node === identity.node) return own;
      return alive.has(node) ? ask(node).catch(() => undefined) : undefined;
    }),
  );
  const parts = new Map<string, Part>();
  for (const [index, node] of nodes.entries()) {
    const answer = answers[index];
    if (answer !== undefined) parts.set(node, answer);
  }
  return { parts, missingReplicas: nodes.filter((node) => !parts.has(node)) };
}
