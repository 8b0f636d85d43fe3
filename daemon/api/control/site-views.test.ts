// Sites that dial out or are not heard, from the members and links to the words that people read.

import { describe, expect, it } from 'vitest';
import { obstaclesTo } from '../../../proto/actions/obstacles.ts';
import { resume } from '../../../proto/actions/pause.ts';
import { conditionIncident } from '../../../proto/status/incidents.ts';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import { managedOf } from '../../../proto/status/fleet.fixture.ts';
import { peerOf } from '../../../proto/status/state.fixture.ts';
import { ownRouteText, siteStates } from '../../../proto/status/site-state.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { judgeStatus } from '../../../proto/status/verdict.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { directoryWith, type Sources } from '../../mesh/directory/directory.fixture.ts';
import { withDialsOut } from '../../mesh/directory/tags.ts';
import type { RoutingStatus, Member } from '../../mesh/directory/types.ts';
import type { Incident } from '../../model/incident.ts';
import { because } from '../../model/reason.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { finish } from '../../support/steps.ts';
import { compareSites } from './difference-list.ts';
import type { ControlBackend } from './ports.ts';
import { runQuery } from './query.ts';
import { instanceRow, peerStatus, poolMember, syncStatus } from './samples.fixture.ts';
import { createSiteViews } from './site-views.ts';
import { explainedConditions, statusAt, viewState } from './state-view.ts';
import { why } from './why.ts';
import { withHeardPeers } from './heard-peers.ts';

interface Situation {
  readonly expected?: readonly string[];
  readonly peers?: readonly Partial<PeerStatus>[];
  readonly withdrawn?: boolean;
  readonly retired?: readonly string[];
  readonly awayUntilMs?: ReadonlyMap<string, number>;
  readonly members?: readonly Member[];
  readonly incidents?: readonly Partial<Incident>[];
  readonly links?: Partial<RoutingStatus>;
  readonly imports?: Sources['imports'];
  readonly endpoint?: string;
  readonly mayProbe?: boolean;
}

function start(situation: Situation) {
  const {
    expected = [],
    peers = [{}],
    retired = [],
    endpoint = 'rest://192.168.1.20:80',
  } = situation;
  const clock = new VirtualClock();
  const row = instanceRow(1, { originCluster: 'lab' });
  const fixture = fixtureBackend('/tmp', {
    engine: {
      status: () =>
        syncStatus({
          retired,
          withdrawn: situation.withdrawn === true,
          awayUntilMs: situation.awayUntilMs ?? new Map(),
          peers: peers.map((one) => peerStatus({ lastHeardMs: clock.nowMs(), ...one })),
        }),
      incidents: (situation.incidents ?? []) as Incident[],
      originalEndpoints: () => [endpoint],
      instances: () => [{ ...row, instance: { ...row.instance, endpoints: [endpoint] } }],
      differences: () => [],
    },
  });
  const links = { dialsOut: false, links: [], sites: new Map(), failures: [], ...situation.links };
  const { directory, admit } = directoryWith({
    clock,
    admitted: expected,
    members: () => situation.members ?? [],
    links,
    imports: situation.imports,
  });
  const sites = createSiteViews({
    engine: fixture.engine,
    clock,
    directory,
    mayProbe: () => situation.mayProbe === true,
  });
  const view = () => ({
    ...fixture.poolAdmin.view(),
    standing: 'closed',
    sites: ['beijing', ...expected, ...peers.flatMap(({ cluster }) => cluster ?? [])],
  });
  const backend = {
    ...fixture,
    audit: { ...fixture.audit, read: async () => [] },
    clock,
    sites,
    poolAdmin: { ...fixture.poolAdmin, view },
  };
  const english = createTranslator('en');
  return {
    backend,
    directory,
    clock,
    admit,
    say: (text: Text | undefined) => text && renderText(text, english, clock.nowMs()),
    sentence: () => renderSentence(viewState(backend).summary!.sentence, english, clock.nowMs()),
    conditions: (code: string) =>
      viewState(backend).summary!.conditions.filter((one) => one.code === code),
  };
}

it.each(['left', 'silent'] as const)(
  'shows a paused site as retired once its successor says so: %s',
  (link) => {
    const move = { from: 'old', to: 'new' };
    const { backend, say, conditions } = start({
      peers: [
        { cluster: 'old', link, move, paused: true, copies: 2 },
        { cluster: 'new', move: { ...move, retired: 'old' } },
      ],
    });
    const [left] = conditions('peer-left');
    const { text, remedy } = left!;
    expect(say(conditionIncident(left!, 'old').word)).toBe('Retired');
    expect(say(text)).toMatch(/^old was retired by a move/);
    expect(say(remedy)).toContain('“syncer resume old” removes them');
    for (const name of ['old', '']) {
      const obstacles = obstaclesTo(resume(name).reach!([name]), viewState(backend));
      expect(obstacles.flatMap(({ sites }) => sites)).not.toContain('old');
    }
  },
);

describe('a site in the member list that is not heard', () => {
  const expected = ['shanghai', 'lab'];

  it('counts at once, and is a warning after half a minute', async () => {
    const { backend, clock, say, sentence, conditions } = start({ expected });
    expect(viewState(backend).summary?.overall).toBe('catching-up');
    expect(conditions('peer-unheard')).toEqual([]);
    expect((await why(backend, 'nowhere-at-all')).code).toBe('not-read');

    clock.advance(30_000);
    expect(sentence()).toMatch(/1 of 2 sites; there is no contact with lab/);
    expect(say(judgeStatus(viewState(backend)).headline)).toBe('No contact with lab');
    expect(say(conditions('peer-unheard')[0]?.remedy)).toContain('“syncer expel lab”');
    expect((await why(backend, 'nowhere-at-all')).code).toBe('not-heard');
    const request = { service: 'payments', instance: '', timeoutMs: 0, limit: 0 };
    expect((await runQuery(backend, request)).silent).toContain('lab');
    expect(backend.engine.status().peers).toHaveLength(1);
  });

  it('is named before a similar name of a service', async () => {
    const { backend, clock } = start({ expected });
    clock.advance(30_000);
    expect((await why(backend, 'payments2')).code).toBe('not-heard');
    const allRead = start({ peers: [{ isWhole: true }] });
    expect((await why(allRead.backend, 'payments2')).code).toBe('near-name');
  });

  it('has that time from its admission', () => {
    const { clock, admit, conditions } = start({ expected });
    clock.advance(3_600_000);
    admit('lab');
    clock.advance(29_000);
    expect(conditions('peer-unheard')).toEqual([]);
    clock.advance(1_000);
    expect(conditions('peer-unheard')).toHaveLength(1);
  });

  it.each<[string, Situation, string]>([
    ['was closed here', { retired: ['lab'] }, 'in-sync'],
    ['was stopped', { members: [poolMember('lab-1', 'lab', { status: 'left' })] }, 'degraded'],
  ])('is no alarm if it %s', (_, situation, overall) => {
    const { backend, clock } = start({ expected, ...situation });
    clock.advance(60_000);
    expect(viewState(backend).summary?.overall).toBe(overall);
    expect(explainedConditions(backend).filter(({ severity }) => severity !== 'info')).toEqual([]);
  });
});

describe('a stopped site without copies, after our restart', () => {
  const expected = ['shanghai', 'lab'];
  const sinceMs = new VirtualClock().nowMs() - 3_600_000;
  const untilMs = sinceMs + 7_200_000;
  const reason = because('said-goodbye');
  const incidents = [
    { kind: 'away', cluster: 'lab', fromMs: sinceMs, times: 1, reason, counters: {} } as const,
  ];
  const report = { cluster: 'lab', state: 'left', sinceMs } as const;
  const absence = { sinceMs, untilMs };

  it.each<[string, Situation, readonly string[]]>([
    ['said goodbye to us', { incidents }, ['peer-stopped']],
    ['said goodbye to another site', { peers: [{ links: [report] }] }, ['peer-stopped']],
    ['told us its return', { incidents, awayUntilMs: new Map([['lab', untilMs]]) }, ['peer-away']],
    [
      'told another site its return',
      { peers: [{ links: [{ ...report, absence }] }] },
      ['peer-away'],
    ],
    ['was retired', { incidents, retired: ['lab'] }, []],
  ])('keeps its condition if it %s', (_, situation, codes) => {
    const { backend } = start({ expected, ...situation });
    const { conditions } = viewState(backend).summary!;
    expect(conditions.filter(({ subject }) => subject === 'lab')).toMatchObject(
      codes.map((code) => ({ code, sinceMs })),
    );
  });
});

describe('a site that dials out', () => {
  const edge = (site: string, more: Partial<Member> = {}): Member => {
    const member = poolMember(`${site}-1`, site, more);
    return { ...member, tags: withDialsOut(member.tags) };
  };
  const relayed: Situation = {
    peers: [{}, { cluster: 'lab' }],
    links: { sites: new Map([['lab', { dialsOut: true, relays: ['shanghai', 'xian'] }]]) },
    imports: [{ cluster: 'lab', relay: 'shanghai', via: 'pull', isTunnelled: true }],
  };

  it('is shown with all its relays, and this site with its proxy', async () => {
    const uplink = { site: 'shanghai', node: 's', address: 'hub:443', proxy: 'squid:3128' };
    const links = [{ ...uplink, direction: 'out', relays: true, sinceMs: 0 } as const];
    const { backend, say } = start({
      ...relayed,
      links: { ...relayed.links, dialsOut: true, links },
    });
    const state = viewState(backend);
    expect(siteStates(state).map(({ route }) => say(route))).toEqual([
      'dials out, through shanghai → xian',
      undefined,
    ]);
    expect(say(ownRouteText(state.identity))).toBe(
      'dials out to shanghai at hub:443, through the proxy squid:3128',
    );
    const { sites } = await why(backend, 'svc-001');
    expect(say(sites.find(({ cluster }) => cluster === 'lab')?.route)).toMatch(
      /^dials out, through shanghai/,
    );
  });

  it('is still known as one while it is silent', () => {
    const peers = [{ cluster: 'lab', link: 'silent' } as const];
    const { backend, say, conditions } = start({
      peers,
      members: [edge('lab', { status: 'failed' })],
    });
    expect(viewState(backend).peers?.peers[0]?.dialsOut).toBe(true);
    expect(say(conditions('peer-silent')[0]?.remedy)).toMatch(/^lab dials out/);
  });

  it('has copies with private addresses: that is said once, with the rule', async () => {
    const { backend, say, conditions } = start(relayed);
    expect(conditions('private-copies').map(({ remedy }) => say(remedy))).toEqual([
      expect.stringContaining(
        '{ match: { cluster: lab }, action: include, endpoints: [ { from: 192.168.0.0/16, to: GATEWAY } ] }',
      ),
    ]);
    expect(
      finish(compareSites(backend, { cluster: '', except: [], limit: 1 })).proposals,
    ).toMatchObject([{ cluster: 'lab', inferred: true }]);
    expect(await why(backend, 'svc-001')).toMatchObject({
      code: 'private-network',
      reachable: false,
    });
  });

  it.each<[string, Situation]>([
    ['are public', { endpoint: 'rest://203.0.113.7:80' }],
    ['are probed', { mayProbe: true }],
    ['are in a network that we reach', { imports: [{ cluster: 'lab', via: 'pull' }] }],
  ])('has copies whose addresses %s: nothing is said', async (_, situation) => {
    const { backend, conditions } = start({ ...relayed, ...situation });
    expect(conditions('private-copies')).toEqual([]);
    expect((await why(backend, 'svc-001')).code).toBe('here');
  });

  it('shares that condition with others if there are many', () => {
    const names = ['a', 'b', 'c', 'd'];
    const { say, conditions } = start({
      peers: names.map((site) => ({ cluster: site })),
      members: names.map((name) => edge(name)),
    });
    expect(conditions('private-copies').map(({ text }) => say(text))).toEqual([
      expect.stringMatching(/^Copies from a and 3 other sites/),
    ]);
  });
});

it('shows a pause during a withdrawal only where it is not about instances', () => {
  const { sites } = start({ withdrawn: true, peers: [{ suspendedPause: { sinceMs: 7 } }] }).backend;
  expect(sites.status().peers).toMatchObject([{ paused: true, pausedSinceMs: 7 }]);
  expect(withHeardPeers(sites.status()).peers).toMatchObject([{ paused: false }]);
});

it('tells of a managed site that requests do not reach in the verdict, the JSON and the alerts', () => {
  const { backend: plain, clock, say } = start({ expected: ['shanghai'] });
  const requestFailure = { cause: 'refused', detail: 'no route', sinceMs: clock.nowMs() };
  const list = () => [{ ...managedOf('shanghai', { peers: [peerOf('beijing')] }), requestFailure }];
  const backend = { ...plain, fleet: { sites: { list } } as unknown as ControlBackend['fleet'] };
  expect(viewState(plain).summary?.overall).toBe('in-sync');

  const state = viewState(backend);
  const { verdict, incidents, sites } = statusAt(backend, state);
  const cause = 'shanghai sends its reports, but requests do not reach it';
  expect([verdict.tone, sites[0]?.tone, state.summary?.overall]).toEqual([
    'bad',
    'bad',
    'degraded',
  ]);
  expect(say(verdict.headline)).toContain(cause);
  expect(say(state.summary?.sentence[0])).not.toContain('In sync');
  expect(incidents).toMatchObject([{ failure: { kind: 'requests', site: 'shanghai' } }]);
  const alerts = explainedConditions(backend).filter(({ severity }) => severity !== 'info');
  expect(alerts).toMatchObject([{ code: 'pool-failure', subject: 'shanghai' }]);
  expect(say(alerts[0]?.text)).toContain(cause);
});
