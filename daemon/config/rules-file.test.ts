import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { describeProblem } from './problems.ts';
import { loadRules } from './rules-file.ts';

const rule = 'import:\n  - match: { service: "lab-*" }\n    action: exclude\n';

describe('a file of rules', () => {
  it.each([
    ['guides/rules.md', 6],
    ['zh-CN/guides/rules.md', 6],
    ['reference/rules.md', 2],
    ['zh-CN/reference/rules.md', 2],
  ])('may hold each example of %s', (name, count) => {
    const page = readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');
    const examples = [...page.matchAll(/```yaml\n([^`]*)```/g)].map(([, text = '']) => text);
    expect(examples.length).toBe(count);
    for (const text of examples) expect(loadRules(text, name)).toMatchObject({ ok: true });
  });

  it.each(['reference/connectivity.md', 'zh-CN/reference/connectivity.md'])(
    'may hold the rules of %s',
    (name) => {
      const page = readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');
      const examples = [...page.matchAll(/```yaml\n(rules:[^`]*)```/g)].map(
        ([, text = '']) => text,
      );
      expect(examples.length).toBe(2);
      for (const text of examples) expect(loadRules(text, name)).toMatchObject({ ok: true });
    },
  );

  it('holds them alone or under `rules:`', () => {
    const alone = loadRules(rule, 'r.yaml');
    const nested = loadRules(`rules:\n${rule.replaceAll(/^/gm, '  ')}`, 'r.yaml');
    expect(alone).toEqual(nested);
    expect(alone).toMatchObject({
      ok: true,
      rules: { export: [], import: [{ action: 'exclude' }], absence: { kind: 'keep' } },
    });
  });

  it('may be a whole configuration only for a plan', () => {
    const isOk = (beside: string) =>
      [false, true].map((isPlan) => loadRules(`rules:\n${beside}`, 'r.yaml', isPlan).ok);
    expect(isOk('log: { level: info }')).toEqual([false, true]);
    expect(isOk('x-lab: &lab { service: lab }')).toEqual([true, true]);
    for (const stray of ['import: []', 'imprt: []', 'rules.import: []'])
      expect(isOk(stray)).toEqual([false, false]);
  });

  it('may be empty: everything crosses', () => {
    expect(loadRules('', 'r.yaml')).toMatchObject({ ok: true, rules: { import: [] } });
  });

  it.each([
    ['import: 7', 'rules.import cannot be 7 (r.yaml:1): it must be a list.'],
    ['\nimprt: []', 'rules.imprt is not a configuration key (r.yaml:2).'],
    ['absence: graze 1m', 'rules.absence cannot be graze 1m (r.yaml:1): it must be keep, drop,'],
    ['rules:\n  export: []\nimport: []', 'import is outside “rules:” (r.yaml:3).'],
    ['a: [', 'r.yaml:1:4 is not valid YAML: Flow sequence'],
    ['[[[', 'r.yaml:1:3 is not valid YAML: Flow sequence'],
    [
      'import:\n  - action: include\n    rename:\n      service: "{sevice}"',
      'rules.import[0].rename.service cannot be {sevice} (r.yaml:4): braces may only contain {service}, {app},',
    ],
    [
      'import: [{ action: include, match: { service: "svc-*" }, rename: { app: "{service.2}" } }]',
      'rules.import[0].rename.app cannot be {service.2} (r.yaml:1): {service.2} refers to * number 2 of match.service;',
    ],
    [
      'export: [{ action: include, rename: { app: "{cluster}" } }]',
      'rules.export[0].rename.app cannot be {cluster} (r.yaml:1): braces may only contain {service}, {app}, {environment}, {version}, {domain}, {project},',
    ],
    [
      'import: [{ action: include, endpoints: [{ from: 10.0.0.0/33, to: gw }] }]',
      'rules.import[0].endpoints[0].from cannot be 10.0.0.0/33 (r.yaml:1): it must be a network such as',
    ],
    [
      'import: [{ action: include, endpoints: [{ from: 10.0.0.0/8, to: "http://gw" }] }]',
      'rules.import[0].endpoints[0].to cannot be http://gw (r.yaml:1): it must be a host or host:port;',
    ],
    [
      'import: [{ action: include, endpoints: [{ from: 10.0.0.0/8, to: 10.1.0.0/16 }] }]',
      'rules.import[0].endpoints[0].to cannot be 10.1.0.0/16 (r.yaml:1): it must be a host, or an IPv4 network',
    ],
    [
      'import: [{ action: include, endpoints: [{ from: "10.", to: "11.", ports: { 80: 0 } }] }]',
      'rules.import[0].endpoints[0].ports.80 cannot be 0 (r.yaml:1): it must be a port and',
    ],
    ['"import","lab-*","exclude"', 'r.yaml does not contain rules.'],
    ['text', 'r.yaml does not contain rules.'],
  ])('%j is refused with its line', (text, expected) => {
    const loaded = loadRules(text, 'r.yaml');
    const problem = loaded.ok ? undefined : loaded.problems[0];
    expect(problem && describeProblem(problem, createTranslator('en')).text).toContain(expected);
  });
});
