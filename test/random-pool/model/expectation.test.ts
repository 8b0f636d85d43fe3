import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { SiteLayout, Step } from '../history.ts';
import { expectationOf } from './expectation.ts';
import { payOfOslo, threeSites } from './model.fixture.ts';
import { play } from '../operations/index.ts';

function after(steps: readonly Step[], lima: Partial<SiteLayout> = {}, registry = 'lima') {
  const model = threeSites(lima);
  for (const step of steps) expect(play(model, step)).toBeDefined();
  return expectationOf(model, payOfOslo(model), registry);
}

const required = { barriers: [], isRemovable: false, settled: 'present' };
const open = { barriers: [], isRemovable: true, settled: 'either' };
const forbidden = (barrier: string) => ({
  barriers: [barrier],
  isRemovable: true,
  settled: 'absent',
});
const frozen = (barrier: string) => ({
  barriers: [barrier],
  isRemovable: false,
  settled: 'either',
});
const rule = (value: string, other: string): Step => ({
  do: 'export-rule',
  at: 'oslo',
  value,
  other,
});

it.each<[Step, object]>([
  [rule('to', 'lima'), required],
  [rule('to', 'rome'), forbidden('export-rule')],
  [rule('except', 'lima'), forbidden('export-rule')],
  [rule('except', 'rome'), required],
  [{ do: 'import-rule', at: 'lima', other: 'oslo' }, forbidden('import-rule')],
  [{ do: 'import-rule', at: 'lima', other: 'rome' }, required],
  [{ do: 'withdraw', at: 'lima' }, forbidden('withdrawal')],
  [{ do: 'pause', at: 'lima' }, frozen('pause')],
  [{ do: 'pause', at: 'oslo', other: 'lima' }, required],
  [{ do: 'expel', at: 'oslo', other: 'lima' }, frozen('membership')],
  [{ do: 'kill', at: 'oslo' }, required],
])('knows what lima holds of oslo after %j', (step, expectation) => {
  expect(after([step])).toEqual(expectation);
});

it('lets a short absence policy remove copies, unless the absence was announced', () => {
  expect(after([{ do: 'kill', at: 'oslo' }], { absence: 'drop' }).isRemovable).toBe(true);
  expect(after([{ do: 'kill', at: 'oslo' }], { absence: 'grace 1h' }).isRemovable).toBe(false);
  expect(after([{ do: 'leave-for', at: 'oslo' }], { absence: 'drop' }).isRemovable).toBe(false);
});

it('withholds from a successor what is withheld by name, and leaves open what is granted so', () => {
  const move = { do: 'start-move', at: 'lima' };
  expect(after([rule('except', 'lima'), move], {}, 'lima-2')).toEqual(forbidden('export-rule'));
  expect(after([rule('to', 'lima'), move], {}, 'lima-2')).toEqual(open);
});

it('allows both results of a command that has failed, until one succeeds', () => {
  const model = threeSites();
  play(model, rule('to', 'rome'), false);
  expect(expectationOf(model, payOfOslo(model), 'lima')).toEqual(open);
  play(model, rule('to', 'lima'));
  expect(expectationOf(model, payOfOslo(model), 'lima')).toEqual(required);
});

it.each(['model.ts', 'expectation.ts', 'calls.ts', 'fallback.ts', '../history.ts'])(
  '%s imports nothing of the product',
  (file) => {
    const source = readFileSync(new URL(file, import.meta.url), 'utf8');
    expect(source).not.toMatch(/from '(?!\.\/(model|expectation|calls)\.ts|\.\.\/history\.ts)/);
  },
);
