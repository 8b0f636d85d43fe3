import { expect, it } from 'vitest';
import { readRules } from '../../proto/rules/rules-text.ts';
import { readYaml } from './layers.ts';
import { fileLimitProblem } from './input-limits.ts';
import { editedText } from './live/edit.ts';
import { loadConfig } from './load.ts';
import { loadRules } from './rules-file.ts';

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

function codesOf(text: string): readonly string[] {
  const loaded = loadRules(text, 'r.yaml');
  return loaded.ok ? [] : loaded.problems.map(({ code }) => code);
}

it.each([
  ['unknown keys', lines(9_000, (index) => `k${index}: 1`)],
  ['keys that occur twice', lines(9_000, () => 'k: 1')],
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
    'config.too-many-merges',
  ],
  ['contain themselves', 'x: &a { k: { <<: *a } }', 'config.too-complex'],
])('refuses merges that %s', (_what, text, code) => {
  expect(codesOf(text)).toEqual([code]);
});

it('reads 10,000 rules that use a hundred anchors', () => {
  const rule = (n: number) =>
    n % 100 === 0 ? `- &r${n} { action: exclude, match: { app: a${n} } }` : `- *r${n - (n % 100)}`;
  const { values, problems } = readYaml(`rules.export:\n${lines(10_000, rule)}`, 'f');
  expect(problems).toEqual([]);
  expect((values.get('rules.export')!.value as unknown[]).at(-1)).toMatchObject({
    match: { app: 'a9900' },
  });
});

it('accepts 100 uses of an anchor, and names the line of the next', () => {
  const used = (count: number): string =>
    `rules:\n  export:\n  - &out { action: exclude }\n${'  - *out\n'.repeat(count)}`;
  expect(codesOf(used(100))).toEqual([]);
  expect(readRules(used(100))?.export).toHaveLength(101);
  const parameters = { file: 'f', line: '104', alias: 'out', limit: 100 };
  const problems = [{ code: 'config.too-many-aliases', parameters }];
  expect(readYaml(used(101), 'f').problems).toEqual(problems);
  expect(loadRules(used(150), 'f')).toEqual({ ok: false, problems });
});

it.each([
  ['rules.export', 'f:4', 'x-note: |\n  - a\nrules:\n  export:\n', '  - to:\n    - a\n'],
  ['import', 'f:2', 'export: []\r\nimport:\r\n', '  - {}\r\n'],
  ['rules.export', 'f:1', '{"rules":{"import":[],"export":[', '{"a":1,"b":2},'],
  ['rules.export[1].to', 'f:3', 'rules.export:\n- {}\n- to: [', 'a,'],
  ['registry.addresses', 'f:2', 'registry:\n  addresses:\n', '    - a\n'],
])('refuses a long %s without parsing it', (key, source, head, entry) => {
  // The parser would report the open quote.
  expect(readYaml(`${head}${entry.repeat(10_001)}"`, 'f').problems).toMatchObject([
    { code: 'config.too-complex', parameters: { key, source, kind: 'entries', limit: 10_000 } },
  ]);
});

it.each([
  [
    '10,000 rules in each direction',
    `export:\n${'- {}\n'.repeat(10_000)}import: [${'{},'.repeat(10_000)}]`,
  ],
  ['100 levels', `${'['.repeat(100)}${']'.repeat(100)}`],
  ['brackets in texts and comments', `a: "${'['.repeat(200)}" # ${'{'.repeat(200)}`],
  ['open brackets on many lines', 'a: [b\n'.repeat(200)],
  [
    'large rules under an anchor',
    `x-all: &all\n${'- match: { app: a }\n  to:\n  - b\n'.repeat(10_000)}`,
  ],
  ['a text that looks like a list', `export: |\n${'  - a\n'.repeat(10_001)}`],
])('leaves %s to the parser', (_what, text) => {
  expect(fileLimitProblem(text, 'f')).toBeUndefined();
});

it.each([
  ['brackets', 'depth', 100, `rules: ${'[{a: '.repeat(50)}`],
  ['dashes', 'depth', 100, '- '.repeat(101)],
  ['explicit keys', 'depth', 100, '? '.repeat(101)],
  ['indentation', 'depth', 100, lines(101, (n) => `${' '.repeat(n)}a:`)],
  ['colons between brackets', 'depth', 100, `[${'a: '.repeat(200)}]`],
  ['aliases of aliases', 'depth', 100, `- &a0 1\n${lines(101, (n) => `- &a${n + 1} [*a${n}]`)}`],
  [
    'repeated lists',
    'values',
    60_000_000,
    `x-a: &a [${'[],'.repeat(9_000)}]\nx-b: [${'*a,'.repeat(9_000)}]`,
  ],
  ['a map', 'entries', 10_000, `objectives:\n${lines(10_001, (n) => `  s${n}: 1`)}`],
  ['a list', 'entries', 10_000, `x-old: [${'a,'.repeat(10_001)}]`],
  ['stray brackets', 'entries', 10_000, `rules: ${']'.repeat(11_000)}`],
  ['documents', 'entries', 10_000, '---\n'.repeat(10_001)],
  ['settings', 'values', 30_000, `objectives:\n${`- [${'a,'.repeat(999)}]\n`.repeat(31)}`],
  ['rules', 'values', 600_000, `export:\n${`- to: [${'a,'.repeat(999)}]\n`.repeat(601)}`],
  ['empty lines', 'lines', 600_000, '\n'.repeat(600_001)],
  ['a text', 'length', 300_000, `x-note: ${'a'.repeat(300_001)}`],
])('refuses %s past the limit of %s, which is %d', (_what, kind, limit, text) => {
  expect(readYaml(text, 'f').problems).toMatchObject([
    { code: 'config.too-complex', parameters: { kind, limit } },
  ]);
});

it('does not edit a text past a limit', () => {
  const text = `rules: ${'['.repeat(200)}${']'.repeat(200)}`;
  expect(editedText(text, [{ key: 'node', value: 'a' }])).toBe(text);
});

it.each([
  [64, 30, []],
  [50_000, 0, [{ expects: { parameters: { maximum: 64 } } }]],
])('has for %d hosts without a scheme %d notices', (length, notices, problems) => {
  const loaded = loadConfig({
    flags: {},
    environment: { SYNCER_SC_ADDR: Array.from({ length }, (_, n) => `h${n}:80`).join() },
    readFile: () => '',
    machine: { hostname: 'a', stateRoot: 'state' },
  });
  expect(loaded.problems).toMatchObject(problems);
  expect(loaded.notices).toHaveLength(notices);
});
