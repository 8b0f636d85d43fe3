import fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { Sharing } from '../../../proto/gen/syncer/control/v1/rules.ts';
import { editedRules } from '../../../proto/rules/rules-text.ts';
import { loadRules } from '../../config/rules-file.ts';
import type { Rules } from '../../model/rules.ts';
import { serviceKeyText } from '../../model/service.ts';
import { subjectAt } from '../views/rule-inventory.fixture.ts';
import { choiceFor, compileRules, isOfferedTo, nameUnder, verdictOn } from './rules.ts';
import { sharingEdits } from './sharing.ts';

const sites = ['shanghai', 'partner-a', 'partner-b'];
const subjects = ['', ...sites].flatMap((site) =>
  ['bank/pay-in 1', 'bank/pay-in 2', 'bank/pay-out 1', 'shop/pay-in 1', 'shop/orders 1'].map(
    (title) => subjectAt(site, title, '10.1.0.1', '10.2.0.1'),
  ),
);

function load(text: string): Rules {
  const loaded = loadRules(text, 'rules');
  if (!loaded.ok) throw new Error(`${JSON.stringify(loaded.problems)}\n${text}`);
  return loaded.rules;
}

function shared(text: string, change: Partial<Sharing>): string {
  const sharing = {
    direction: 'export',
    site: 'shanghai',
    share: false,
    name: 'pay-in',
    app: 'bank',
    ...change,
  };
  return editedRules(text, sharingEdits(load(text), sharing, subjects));
}

/** Returns everything that happens to each instance on each way; `undefined` for one that does not cross. */
function outcomes(text: string, direction: string) {
  const rules = compileRules(load(text));
  return subjects
    .filter(({ cluster }) => (cluster === '') === (direction === 'export'))
    .flatMap((subject) => {
      const { service, cluster } = subject;
      const verdict = verdictOn(rules, service, cluster);
      const { endpoints, absence, reserve } = verdict;
      const named = nameUnder(rules, service, cluster);
      return (cluster === '' ? [...sites, 'joins-later'] : [cluster]).flatMap((site) =>
        [...subject.instances()].map((instance) => {
          const crosses =
            choiceFor(verdict, instance, service).included && isOfferedTo(site, verdict.offeredTo);
          const how = { name: serviceKeyText(named), endpoints, absence, reserve };
          return { site, here: cluster === '' ? service : named, how: crosses ? how : undefined };
        }),
      );
    });
}

const some = (shape: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record(shape, { requiredKeys: [], noNullPrototype: true });
const names = {
  service: fc.constantFrom('pay-in', 'pay-*', '*'),
  app: fc.constantFrom('bank', 'shop'),
  version: fc.constant('2'),
};
const action = fc.constantFrom('include', 'exclude');
const endpoints = fc.constant([{ from: '10.1.0.0/16', to: '10.9.0.0/16' }]);
const rulesOf = (
  match: Record<string, fc.Arbitrary<unknown>>,
  effects: Record<string, fc.Arbitrary<unknown>>,
) =>
  fc.array(
    fc.oneof(
      {
        weight: 3,
        arbitrary: fc
          .tuple(some(match), action, some(effects))
          .map(([m, a, e]) => ({ match: m, action: a, ...e })),
      },
      {
        weight: 1,
        arbitrary: fc
          .tuple(some(match), action)
          .map(([m, a]) => ({ match: { ...m, address: '10.1.0.0/16' }, action: a })),
      },
      {
        weight: 1,
        arbitrary: fc.constant({
          match: { service: 'pay-*' },
          action: 'include',
          rename: { version: '{version}-{service.1:upper}' },
        }),
      },
    ),
    { maxLength: 5 },
  );
const anyRules = fc.record({
  export: rulesOf(names, {
    to: fc.subarray([...sites, 'partner-*'], { minLength: 1 }),
    except: fc.subarray(sites, { minLength: 1 }),
    endpoints,
    rename: fc.constant({ service: '{app}-{service}' }),
  }),
  import: rulesOf(
    { ...names, cluster: fc.constantFrom('shanghai', 'partner-*') },
    {
      endpoints,
      reserve: fc.constant(2),
      absence: fc.constantFrom('grace 10m', 'quarantine'),
      rename: fc.constant({ app: 'bank' }),
    },
  ),
});

it('changes one service at one site and nothing else, whatever the rules are', () => {
  const request = fc.record({
    direction: fc.constantFrom('export', 'import'),
    site: fc.constantFrom(...sites),
    share: fc.boolean(),
  });
  fc.assert(
    fc.property(anyRules, request, (rules, change) => {
      const text = stringify({ rules }, { aliasDuplicateObjects: false });
      const after = outcomes(shared(text, change), change.direction);
      const choosesInstances = rules[change.direction].some(({ match }) => 'address' in match);
      for (const [index, { site, here, how }] of outcomes(text, change.direction).entries()) {
        const now = after[index]?.how;
        const isMeant = site === change.site && here.app === 'bank' && here.name === 'pay-in';
        if (!isMeant || (change.share && how !== undefined))
          expect(JSON.stringify(now)).toBe(JSON.stringify(how));
        else if (!change.share) expect(now).toBeUndefined();
        else if (!choosesInstances) expect(now).toBeDefined();
      }
    }),
    { numRuns: 150, seed: 1 },
  );
});

it('leaves one site out without naming the others, and takes the rule away again', () => {
  const text =
    'rules:\n  export:\n    # Not ready.\n    - match: { app: lab }\n      action: exclude\n';
  const stopped = shared(text, {});
  expect(stopped).toBe(
    `${text}    - match: { service: pay-in, app: bank }\n      action: include\n      except: [shanghai]\n`,
  );
  expect(shared(stopped, { share: true })).toBe(text);
});

it('keeps the address rewriting of a site when one of its services is left out and taken again', () => {
  const text = `rules:
  import:
    - match: { cluster: shanghai }
      action: include
      endpoints:
        - { from: 10.1.0.0/16, to: 10.9.0.0/16 }
`;
  const stopped = shared(text, { direction: 'import' });
  expect(load(stopped).import[0]).toEqual({
    match: { cluster: 'shanghai', service: 'pay-in', app: 'bank' },
    action: 'exclude',
  });
  expect(shared(stopped, { direction: 'import', share: true })).toBe(text);
});

it('refuses a name that would be read as a pattern', () => {
  expect(() => shared('', { name: 'pay-*' })).toThrow(
    expect.objectContaining({ code: 'request.wrong-argument' }) as Error,
  );
});
