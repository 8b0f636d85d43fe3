import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { verbatim } from '../../model/reason.ts';
import { assess } from './assess.ts';
import { english, input, nowMs, peer } from './input.fixture.ts';

function conditionsWith(findings: Record<string, string>, sync = {}, more = {}) {
  const registry = { ...input({}).sync.registry, findings };
  return assess(input({ ...sync, registry }, more));
}

it.for([
  ['no', /^To take over without a gap, set registry.options.overlapTools/],
  ['yes', /^Once “syncer diff” shows no difference, stop consul-k8s, and remove/],
  ['never', /^To take over, stop consul-k8s, and remove/],
  ['no', /keep consul-k8s running.*exportCopiesOf/],
] as const)('names a tool that has copies here, and the next step (%s)', ([overlap, remedy]) => {
  const findings = { 'of-nacos-sync': '0', 'of-consul-k8s': '2', 'overlaps-tools': overlap };
  const found = conditionsWith(findings);
  expect(found).toMatchObject([{ code: 'other-tool', subject: 'consul-k8s' }]);
  expect(renderText(found[0]!.remedy, english, nowMs)).toMatch(remedy);
});

it('explains equal registries by their replication, instead of asking to stop a syncer', () => {
  const sharedRegistries = [{ cluster: 'second', beside: 'beijing', members: ['x'] }];
  const view = { peers: [], conflicts: [], replicas: [], sharedRegistries };
  const found = conditionsWith({ 'replicates-to': 'b:30105' }, { conflicts: 1 }, { view });
  expect(found.map(({ code }) => code)).toEqual(['self-replication']);
});

it('does not claim a replication that the registry has not confirmed', () => {
  const textOf = (peers: string) =>
    renderText(conditionsWith({ 'replicates-to': peers })[0]!.text, english, nowMs);
  expect(textOf('?')).toMatch(/^It is unknown whether/);
  expect(textOf('b:30105')).toContain('(to b:30105)');
});

it("shows all of a driver's warnings, and calls them no problem of the sync", () => {
  const warnings = ['One.', 'Two.', 'Three.'].map(verbatim);
  const found = assess(input({ registry: { ...input({}).sync.registry, warnings } }));
  expect(found).toMatchObject([{ code: 'risky-setting', severity: 'info' }]);
  expect(renderText(found[0]!.text, english, nowMs)).toBe('One. Two. Three.');
});

it('warns the origin of removals that others hold', () => {
  const peers = [peer({ heldThere: 39 }), peer({ cluster: 'guangzhou', heldThere: 37 })];
  expect(assess(input({ peers })).map(({ text }) => renderText(text, english, 0))).toEqual([
    '39 instances of this site are missing, and their removal waits at guangzhou and shanghai.',
  ]);
});

it('names failing heartbeats, unless the whole registry is away', () => {
  const leases = { ...input({}).sync.leases, failing: { count: 44, reason: verbatim('403') } };
  const condition = { state: 'unknown', reason: 'unreachable', detail: '' };
  expect(conditionsWith({}, { leases })).toMatchObject([{ code: 'renewals-failing' }]);
  expect(conditionsWith({}, { leases, condition })).toMatchObject([
    { code: 'registry-unreachable' },
  ]);
});

it.for(['quota', 'rights', 'policy'])(
  'does not promise that writes refused for %s drain',
  (code) => {
    const queue = { ...input({}).sync.queue, waiting: 3, backlogMs: 60_000 };
    const refusedWrites = [
      { cluster: 'b', count: 3, service: 'orders', code, reason: verbatim('no') },
    ];
    const remedies = conditionsWith({}, { queue, refusedWrites })
      .map(({ remedy }) => renderText(remedy, english, nowMs))
      .join();
    expect(remedies).toContain('wait until it accepts them');
    expect(remedies.includes('applications at this site')).toBe(code === 'quota');
  },
);
