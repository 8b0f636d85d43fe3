// Measures losses. Compares the present number with the highest one of the last seconds. Replacements make up for
// losses, so neither a rolling restart nor a crash loop counts.

import { isSuspiciousLoss } from './trust.ts';

/** A loss is measured against the most that was there within this time. */
const windowMs = 10_000;

export interface LossWindow {
  /** Notes that `lost` have left and `left` are still there; returns the most that were there within the window. */
  add(nowMs: number, lost: number, left: number): number;
}

/** Returns an empty window. */
export function lossWindow(): LossWindow {
  let losses: { readonly atMs: number; readonly before: number }[] = [];
  return {
    add(nowMs, lost, left) {
      losses = losses.filter(({ atMs }) => atMs > nowMs - windowMs);
      losses.push({ atMs: nowMs, before: left + lost });
      return Math.max(...losses.map(({ before }) => before));
    },
  };
}

/** Whether too much is missing of the `before` that were there, when `left` are there now. */
export function isMassLoss(before: number, left: number): boolean {
  return isSuspiciousLoss(before - left, before);
}
