// Measures losses. Compares the present number with the highest one of the last seconds. Replacements make up for
// losses, so neither a rolling restart nor a crash loop counts.

import { isSuspiciousLoss } from './trust.ts';

/** A loss is measured against the most that was there within this time. */
const windowMs = 10_000;

export interface LossWindow {
  /** Notes how many were there before a loss; returns the most that were there within the window. */
  add(nowMs: number, before: number): number;
}

/** Returns an empty window. */
export function lossWindow(): LossWindow {
  let losses: { readonly atMs: number; readonly before: number }[] = [];
  return {
    add(nowMs, before) {
      losses = losses.filter(({ atMs }) => atMs > nowMs - windowMs);
      losses.push({ atMs: nowMs, before });
      return Math.max(...losses.map((loss) => loss.before));
    },
  };
}

/** Whether too much is missing of the `before` that were there, when `left` are there now. */
export function isMassLoss(before: number, left: number): boolean {
  return isSuspiciousLoss(before - left, before);
}
