import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { directions, type Direction } from '../../proto/rules/rules-text.ts';
import { createTranslator, locales } from '../../proto/text/translate.ts';
import { additionsTo, newRules } from './additions.ts';
import { lineChanges, listChanges } from './changes.ts';
import { plainText, buildSentence, slotsOf } from './sentence.ts';
import { typedText, without, withText, type TypedRule } from './slots.ts';
import { tokensOf } from './yaml-tokens.ts';

const english = createTranslator('en');
const ruleOf = (text: string): TypedRule => parse(`{ ${text} }`) as TypedRule;

const forms: readonly (readonly [Direction, string, string])[] = [
  ['export', 'match: { service: lab-* }, action: exclude', 'Keep service lab-* at this site'],
  ['export', 'action: include, except: [wuxi]', 'Offer everything to all sites except wuxi'],
  [
    'export',
    'action: include, to: [a], calls: true',
    'Offer everything only to a and allow calls through the pool from all these sites',
  ],
  [
    'export',
    'action: include, calls: [a, lab-*]',
    'Offer everything to all sites and allow calls through the pool from a lab-*',
  ],
  [
    'export',
    'match: { environment: "", app: bank, service: payments }, action: include',
    'Offer service payments in app bank with no environment to all sites',
  ],
  [
    'import',
    'match: { service: s, version: 2.*, environment: test }, action: exclude',
    'Leave out version 2.* of service s in environment test',
  ],
  ['import', 'action: include, via: pool', 'Import everything and call them through the pool'],
  [
    'export',
    'name: bank, match: { tag: { tier: gold } }, action: include, to: "a, b"',
    'Offer services with tag tier = gold only to a b rule name bank',
  ],
  [
    'export',
    'match: { address: 10.2.0.0/16 }, action: include',
    'Offer instances with all addresses in 10.2.0.0/16',
  ],
  [
    'export',
    'action: include, rename: { environment: "" }, endpoints: [{ from: a, to: b, ports: { 80: 8080 } }]',
    'Offer everything to all sites as services with no environment and publish a as b with ports 80 → 8080',
  ],
  [
    'export',
    'match: { domain: d }, action: exclude, to: [a]',
    'Keep domain d at this site but treat instances that an earlier rule includes only to a',
  ],
  [
    'import',
    'match: { cluster: wuxi, property: { zone: north } }, action: exclude',
    'Leave out instances with zone = north from wuxi',
  ],
  [
    'import',
    'match: { cluster: wuxi }, action: include, endpoints: [{ from: a, to: b }, { from: c, to: d }]',
    'From wuxi reach a at b and reach c at d',
  ],
  [
    'import',
    'match: { cluster: wuxi, service: s }, action: include, rename: { app: billing }',
    'Put service s from wuxi into app billing',
  ],
  [
    'import',
    'match: { service: orders }, action: include, reserve: 2',
    'Import service orders only while fewer than 2 are up here',
  ],
  [
    'import',
    'action: include, absence: grace 10m, unreachable: leave-out',
    'Import everything and if the site is silent remove the copies after 10m and if they cannot be reached remove the copies',
  ],
  [
    'import',
    'action: include, merge: true',
    'Import everything and if another service has the same name merge without a warning',
  ],
  [
    'import',
    'match: { site: wuxi }, action: allow, colour: red',
    'action allow site wuxi colour red',
  ],
];

it.each(forms)('reads an %s rule { %s } as a sentence', (direction, text, sentence) => {
  const rule = ruleOf(text);
  expect(plainText(buildSentence(rule, direction, english))).toBe(sentence);
  const [inEnglish, inChinese] = locales.map((locale) =>
    slotsOf(buildSentence(rule, direction, createTranslator(locale)))
      .map(({ path }) => path.join())
      .sort(),
  );
  expect(inChinese).toEqual(inEnglish);
});

it('shows each part that can be added, and takes it away again', () => {
  for (const direction of directions) {
    for (const { rule } of newRules[direction]) {
      for (const { rule: longer, path } of additionsTo(rule, direction, english)) {
        expect(
          slotsOf(buildSentence(longer, direction, english)).map((slot) => slot.path),
        ).toContainEqual(path);
        expect(without(longer, path)).toEqual(rule);
      }
    }
  }
});

it('takes tags, ports and numbers as they are typed', () => {
  const rule = ruleOf('match: { tag: { a: b } }, endpoints: [{ from: a, to: b }]');
  expect(withText(rule, ['match', 'tag', 'a'], 'tier = gold=1').match).toEqual({
    tag: { tier: 'gold=1' },
  });
  const ports = ['endpoints', 0, 'ports'];
  expect(typedText(withText(rule, ports, '80:8080，443=8443'), ports)).toBe('80=8080, 443=8443');
  expect(typedText(withText(rule, ports, '80=81=82'), ports)).toBe('80=81=82');
  expect(withText(rule, ['reserve'], '3').reserve).toBe(3);
  expect(withText(rule, ['merge'], 'false').merge).toBe(false);
  expect(withText(rule, ['match', 'version'], '1.10').match).toMatchObject({ version: '1.10' });
});

it('marks only the rule that was added, changed or moved', () => {
  const [a, b, c, d] = ['a', 'b', 'c', 'd'].map((app) => ({
    match: { app },
    action: 'include',
    to: [app],
  }));
  const marks = (...after: unknown[]) =>
    listChanges([a, b, c] as TypedRule[], after as TypedRule[])
      .rules.map(({ mark }) => mark ?? '-')
      .join(' ');
  expect(marks(d, a, b, c)).toBe('new - - -');
  expect(marks(c, a, b)).toBe('moved - -');
  expect(marks(a, { ...b, to: ['x'] }, { ...c, match: { app: 'x' } })).toBe('- changed changed');
  expect(listChanges([a, b] as TypedRule[], [b] as TypedRule[]).removed).toEqual([
    { rule: a, index: 0 },
  ]);
});

it('marks added lines, and where lines were removed', () => {
  const changes = lineChanges('a x b x c'.split(' '), 'a x new x'.split(' '));
  expect(changes.map(({ isAdded, removed }) => `${isAdded ? '+' : ''}${removed.join()}`)).toEqual([
    '',
    '',
    '+b',
    '',
    'c',
  ]);
});

it('colours a line without changing it', () => {
  const line = `  to: ['a #1', 上海😀, shangai] # it's "new`;
  const tokens = tokensOf(line, ['shangai']);
  expect(tokens.map(({ text }) => text).join('')).toBe(line);
  expect(tokens.filter(({ kind }) => kind !== 'value').map(({ kind }) => kind)).toEqual([
    'key',
    'wrong',
    'comment',
  ]);
});
