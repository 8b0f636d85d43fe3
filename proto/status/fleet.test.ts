import { expect, it } from 'vitest';
import { Pool, State, type ManagedSite, type Text } from '../gen/syncer/control/v1/control.ts';
import { createTranslator } from '../text/translate.ts';
import { remedyOf, routeAt } from './actions.ts';
import { fleetIncidents, groupIncidents } from './incidents.ts';
import { holding, managedOf, missing, registryDown } from './fleet.fixture.ts';
import { failuresOf, fleetSites, judgeFleet } from './fleet.ts';
import { renderText } from './health.ts';
import { asAway, siteReport } from './site-report.ts';
import { statusOf } from './status.ts';
import { conditionOf, nowMs, peerOf, stateOf } from './state.fixture.ts';

const t = createTranslator('en');
const say = (text: Text): string => renderText(text, t, nowMs);
const workstation = State.fromPartial({
  identity: { cluster: 'ops' },
  registry: { kind: 'none' },
  pool: { sites: ['ops', 'laptop', 'hub'] },
});
const away = (name: string) => asAway(managedOf(name));
const seesRegistryDown = {
  peers: [peerOf('b', { originHealth: 'unknown', originReason: 'unreachable: refused' })],
  conditions: [conditionOf('peer-origin-unknown', 'b')],
};

it.each<[string, string, ManagedSite[]]>([
  ['No site is managed from here yet', 'off', []],
  ['Both sites are in sync', 'good', [managedOf('a'), managedOf('b')]],
  ['No site reports a problem', 'off', [managedOf('a', { peers: [] })]],
  ['1 of 2 sites is unknown', 'unknown', [managedOf('a'), away('b')]],
  [
    'This computer is cut off from all sites since 16:52',
    'silent',
    [away('a'), asAway(managedOf('b', holding))],
  ],
  ['b is offline since 16:47', 'silent', [managedOf('a', missing('b')), away('b')]],
  [
    'The registry of b does not answer',
    'bad',
    [managedOf('a', seesRegistryDown), managedOf('b', registryDown)],
  ],
  [
    'The connection between a and b is down since 16:47',
    'silent',
    [managedOf('a', missing('b')), managedOf('b', missing('a'))],
  ],
  [
    'hub is offline since 16:47',
    'silent',
    [managedOf('a', missing('hub')), managedOf('b', missing('hub'))],
  ],
  ['1 of 2 sites needs you', 'held', [managedOf('a', holding), managedOf('b')]],
  [
    'a is paused',
    'paused',
    [
      managedOf('a', { conditions: [conditionOf('paused-all')] }),
      managedOf('b', { outward: { hub: 'paused' } }),
    ],
  ],
  [
    'a needs you',
    'warn',
    [
      managedOf('a', {
        conditions: [conditionOf('paused-all'), conditionOf('certificate-ending')],
      }),
    ],
  ],
])('says "%s" (%s, case %#)', (headline, tone, managed) => {
  const verdict = judgeFleet(fleetSites(managed, workstation));
  expect([say(verdict.headline), verdict.tone]).toEqual([headline, tone]);
});

it('lists trouble first, and neither workstations nor names that only a report has', () => {
  const managed = [
    managedOf('lab-10', { peers: [peerOf('made-up')] }, '0.10.0'),
    managedOf('lab-2', {}, '0.10.0-rc.1'),
    away('lab-4'),
    managedOf('lab-1', holding),
    managedOf('lab-8', registryDown),
  ];
  expect(
    fleetSites(managed, workstation).map(({ name, text, isBehind }) => [name, say(text), isBehind]),
  ).toEqual([
    ['lab-8', 'The registry does not answer', true],
    ['lab-1', '33 removals from hub wait for you', true],
    ['lab-4', 'Unknown; was in sync', true],
    ['lab-2', 'In sync with 1 site', false],
    ['lab-10', 'In sync with 1 site', false],
    ['hub', 'Not managed from here', false],
  ]);
});

it('counts a manager that has a registry, and knows nothing without its daemon', () => {
  const state = { ...stateOf({ peers: [peerOf('a')] }), pool: Pool.fromPartial({ sites: ['a'] }) };
  const tones = (isOutdated: boolean) =>
    fleetSites([managedOf('a')], state, isOutdated).map(({ tone }) => tone);
  expect([tones(false), tones(true)]).toEqual([
    ['good', 'good'],
    ['unknown', 'unknown'],
  ]);
});

it('does not call a site fine that reports a problem', () => {
  const seen = stateOf({ peers: [peerOf('a'), peerOf('b'), peerOf('c')] });
  const pausing = { peers: [peerOf('hub', { paused: true })] };
  const fleet = fleetSites([managedOf('a', holding), managedOf('b', pausing), managedOf('c')]);
  expect(statusOf(seen, fleet).sites.map(({ tone }) => tone)).toEqual(['held', 'paused', 'good']);
});

it('has one incident for one cause, and none from an old report', () => {
  const sites = fleetSites([
    managedOf('a', seesRegistryDown),
    managedOf('b', registryDown),
    managedOf('c', holding),
    managedOf('d', holding),
    asAway(managedOf('e', holding)),
    managedOf('hub', { conditions: [conditionOf('held-there')] }),
  ]);
  const routes = groupIncidents(fleetIncidents(sites, failuresOf(sites))).map((group) =>
    group.map(({ at, condition }) => routeAt(at, remedyOf(condition!))),
  );
  expect(routes).toEqual([['settings?key=registry.addresses&at=b'], ['held?at=c', 'held?at=d']]);
});

it('names the version of a site that stops answering on trial', () => {
  const site = managedOf('a');
  const onTrial = { ...site, report: { ...site.report!, version: '0.7.0', onTrial: true } };
  expect(fleetSites([asAway(onTrial)]).map(({ text }) => say(text))).toEqual([
    'Unreachable since 16:52, on trial of version 0.7.0',
  ]);
});

it.each([
  [holding, 'holding', 1],
  [{}, 'in-sync', 0],
])('counts the reports of managed sites in the word and the incidents', (lab, overall, open) => {
  const state = stateOf({ peers: [peerOf('hub'), peerOf('lab')] });
  const status = statusOf(state, fleetSites([managedOf('lab', lab)], state));
  expect(status).toMatchObject({ overall, incidents: [], openElsewhere: open });
});

it.each([
  ['notify-failing', 'in-sync'],
  ['config-mistake', 'in-sync'],
  ['renewals-failing', 'degraded'],
] as const)('warns of %s, here or at a managed site, with the word %s', (code, overall) => {
  const peers = [peerOf('hub'), peerOf('lab')];
  const conditions = [conditionOf(code)];
  const warned = { overall, verdict: { tone: 'warn' } };
  expect(statusOf(stateOf({ peers, conditions }))).toMatchObject(warned);
  const state = stateOf({ peers });
  const fleet = fleetSites([managedOf('lab', { conditions })], state);
  expect(statusOf(state, fleet)).toMatchObject(warned);
});

it('does not let a warning about something else hide the trouble of a managed site', () => {
  const peers = [peerOf('hub'), peerOf('lab')];
  const state = stateOf({ peers, conditions: [conditionOf('notify-failing')] });
  expect(statusOf(state, fleetSites([managedOf('lab', holding)], state)).overall).toBe('holding');
});

it.each([
  ['peer-away', 'paused'],
  ['peer-left', 'degraded'],
] as const)('has a word for a stop with and without an announced end: %s', (code, overall) => {
  const awayUntilMs = code === 'peer-away' ? nowMs + 60_000 : undefined;
  const peers = [peerOf('hub'), peerOf('lab', { link: 'left', awayUntilMs })];
  const state = stateOf({ peers, conditions: [conditionOf(code, 'lab')] });
  expect(statusOf(state).overall).toBe(overall);
  const fleet = fleetSites([managedOf('hub'), away('lab')], state);
  expect(statusOf(state, fleet).overall).toBe(overall);
});

it('calls a site affected that names a lost one while it still tries to connect to it', () => {
  const seen = stateOf({
    peers: [peerOf('hub'), peerOf('lab-1', { link: 'connecting' })],
    members: [{ cluster: 'lab-1', status: 'left' }],
  });
  const report = siteReport(seen, statusOf(seen).own);
  expect(say(report.verdict!.headline!)).toMatch(/^lab-1 was stopped/);
  const sites = fleetSites([{ ...managedOf('lab-2'), report }, managedOf('hub', missing('lab-1'))]);
  expect(say(sites.find(({ name }) => name === 'lab-2')!.text)).toBe('Healthy, affected by lab-1');
});

it('needs a person for a broken registry wherever it is seen, but not for a lost site', () => {
  const atManager = (site: ManagedSite) =>
    statusOf(workstation, fleetSites([managedOf('hub'), site], workstation));
  const broken = [
    statusOf(stateOf(registryDown)),
    statusOf(stateOf(seesRegistryDown)),
    atManager(managedOf('b', registryDown)),
    atManager(managedOf('b', { conditions: [conditionOf('no-leader')] })),
  ];
  expect(broken.map(({ needsPerson }) => needsPerson)).toEqual([true, true, true, true]);
  const waiting = peerOf('b', { originHealth: 'unknown', originReason: 'waiting-for-owners' });
  const passing = [
    statusOf(stateOf(missing('b'))),
    statusOf(stateOf({ peers: [waiting] })),
    atManager(managedOf('a', missing('b'))),
  ];
  expect(passing.map(({ needsPerson }) => needsPerson)).toEqual([false, false, false]);
});

it('tells a workstation that reaches no site how to find a hub at a new address', () => {
  const remedyWith = (...conditions: ReturnType<typeof conditionOf>[]): string => {
    const state = State.fromPartial({ ...workstation, summary: { conditions } });
    return say(failuresOf(fleetSites([away('a'), away('b')], state))[0]!.remedy);
  };
  expect(remedyWith(conditionOf('workstation-cut-off'))).toMatch(
    /^The sites may be fine\. .* If a hub has a new address, run “syncer invite” there/,
  );
  expect(remedyWith()).not.toContain('new address');
});
