import { describe, expect, it } from 'vitest';
import type { State } from '../gen/syncer/control/v1/control.ts';
import { renderText } from './health.ts';
import { conditionOf, nowMs, peerOf, stateOf, type Situation } from './state.fixture.ts';
import { createTranslator, locales } from '../text/translate.ts';
import { statusOf } from './status.ts';
import { conditionTable, type HealthCode } from './condition-table.ts';

const judgeStatus = (state: State) => statusOf(state).verdict;
const t = createTranslator('en');
const [a, b, c] = [peerOf('a'), peerOf('b'), peerOf('c')];
const silent = (name: string) => peerOf(name, { link: 'silent', sinceMs: nowMs });
const left = (name: string) => peerOf(name, { link: 'left' });
const codes = Object.keys(conditionTable) as HealthCode[];

function said(situation: Situation): string {
  const { tone, headline, action } = judgeStatus(stateOf(situation));
  return [tone, renderText(headline, t, nowMs), action?.do].filter(Boolean).join(' | ');
}

describe('the verdict', () => {
  it.each<[string, Situation]>([
    ['off | No other site is in the pool', {}],
    ['good | In sync with 1 site', { peers: [a] }],
    ['good | In sync with all 3 sites', { peers: [a, b, c] }],
    ['warn | c was stopped | site', { peers: [a, b, left('c')] }],
    ['warn | 3 sites were stopped', { peers: [a, left('b'), left('c'), left('d')] }],
    [
      'good | In sync with both sites',
      { peers: [a, b, left('c')], conditions: [conditionOf('peer-expelled', 'c')] },
    ],
    ['good | In sync with both sites', { peers: [a, b] }],
    [
      'bad | orders has had no healthy instance since 16:47 | service',
      { peers: [a], conditions: [conditionOf('service-down', 'orders')] },
    ],
    [
      'bad | stock and 1 more service have no healthy instance | services',
      {
        conditions: [
          conditionOf('paused-all'),
          conditionOf('service-down', 'orders'),
          { ...conditionOf('service-down', 'stock'), sinceMs: nowMs },
        ],
      },
    ],
    [
      'warn | b was stopped at 16:47 | site',
      {
        peers: [a, { ...b, link: 'left' }, { ...c, link: 'left' }],
        conditions: [conditionOf('peer-stopped', 'b'), conditionOf('peer-stopped', 'c')],
      },
    ],
    [
      'warn | The leader keeps changing | syncers',
      { peers: [a], conditions: [conditionOf('leader-unstable')] },
    ],
    [
      'bad | A name in the pool is not accepted | diagnose',
      { peers: [a], conditions: [conditionOf('peer-name-refused', 'x')] },
    ],
    ['busy | Catching up', { peers: [a, { ...b, catchingUp: true }] }],
    [
      'held | 180 removals from b wait for you | review',
      { peers: [silent('a'), { ...b, held: 180 }], conditions: [conditionOf('peer-silent', 'a')] },
    ],
    [
      'silent | a is offline since 16:47 | diagnose',
      { peers: [silent('a'), b], conditions: [conditionOf('peer-silent', 'a')] },
    ],
    [
      'silent | beijing is cut off from all sites since 16:52 | diagnose',
      { peers: [silent('a'), silent('b')] },
    ],
    [
      'silent | a is offline since 16:52 | diagnose',
      { peers: [silent('a'), { ...b, paused: true }, c] },
    ],
    [
      'paused | The import from b is paused | resume',
      {
        peers: [a, { ...b, paused: true }],
        conditions: [conditionOf('clock-skew', 'b'), conditionOf('peer-paused', 'b')],
      },
    ],
    [
      'paused | b has paused the import from here | site',
      { peers: [a, b], outward: { b: 'paused' } },
    ],
    ['paused | Import is paused | resume', { peers: [a], conditions: [conditionOf('paused-all')] }],
    [
      'bad | No leader of this site is known | syncers',
      { peers: [a], conditions: [conditionOf('no-leader')] },
    ],
    [
      'warn | Instances may be missing from the registry | stop-waiting',
      { peers: [a], conditions: [conditionOf('registry-waiting-for-owners')] },
    ],
    [
      'warn | In sync with 1 site, with a warning | diagnose',
      { peers: [a], conditions: [conditionOf('certificate-ending')] },
    ],
  ])('is “%s”', (expected, situation) => {
    expect(said(situation)).toBe(expected);
  });

  it('says that the registry does not answer only if it does not', () => {
    const claims = codes.filter((code) =>
      said({ conditions: [conditionOf(code)] }).includes('not answer'),
    );
    expect(claims).toEqual(['registry-unreachable']);
  });

  it('is never good beside a warning or an error, and has words in both languages', () => {
    for (const code of codes.filter((one) => conditionTable[one].severity !== 'info')) {
      const { tone, headline } = judgeStatus(
        stateOf({ peers: [a], conditions: [conditionOf(code, 'a')] }),
      );
      expect(tone, code).not.toBe('good');
      for (const locale of locales) {
        expect(renderText(headline, createTranslator(locale), nowMs), code).not.toMatch(/[{%]/);
      }
    }
  });

  it('promises consumers everything only if nothing is left out', () => {
    const detailOf = (leftOut: number) =>
      judgeStatus(
        stateOf({ peers: [{ ...a, leftOut, provenEqualMs: nowMs - 12_000 }] }),
      ).detail.map((text) => renderText(text, t, nowMs));
    expect(detailOf(0)).toEqual([
      'Consumers here find everything that the other sites offer.',
      'Last compared 12 s ago.',
    ]);
    expect(detailOf(3)[0]).toBe('3 instances of other sites are left out or differ here.');
  });
});
