import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { editedRules, readRules, type RuleEdit } from '../../../proto/rules/rules-text.ts';
import { loadRules } from '../rules-file.ts';
import { editedText } from './edit.ts';
import { rulesSection } from './rules-section.ts';

const lab = "    # Not ready.\n    - match: { service: 'lab-*' }\n      action: exclude\n";
const bank =
  '    # The bank.\n    - match: { app: bank, version: 1.10 }\n      action: include\n      to: [shanghai] # by contract\n';
const fileWith = (rules: string): string =>
  `# Beijing.\nclusterName: beijing\n# password: old\nrules:\n  export:\n${rules}  import: []\n\n# Quiet.\nlog:\n  level: warn\n`;

function sectionOf(file: string, exported = readRules(file)?.export): string {
  const values = [
    { key: 'rules.export', value: exported },
    { key: 'rules.import', value: [] },
    { key: 'rules.absence', value: 'keep' },
  ];
  return rulesSection(file, values);
}
const written = (file: string, yaml: string): string =>
  editedText(file, [{ key: 'rules', value: undefined, yaml }]);
const edited = (file: string, ...edits: RuleEdit[]): string =>
  written(file, editedRules(sectionOf(file), edits));
/** Without quotes, `1.10` would be read as 1.1. */
const quoted = bank.replace('1.10', "'1.10'");
const direction = 'export';

it('shows the section with its comments, and nothing else of the file', () => {
  expect(sectionOf(fileWith(lab + bank))).toBe(`rules:\n  export:\n${lab}${quoted}  import: []\n`);
  expect(sectionOf('{}', [])).toBe('rules:\n  export: []\n  import: []\n');
  expect(sectionOf('a: [', [])).toBe('rules:\n  export: []\n  import: []\n');
});

it('keeps the comments of a rule that is moved or changed, and drops those of a removed one', () => {
  const file = fileWith(lab + bank);
  expect(edited(file, { direction, index: 0, kind: 'move', to: 1 })).toBe(fileWith(quoted + lab));
  expect(edited(file, { direction, index: 0, kind: 'remove' })).toBe(fileWith(quoted));
  const rule = { ...readRules(file)?.export[1], to: ['wuxi', 'no'] };
  expect(edited(file, { direction, index: 1, kind: 'replace', rule })).toBe(
    fileWith(lab + quoted.replace('shanghai', 'wuxi, no')),
  );
});

it('keeps comments when the whole list is set, or was changed at another replica', () => {
  const file = fileWith(lab + bank);
  const reversed = readRules(file)?.export.toReversed();
  expect(editedText(file, [{ key: 'rules.export', value: reversed }])).toBe(fileWith(quoted + lab));
  expect(sectionOf(file, reversed)).toContain(quoted + lab);
});

it('keeps comments that were typed anywhere, also without `rules:`', () => {
  for (const yaml of [
    `# Top.\nrules:\n  export:\n${lab}# End.\n`,
    `# Top.\nexport:\n${lab}# End.\n`,
  ]) {
    const shown = sectionOf(written('clusterName: beijing\n', yaml));
    expect(shown).toMatch(/# Top\.[^]*# Not ready\.[^]*# End\./);
    expect(readRules(shown)?.export).toEqual([{ match: { service: 'lab-*' }, action: 'exclude' }]);
  }
});

it('edits rules that are written with aliases or as `rules.export`', () => {
  const file = `x-hide: &hide { action: exclude }
rules.export:
  - match: &lab { app: lab }
    <<: *hide
  - { match: *lab, action: include }
x-same: *lab
`;
  const exported = [
    { match: { app: 'lab' }, action: 'exclude' },
    { match: { app: 'lab' }, action: 'include' },
  ];
  const rule = { match: { app: 'test' }, action: 'exclude' };
  const yaml = editedRules(sectionOf(file, exported), [
    { direction, index: 0, kind: 'replace', rule },
  ]);
  expect(parse(written(file, yaml), { merge: true })).toEqual({
    'x-hide': { action: 'exclude' },
    'x-same': { app: 'lab' },
    rules: { export: [rule, exported[1]], import: [] },
  });
});

it('adds the first rule to any empty text', () => {
  for (const text of [
    '',
    '{}',
    'rules:',
    'rules: {}',
    'rules:\n  export:\n',
    'rules:\n  export: []\n',
  ]) {
    const rule = { match: { app: 'lab' }, action: 'exclude' };
    expect(editedRules(text, [{ direction, index: 0, kind: 'insert', rule }])).toBe(
      'rules:\n  export:\n    - match: { app: lab }\n      action: exclude\n',
    );
  }
});

it('names the line that was typed and the right key for “site”', () => {
  const text =
    'rules:\n  import:\n    - match: { site: a }\n      action: exclude\n  export:\n    - match: { site: a }\n      action: exclude\n      except: [a*]\n';
  expect(loadRules(text, 'YAML')).toMatchObject({
    problems: [
      { parameters: { source: 'YAML:6', nearest: 'to' } },
      { parameters: { source: 'YAML:8' }, expects: { key: 'config.expects.site-without-pattern' } },
      { parameters: { source: 'YAML:3', nearest: 'cluster' } },
    ],
  });
});

it('writes the section together with a nested key into an empty file', () => {
  const edits = [
    { key: 'rules', value: undefined, yaml: 'rules: { absence: keep }' },
    { key: 'calls.serve', value: ['10.0.0.5:80'] },
  ];
  expect(parse(editedText('', edits))).toEqual({
    rules: { absence: 'keep' },
    calls: { serve: ['10.0.0.5:80'] },
  });
});
