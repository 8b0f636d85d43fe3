import { describe, expect, it } from 'vitest';
import { MoveCounts, MoveSide } from '../../proto/gen/syncer/control/v1/move.ts';
import { cancelPlan, finishPlan, type FinishFacts, type Plan } from './plan.ts';

const outline = ({ steps, refusal }: Plan) => [
  steps.map(({ code }) => code).join(' '),
  refusal?.code,
];

describe('the plan of finishing', () => {
  const report = (
    verdict: string,
    old = 'current',
    sites: string[] = [],
  ): FinishFacts['report'] => ({
    verdict,
    obstacles: sites.map((site) => ({ code: 'registry-away', site, count: 0, names: [] })),
    counts: MoveCounts.fromPartial({}),
    from: MoveSide.fromPartial({ state: old }),
    to: MoveSide.fromPartial({ state: sites.includes('new') ? 'registry-away' : 'current' }),
  });
  const ready: FinishFacts = {
    from: 'old',
    to: 'new',
    own: 'old',
    report: report('yes'),
    backup: '/backup',
    isOtherConnected: true,
    copiesHere: 3,
    copiesAtNew: 0,
    thirdSites: [],
    unreached: [],
    isOldOff: false,
  };
  const off = {
    report: report('unknown', 'registry-away', ['old']),
    copiesHere: undefined,
    isOldOff: true,
  };

  it.each<[string, Partial<FinishFacts>, string, string?]>([
    ['everything has moved', {}, 'withdraw retire switch'],
    ['the verdict is no', { report: report('no') }, 'withdraw retire switch', 'move.not-ready'],
    ['it is unknown', { report: report('unknown') }, 'withdraw retire switch', 'move.not-known'],
    ['the old registry is off', off, 'away retire switch'],
    [
      'it answers, but may have lost its data',
      { report: off.report },
      'withdraw retire switch',
      'move.not-known',
    ],
    [
      'only its syncer is silent',
      {
        own: 'new',
        backup: undefined,
        isOtherConnected: false,
        report: report('unknown', 'silent', ['old']),
      },
      'retire',
      'move.not-known',
    ],
    [
      'it is off, but its copies are in use',
      { ...off, copiesAtNew: 2 },
      'lose away retire switch',
      'move.not-ready',
    ],
    [
      'both are off',
      { ...off, report: report('unknown', 'registry-away', ['old', 'new']) },
      'away retire switch',
      'move.not-known',
    ],
    [
      'a third site is cut off',
      { thirdSites: ['far'], unreached: ['far'] },
      'withdraw retire third-sites switch',
      'move.unreached',
    ],
    ['the sites existed before', { backup: undefined }, 'withdraw retire stop'],
    [
      'the old syncer is gone',
      { own: 'new', backup: undefined, isOtherConnected: false },
      'retire',
    ],
  ])('if %s', (_, facts, steps, refusal) => {
    expect(outline(finishPlan({ ...ready, ...facts }))).toEqual([steps, refusal]);
  });

  it.each(['new', 'far'])('is left to the old site at %s', (own) => {
    expect(() => finishPlan({ ...ready, own })).toThrow('Only the syncer of old');
  });
});

it('refuses to go back while instances register only at a new site that would be removed', () => {
  const facts = { from: 'old', to: 'new', copiesAtNew: 2, onlyNew: 1, hasThirdSites: false };
  expect(outline(cancelPlan({ ...facts, directory: '/new-site' }))).toEqual([
    'lose withdraw remove-second retire',
    'move.only-new',
  ]);
  expect(outline(cancelPlan({ ...facts, directory: undefined }))).toEqual(['forget', undefined]);
});
