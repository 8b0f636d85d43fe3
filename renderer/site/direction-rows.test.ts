import { expect, it } from 'vitest';
import type { Link } from '../../proto/gen/syncer/control/v1/control.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { directionCells } from './direction-rows.ts';

const outward: Link = {
  from: 'beijing',
  to: 'shanghai',
  state: 'connected',
  reason: '',
  sinceMs: 0,
  transport: 'subscribe',
  provenEqualMs: 0,
  roundTripMs: 9,
  leftOut: 2,
  withheld: 5,
  lag: { windowSeconds: 300, samples: 9, p50Ms: 245, worstMs: 392 },
};

function cells(more: Partial<Link>, flows = true) {
  const direction = { flows, isPaused: false, delayMs: undefined };
  const facts = { link: { ...outward, ...more }, direction, exportRevision: 1, nowMs: 12_000 };
  return directionCells(facts, createTranslator('en'), 'en');
}

it('adds up what the rules leave out at both ends, and says if one end does not report', () => {
  expect(cells({})['left-out']).toMatchObject({ text: '7 instances', route: { page: 'rules' } });
  expect(cells({ leftOut: undefined })['left-out']?.text).toBe('≥ 5 instances');
  expect(cells({ leftOut: undefined, withheld: 0 })['left-out']).toBeUndefined();
});

it('does not call copies identical that differ or that nobody can reach', () => {
  expect(cells({}).compared).toEqual({ tone: 'good', text: 'Identical', note: '12 s ago' });
  expect(cells({ differences: 2 }).compared?.text).toBe('2 instances differ');
  expect(cells({ unreachable: 3 }).compared?.text).toBe('3 not reachable');
});

it('shows nothing of the last report of a silent site as current', () => {
  const silent = cells({ state: 'silent', transport: '', differences: 2 }, false);
  expect(silent.compared).toMatchObject({ tone: 'unknown', text: 'Last identical' });
  for (const row of ['delay', 'round-trip', 'not-imported']) expect(silent).not.toHaveProperty(row);
});
