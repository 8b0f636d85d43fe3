import { expect, it } from 'vitest';
import { createTranslator } from '../text/translate.ts';
import type { Condition } from '../gen/syncer/control/v1/control.ts';
import { conditionTable, type HealthCode } from './condition-table.ts';
import { factsOf, faultHeadline } from './conditions.ts';
import { renderText, textOf } from './health.ts';
import { siteStates } from './site-state.ts';
import { conditionOf, nowMs, peerOf, stateOf } from './state.fixture.ts';
import { judgeStatus } from './verdict.ts';

const t = createTranslator('en');
const all = (Object.keys(conditionTable) as HealthCode[]).map((code) => conditionOf(code, 'a'));
const stateWith = (condition: Condition, link = 'connected') =>
  stateOf({
    peers: [peerOf('a', { link, awayUntilMs: nowMs }), peerOf('b')],
    conditions: [condition],
  });
const kindsWith = (condition: Condition, link?: string) =>
  siteStates(stateWith(condition, link)).map(({ kind }) => kind);

it.each(all.filter((one) => factsOf(one).siteState !== undefined))(
  '$code gives its state to its site',
  (one) => {
    expect([kindsWith(one), kindsWith(one, 'connecting')]).toContainEqual([
      factsOf(one).siteState,
      one.code === 'paused-all' ? 'paused' : 'in-sync',
    ]);
  },
);

it('names only headlines that the catalogue has', () => {
  const general = renderText(textOf('health.verdict.fault', { topic: 'other' }), t, nowMs);
  const named = all.filter((one) => factsOf(one).headline !== undefined);
  expect(named.filter((one) => renderText(faultHeadline(one), t, nowMs) === general)).toEqual([]);
});

it.each([
  ['error', 'a', 'error', 'bad'],
  ['warning', 'a', 'warning', 'warn'],
  ['warning', '', 'in-sync', 'warn'],
  ['info', 'a', 'in-sync', 'good'],
])('shows an unknown %s about “%s” by its severity', (severity, subject, kind, tone) => {
  const unknown = { ...conditionOf('clock-skew', subject), code: 'of-a-newer-version', severity };
  expect(kindsWith(unknown)).toEqual([kind, 'in-sync']);
  expect(judgeStatus(stateWith(unknown)).tone).toBe(tone);
});

it.each<HealthCode>([
  'peer-name-refused',
  'same-registry',
  'peers-same-registry',
  'peer-key-changed',
  'peer-name-unproven',
  'successor-not-granted',
  'successor-without-rules',
  'waits-for-single',
])('%s leaves neither its site nor the verdict green', (code) => {
  expect(kindsWith(conditionOf(code, 'a'))[0]).not.toBe('in-sync');
  expect(judgeStatus(stateWith(conditionOf(code, 'a'))).tone).not.toBe('good');
});
