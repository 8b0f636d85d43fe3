// Pairs a replaced copy with the one that was written in its place, whichever comes first, so that the two count once.

import { textArgument } from '../../../proto/status/health.ts';
import type { AuditEntry } from '../../store/ports.ts';

/** Bounds the memory. Beyond it, a replacement also counts as added. */
const maxAddresses = 2_000;

export class Replacements {
  /** By site: its present period of changes, and by address how many more copies were created than replaced. */
  readonly #periods = new Map<
    string,
    { readonly id: number; readonly balance: Map<string, number> }
  >();

  /** Takes a decision `created` or `replaced` of the period `id`, and returns whether it completes a pair. */
  completes(id: number, { action, cluster, reason }: AuditEntry): boolean {
    const address = textArgument(reason, 'endpoint');
    if (address === undefined) return false;
    const last = this.#periods.get(cluster);
    const period = last?.id === id ? last : { id, balance: new Map<string, number>() };
    this.#periods.set(cluster, period);
    const { balance } = period;
    const [before, step] = [balance.get(address) ?? 0, action === 'created' ? 1 : -1];
    if (before + step === 0) balance.delete(address);
    else if (before !== 0 || balance.size < maxAddresses) balance.set(address, before + step);
    return before * step < 0;
  }
}
