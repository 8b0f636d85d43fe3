import { expect, it } from 'vitest';
import { createTranslator } from '../../../proto/text/translate.ts';
import { loadConfig } from '../load.ts';
import { describeProblem } from '../problems.ts';
import { ruleValuesOf, rulesOf, withRules } from '../rule-values.ts';
import { ActiveRules } from './active-rules.ts';
import { isLive } from './diff.ts';

const load = (yaml: string) =>
  loadConfig({
    flags: { config: 'syncer.yaml' },
    environment: {},
    readFile: () => yaml,
    machine: { hostname: 'alpha', stateRoot: '/state/syncer' },
  });
const [a, b, c] = ['10.0.0.1:80', '10.0.0.2:80', '10.0.0.3:80'];
const settingsAt = (modifiedMs: number, ...serve: string[]) => ({
  values: ruleValuesOf(
    load(serve.length === 0 ? '{}' : JSON.stringify({ calls: { serve } })).entries,
  ),
  file: 'syncer.yaml',
  modifiedMs,
  outline: [],
});

it.each([
  ['calls: { serve: [10.0.0.0/8] }', /calls\.serve\[0].*with ports/],
  ['calls: { ports: 22000-21000 }', /calls\.ports.*range of ports/],
  ['calls: { ports: 30191-31000 }', /rpc\.bind uses port 30191/],
  ['calls: { advertise: 0.0.0.0 }', /one address/],
  ['calls: { from: [office] }', /calls\.from\[0]/],
  ['rules: { export: [{ action: include, calls: ture }] }', /true, false or a list/],
  ['rules: { export: [{ action: exclude, calls: true }] }', /action: include/],
  [
    'rules: { export: [{ match: { address: a }, action: include, calls: [b] }] }',
    /single instances/,
  ],
  [
    'rules: { import: [{ action: include, via: pool, endpoints: [{ from: a, to: b }] }] }',
    /either via or/,
  ],
])('refuses %s', (yaml, words) => {
  const said = load(yaml).problems.map((each) => describeProblem(each, createTranslator('en')));
  expect(said.map(({ text, remedy }) => `${text} ${remedy}`)).toEqual([
    expect.stringMatching(words),
  ]);
});

it('reads both forms of calls, and lists with commas', () => {
  const { config } = load(`
    rpc: { bind: '0.0.0.0:21000' }
    calls: { serve: '[fd01::]/64:80, ${a}' }
    rules: { export: [{ action: include, calls: yes }, { action: include, calls: [lab-*, 1] }] }`);
  expect(rulesOf(config!)).toMatchObject({
    serve: ['[fd01::]/64:80', a],
    export: [{ calls: true }, { calls: ['lab-*', '1'] }],
  });
});

it('makes only calls.serve a rule of the site, and stores nothing without it', () => {
  expect(['calls.serve', 'calls.ports'].map(isLive)).toEqual([true, false]);
  const rules = new ActiveRules({ node: 'n', settings: settingsAt(1) });
  expect(JSON.stringify(rules.values)).not.toContain('calls');
  const { calls } = withRules(
    load(`calls: { serve: ['${a}'], ports: 100-200 }`).config!,
    rules.config,
  );
  expect([calls.serve, calls.ports]).toEqual([undefined, { from: 100, to: 200 }]);
});

it('lets an older file narrow calls.serve, but not widen it', () => {
  const rules = new ActiveRules({ node: 'n', settings: settingsAt(2, a, b) });
  expect(rules.configAfter(rules.changeOf(settingsAt(1, a))).calls).toEqual({ serve: [a] });
  expect(rules.configAfter(rules.changeOf(settingsAt(1))).calls).toEqual({});
  expect(rules.changeOf(settingsAt(1, a, c)).doubt).toBe('older');
  const without = new ActiveRules({ node: 'n', settings: settingsAt(2) });
  expect(without.changeOf(settingsAt(1, a)).doubt).toBe('older');
});

it('brings back no entry that another replica has removed', () => {
  const rules = new ActiveRules({ node: 'n', settings: settingsAt(1, a) });
  rules.adopt({
    values: settingsAt(1, b).values,
    id: 'site',
    isFromLeader: true,
    revision: 2,
    node: 'm',
    decided: [],
  });
  expect(rules.changeOf(settingsAt(2, a, c)).values).toEqual({ 'calls.serve': [b, c] });
});
