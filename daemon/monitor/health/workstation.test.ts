import { expect, it } from 'vitest';
import { poolMember, syncStatus } from '../../api/control/samples.fixture.ts';
import type { Member } from '../../mesh/directory/types.ts';
import { assess } from './assess.ts';
import { input, nowMs, summaryOf } from './input.fixture.ts';

const member = (site: string, status: Member['status']) =>
  poolMember(`${site}-1`, site, { status });

it.for([
  ['has just started', [], 1_000, 'starting', ['connecting']],
  ['has never heard its site', [], 60_000, 'degraded', ['cut-off']],
  ['has lost its site', [member('hub', 'failed')], 60_000, 'degraded', ['cut-off']],
  ['hears only an expelled site', [member('out', 'alive')], 60_000, 'degraded', ['cut-off']],
  ['reaches its site', [member('hub', 'alive')], 60_000, 'alone', ['connected']],
] as const)('assesses a workstation that %s', ([, members, ageMs, overall, codes]) => {
  const facts = input(
    { peers: [], registry: { ...syncStatus().registry, kind: 'none' } },
    {
      members,
      pool: { standing: 'closed', sites: ['hub'], expelled: ['out'], expelledBy: '' },
      admissions: new Map([['hub', { state: 'admitted', sinceMs: nowMs - ageMs }]]),
    },
  );
  const conditions = assess(facts);
  expect(conditions.map(({ code }) => code)).toEqual(codes.map((code) => `workstation-${code}`));
  expect(summaryOf(facts.sync, conditions).overall).toBe(overall);
});
