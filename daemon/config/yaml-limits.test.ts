import { expect, it } from 'vitest';
import { readYaml } from './layers.ts';
import { loadRules } from './rules-file.ts';

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

function codesOf(text: string): readonly string[] {
  const loaded = loadRules(text, 'r.yaml');
  return loaded.ok ? [] : loaded.problems.map(({ code }) => code);
}

it.each([
  ['unknown keys', lines(60_000, (index) => `k${index}: 1`)],
  ['keys that occur twice', lines(60_000, () => 'k: 1')],
  ['wrong rules', `export:\n${lines(2_000, () => '  - 1')}`],
])('describes only the first of thousands of %s', (_what, text) => {
  const codes = codesOf(text);
  expect(codes).toHaveLength(31);
  expect(codes.at(-1)).toBe('config.too-many-mistakes');
});

it('reads thousands of rules that merge the same keys', () => {
  const rules = lines(3_000, (index) => `    - { <<: *out, match: { service: s${index} } }`);
  const { values, problems } = readYaml(
    `x-out: &out { action: exclude }\nrules:\n  export:\n${rules}`,
    'f',
  );
  expect(problems).toEqual([]);
  expect((values.get('rules.export')!.value as unknown[]).at(-1)).toEqual({
    match: { service: 's2999' },
    action: 'exclude',
  });
});

it.each([
  [
    'multiply',
    `x0: &a0 { k: 1 }\n${lines(40, (n) => `x${n + 1}: &a${n + 1} { l: { <<: *a${n} }, r: { <<: *a${n} } }`)}`,
  ],
  ['contain themselves', 'x: &a { k: { <<: *a } }'],
])('refuses merges that %s', (_what, text) => {
  expect(codesOf(text)).toEqual(['config.file-syntax']);
});
