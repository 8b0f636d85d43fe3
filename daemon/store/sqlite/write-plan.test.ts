import { expect, it } from 'vitest';
import { WritePlan } from './write-plan.ts';

const hourMs = 3_600_000;

it.each([500, 5_000, 20_000])('keeps to its rate with a change every %i ms', (stepMs) => {
  const plan = new WritePlan(hourMs);
  let bytes = 0;
  for (let nowMs = 0; nowMs < 24 * hourMs; nowMs += stepMs) {
    plan.add('limited', nowMs);
    if (plan.dueMs >= nowMs + stepMs) continue;
    plan.wrote(100_000, plan.dueMs);
    plan.clear();
    bytes += 100_000;
  }
  expect(bytes / 1e6).toBeCloseTo(120, -1);
});

it.each([
  ['limited', 0, 100],
  ['limited', 1e6, 3_000],
  ['limited', 1e9, hourMs],
  ['urgent', 1e9, 100],
  ['periodic', 0, 300_000],
] as const)('writes what is %s, after %i bytes, in %i ms', (urgency, bytes, dueMs) => {
  const plan = new WritePlan(hourMs);
  plan.wrote(bytes, 0);
  expect(plan.dueMs).toBe(Infinity);
  plan.add(urgency, 0);
  expect(plan.dueMs).toBe(dueMs);
});
