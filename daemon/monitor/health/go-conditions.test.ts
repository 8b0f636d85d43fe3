import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { maxAnswerBytes, type GoSite } from '../../model/go-site.ts';
import { goSite } from '../../mesh/go-syncer/exchange.fixture.ts';
import { assess } from './assess.ts';
import { goConditions } from './go-conditions.ts';
import { input, nowMs, summaryOf } from './input.fixture.ts';
import type { HealthInput } from './input.ts';

const fine: GoSite = {
  cluster: 'shanghai',
  version: '1.4',
  problem: undefined,
  callerHost: '192.0.2.1',
  answerBytes: 1_000,
};

function found(goSites: readonly GoSite[], others: string[] = [], more: Partial<HealthInput> = {}) {
  const ours = others.map((name) => goSite(name, '192.0.2.2', { replicates: true }));
  const peers = [goSite('shanghai', '192.0.2.1'), ...ours];
  const given = input({}, { view: { peers, conflicts: [], replicas: [], goSites }, ...more });
  const conditions = assess(given);
  return [summaryOf(given.sync, conditions).overall, ...conditions.map(({ code }) => code)];
}

it.each<[Partial<GoSite>, string[]]>([
  [{}, ['in-sync', 'go-syncer']],
  [{ answerBytes: 0.8 * maxAnswerBytes }, ['degraded', 'go-near-limit', 'go-syncer']],
  [{ answerBytes: 5e6, problem: 'too-large' }, ['degraded', 'go-too-large', 'go-syncer']],
  [{ problem: 'ambiguous' }, ['degraded', 'go-ambiguous', 'go-syncer']],
  [{ problem: 'not-pulling' }, ['degraded', 'go-not-pulling', 'go-syncer']],
  [{ version: '2.0' }, ['degraded', 'peer-foreign-version']],
])('a Go site with %j gives %j', (more, expected) => {
  expect(found([{ ...fine, ...more }])).toEqual(expected);
});

it('says why a Go syncer in a closed pool gets nothing', () => {
  const pool = { standing: 'closed', expelled: [], expelledBy: '' };
  expect(found([], [], { pool })).toEqual(
    expect.arrayContaining(['degraded', 'peer-foreign-version']),
  );
  const view = { peers: [goSite('shanghai', '192.0.2.1')], conflicts: [], replicas: [] };
  const texts = goConditions(input({}, { view, pool })).map(({ text }) =>
    renderText(text, createTranslator('en'), nowMs),
  );
  expect(texts).toEqual([expect.stringContaining('cannot take part in a closed pool')]);
});

it('warns of names that a Go syncer confuses', () => {
  expect(found([fine], ['beijing-2'])).toContain('go-similar-name');
  const tags = { 'syncer-cluster-name': 'beijing', 'syncer-rpc-port': '1' };
  const members = [poolMember('old', 'beijing', { tags })];
  expect(found([fine], [], { members })).toContain('go-same-name');
});
