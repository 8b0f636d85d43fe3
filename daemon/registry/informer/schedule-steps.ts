// Tells when the costly parts of a read (`Step`) may run again.

import { Budget } from '../../support/budget.ts';
import { Cost } from './cost.ts';
import type { Step } from './schedule-types.ts';

interface LastRun {
  readonly cost: Cost;
  readonly savings: Budget | undefined;
  readonly startMs: number;
  readonly endMs: number;
}

export class Steps {
  readonly #runs = new Map<Step, LastRun>();

  ran(step: Step, startMs: number, endMs: number, maxCostMs = Infinity): void {
    const { cost, savings } = this.#runs.get(step) ?? {
      cost: new Cost(),
      savings: step.savingsMs === undefined ? undefined : new Budget(step.share, step.savingsMs),
    };
    const costMs = Math.min(maxCostMs, endMs - startMs);
    cost.note(costMs);
    savings?.spend(costMs, startMs);
    this.#runs.set(step, { cost, savings, startMs, endMs });
  }

  /** `quietIntervalMs` is the interval of polls while `Step.whileQuiet` applies, and otherwise `undefined`. */
  dueMs(step: Step, quietIntervalMs: number | undefined): number {
    const run = this.#runs.get(step);
    if (run === undefined) return -Infinity;
    const { startMs, endMs, cost, savings } = run;
    const hasSaved = savings !== undefined && savings.balanceMs(endMs) >= cost.ms;
    const dueMs = dueAfter(step, startMs, endMs, hasSaved ? 0 : cost.ms);
    if (quietIntervalMs === undefined || step.whileQuiet === undefined) return dueMs;
    // At most with every second poll, however rare polls are.
    const afterNextPollMs = startMs + 1.5 * quietIntervalMs;
    return Math.max(dueMs, afterNextPollMs, dueAfter(step.whileQuiet, startMs, endMs, cost.ms));
  }
}

export function dueAfter(step: Step, startMs: number, endMs: number, costMs: number): number {
  const { share, minIntervalMs = 0, maxPauseMs = Infinity } = step;
  const pauseMs = Math.min(maxPauseMs, costMs / share - costMs);
  return Math.max(startMs + minIntervalMs, endMs + pauseMs);
}
