import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { State, type Text } from '../gen/syncer/control/v1/control.ts';
import { createTranslator } from '../text/translate.ts';
import {
  ManagedSite,
  Members,
  Peer,
  SiteReport,
  type DeepPartial,
} from '../gen/syncer/control/v1/control.ts';
import { findCauses } from './causes.ts';
import { PoolFacts } from './pool-facts.ts';
import { FailingPool, type Injected, type Shape } from './failing-pool.fixture.ts';
import { firstStep, routeAt } from './actions.ts';
import { reportedConditions } from './incidents.ts';
import { managedOf, missing } from './fleet.fixture.ts';
import { failureIsolating, failuresOf, fleetSites, judgeFleet } from './fleet.ts';
import type { FleetSite } from './fleet-site.ts';
import { renderText, textOf } from './health.ts';
import { asAway } from './site-report.ts';
import { statusOf } from './status.ts';
import { conditionOf, nowMs, peerOf, stateOf } from './state.fixture.ts';

const t = createTranslator('en');
const say = (text: Text): string => renderText(text, t, nowMs);
const rowsOf = (sites: readonly FleetSite[]) =>
  sites.map(({ name, tone, text }) => `${name} ${tone}: ${say(text)}`);

function poolWith(faults: string, shape: Partial<Shape> = {}): readonly FleetSite[] {
  const pool = new FailingPool({ hubs: 1, edges: 3, isDialable: true, ...shape });
  for (const [kind, site = ''] of faults.split(', ').map((one) => one.split(' ')))
    pool.inject({ kind, site } as Injected);
  return pool.fleet();
}

describe('a hub and three edges', () => {
  // oxfmt-ignore
  it.each([
    ['dead hub', true, 'hub is offline since 16:42, so 3 edges cannot reach each other'],
    ['dead hub', false, 'hub is unreachable from this computer since 16:42, so the state of 3 edges is unknown'],
    ['dead lab-1', true, 'lab-1 is offline since 16:42'],
    ['dead lab-1', false, 'lab-1 is offline since 16:42'],
    ['line lab-1', true, 'The connection between lab-1 and hub is down since 16:42'],
    ['line lab-1', false, 'lab-1 is offline since 16:42'],
    ['line lab-1, line lab-2, line lab-3', true, 'hub has no connection to 3 sites since 16:42'],
    ['registry hub', false, 'The registry of hub does not answer'],
    ['stopped hub', true, 'hub was stopped at 16:42, so 3 edges cannot reach each other'],
    ['stopped hub', false, 'hub was stopped at 16:42, so 3 edges cannot reach each other'],
    ['stopped lab-1', false, 'lab-1 was stopped at 16:42'],
    ['paused lab-1', false, 'lab-1 is paused'],
    ['workstation', true, 'This computer is cut off from all sites since 16:42'],
    ['workstation', false, 'hub is unreachable from this computer since 16:42, so the state of 3 edges is unknown'],
  ])('%s, with a workstation that is dialable: %s', (faults, isDialable, headline) => {
    const sites = poolWith(faults, { isDialable });
    expect(say(judgeFleet(sites).headline)).toBe(headline);
    expect(failuresOf(sites)).toHaveLength(1);
    expect(reportedConditions(sites)).toHaveLength(faults.startsWith('registry') ? 1 : 0);
  });

  it('shows only the cause in red, and the second failure beside the first', () => {
    const sites = poolWith('registry lab-2, dead hub');
    expect(rowsOf(sites)).toEqual([
      'hub silent: Offline since 16:47',
      'lab-2 bad: The registry does not answer',
      'lab-1 off: Healthy, affected by hub',
      'lab-3 off: Healthy, affected by hub',
    ]);
    expect(judgeFleet(sites).detail.map(say)).toEqual([
      'Also: The registry of lab-2 does not answer.',
    ]);
  });

  it('notices that the workstation is cut off after the hub has stopped', () => {
    const { headline, detail } = judgeFleet(poolWith('stopped hub, workstation'));
    expect([headline, ...detail].map(say)).toEqual([
      'This computer is cut off from all sites since 16:47',
      'Also: hub was stopped at 16:42, so 3 edges cannot reach each other.',
    ]);
  });

  it('remembers an edge that was offline before its hub, and knows nothing of the others', () => {
    expect(rowsOf(poolWith('dead lab-1, stopped hub', { isDialable: false }))).toEqual([
      'hub bad: Stopped at 16:47',
      'lab-1 silent: Offline since 16:42',
      'lab-2 unknown: Unknown; connects through hub',
      'lab-3 unknown: Unknown; connects through hub',
    ]);
  });

  it.each([
    ['dead lab-1', 'diagnostics?at=hub'],
    ['line lab-1', 'diagnostics?at=lab-1'],
    ['workstation', 'diagnostics'],
  ])('first diagnoses "%s" at %s', (faults, route) => {
    const sites = poolWith(faults);
    const { at, action } = firstStep({ failure: failuresOf(sites)[0]! }, sites, 'ops');
    expect(routeAt(at, action)).toBe(route);
  });
});

it('shows the own problem of a site that also misses another', () => {
  const { peers, conditions } = missing('c');
  const ending = { peers: peers!, conditions: [...conditions!, conditionOf('certificate-ending')] };
  const sites = fleetSites([
    managedOf('a', ending),
    managedOf('b', missing('c')),
    asAway(managedOf('c')),
  ]);
  expect(rowsOf(sites).slice(1)).toEqual([
    'a warn: certificate-ending',
    'b off: Healthy, affected by c',
  ]);
});

it.each([
  ['refused', 'hub refuses connections since 16:52'],
  ['no-route', 'This computer is cut off from all sites since 16:52'],
])('tells the ends of a lost connection apart by the error: %s', (kind, headline) => {
  const state = State.fromPartial({
    registry: { kind: 'none' },
    members: { dialFailures: [{ site: 'hub', kind }] },
  });
  expect(say(judgeFleet(fleetSites([asAway(managedOf('hub'))], state)).headline)).toBe(headline);
});

it('has one incident for a dead hub of 100 edges, and one for many dead edges', () => {
  const sites = poolWith('dead hub', { edges: 100 });
  expect(sites.filter(({ needsYou }) => needsYou).map(({ name }) => name)).toEqual(['hub']);
  const { headline } = judgeFleet(poolWith('dead lab-1, dead lab-7, dead lab-9', { edges: 100 }));
  expect(say(headline)).toBe('3 sites are offline');
});

it('blames no healthy site in a random pool, and finds each failure that can be seen', () => {
  const kinds = ['dead', 'stopped', 'registry', 'paused', 'line', 'workstation'] as const;
  const shapes = fc.record({
    hubs: fc.integer({ min: 1, max: 2 }),
    edges: fc.integer({ min: 2, max: 6 }),
    isDialable: fc.boolean(),
  });
  const faults = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat()), {
    minLength: 1,
    maxLength: 2,
  });
  const check = (shape: Shape, chosen: readonly (readonly [Injected['kind'], number])[]): void => {
    const pool = new FailingPool(shape);
    const injected = chosen.map(([kind, at]) => {
      const sites = pool.sites.slice(kind === 'line' ? 1 : 0);
      return { kind, site: kind === 'workstation' ? '' : sites[at % sites.length] } as Injected;
    });
    for (const one of injected) pool.inject(one);
    const has = (site: string, ...some: Injected['kind'][]): boolean =>
      injected.some((one) => one.site === site && some.includes(one.kind));
    const fleet = pool.fleet();
    const failures = failuresOf(fleet);
    const isAlone = !pool.sites.some((site) => pool.reports(site));
    const isCutFromHub = (site: string): boolean =>
      has(site, 'line') || has(pool.hubOf(site) ?? '', 'line');

    for (const { kind, site, others } of failures) {
      const isTrue = {
        'cut-off': isAlone,
        refused: false,
        handshake: false,
        requests: false,
        unreachable: isAlone && pool.hubs.includes(site),
        offline: has(site, 'dead', 'stopped') || (has(site, 'line') && !pool.reports(site)),
        stopped: has(site, 'stopped'),
        link: [site, ...others].some((one) => has(one, 'line')),
        registry: has(site, 'registry'),
        paused: has(site, 'paused'),
      }[kind];
      expect(isTrue, `${kind} at ${site}`).toBe(true);
    }
    expect(failures.length).toBeLessThanOrEqual(injected.length);
    for (const { name, needsYou } of fleet)
      expect(needsYou && !failures.some(({ site }) => site === name), name).toBe(false);

    if (isAlone) expect(failures).not.toEqual([]);
    for (const { kind, site } of isAlone ? [] : injected) {
      const found = failures.filter((one) => one.site === site).map((one) => one.kind);
      const isWatched = shape.isDialable || (!isCutFromHub(site) && pool.reports('hub'));
      if (kind === 'dead' || kind === 'stopped') {
        if (isWatched || pool.hubs.includes(site)) expect(found, site).toHaveLength(1);
      } else if (kind === 'line') {
        const isCut = pool.hubOf(site) === undefined || site === 'hub-2';
        const isNamed = failures.some(
          (one) => one.kind === 'link' && [one.site, ...one.others].includes(site),
        );
        if (isCut && pool.reports(site) && pool.reports('hub')) expect(isNamed, site).toBe(true);
      } else if (pool.reports(site)) expect(found, site).toContain(kind);
    }
  };
  fc.assert(fc.property(shapes, faults, check), { seed: 105, numRuns: 1_500 });
});

describe('a site without reports, which the edges of another one dial', () => {
  function headlines(down: Record<string, string>, between: string): readonly string[] {
    const edge = (name: string, other: string) => {
      const states = Object.entries({ ...down, [other]: between });
      const { links } = Peer.fromPartial({
        links: { links: states.map(([from, state]) => ({ from, state, sinceMs: nowMs })) },
      });
      return peerOf(name, { dialsOut: true, links });
    };
    const others = ['hub', 'wuhan'].map((name) =>
      peerOf(name, { link: down[name] ?? 'connected', sinceMs: nowMs }),
    );
    const state = stateOf({ peers: [...others, edge('lab-1', 'lab-2'), edge('lab-2', 'lab-1')] });
    return failuresOf(fleetSites([], state)).map(({ headline }) =>
      say(headline).replace(/ (at|since) [^,]*/, ''),
    );
  }

  it.each([
    [{ hub: 'left' }, 'silent', 'hub was stopped, so 2 edges cannot reach each other'],
    [{ hub: 'silent' }, 'silent', 'hub is offline, so 2 edges cannot reach each other'],
    [{ wuhan: 'left' }, 'connected', 'wuhan was stopped'],
    [{}, 'silent', 'The connection between lab-1 and lab-2 is down'],
  ])('finds one cause for %o and %s edges', (down, between, headline) => {
    expect(headlines(down, between)).toEqual([headline]);
  });

  it('does not guess which of two sites is the relay, nor blame the link between the edges', () => {
    expect(headlines({ hub: 'left', wuhan: 'left' }, 'silent')).toEqual([
      'hub was stopped',
      'wuhan was stopped',
    ]);
  });
});

it.each([
  ['stopped hub', 'lab-1', 'hub'],
  ['stopped hub', 'hub', undefined],
  ['dead lab-1', 'lab-1', undefined],
  ['workstation', 'lab-1', undefined],
])('after "%s", the relay that isolates %s is %s', (faults, site, relay) => {
  expect(failureIsolating(poolWith(faults), site)?.site).toBe(relay);
});

describe('a hub that was killed', () => {
  const causesOf = (hub: Partial<ManagedSite>, members: DeepPartial<Members>) =>
    findCauses(
      new PoolFacts({
        names: ['hub', 'lab'],
        managed: new Map(
          [hub, { name: 'lab', report: { dialsOut: true } }]
            .map((site) => ManagedSite.fromPartial({ name: 'hub', seenMs: 1_000, ...site }))
            .map((site) => [site.name, site]),
        ),
        own: undefined,
        peers: new Map(),
        members: Members.fromPartial(members),
        isDialable: false,
        nowMs,
      }),
    );

  it('refuses connections since it was lost, not since its last report', () => {
    const members = [{ cluster: 'hub', status: 'failed', sinceMs: 25_000 }];
    expect(
      causesOf({}, { members, dialFailures: [{ site: 'hub', kind: 'refused' }] }),
    ).toMatchObject([{ kind: 'refused', sinceMs: 25_000 }]);
  });

  it('makes no edge look offline while it waits for it after its start', () => {
    const report = SiteReport.fromPartial({ peers: [{ site: 'lab', state: 'connecting' }] });
    const members = [{ cluster: 'lab', status: 'failed' }];
    expect(causesOf({ connected: true, report }, { members })).toEqual([]);
  });
});

describe('a failed handshake', () => {
  const remedy = textOf('health.route-remedy.handshake');
  const refusedBy = (site: string) => ({
    ...missing(site),
    conditions: [{ ...conditionOf('peer-silent', site), remedy }],
  });
  const detail = 'the TLS handshake failed: ERROR_PARSING_EXTENSION';
  const requestFailure = { cause: 'handshake', detail, sinceMs: nowMs };
  const workstation = State.fromPartial({
    identity: { cluster: 'ops' },
    registry: { kind: 'none' },
    members: { dialFailures: [{ site: 'hub', kind: 'handshake' }] },
  });

  it.each<[string, ManagedSite[], State?]>([
    ['The TLS handshake between a and b fails', [managedOf('a', refusedBy('b')), managedOf('b')]],
    ['The TLS handshake with b fails', [managedOf('a', refusedBy('b')), asAway(managedOf('b'))]],
    ['The TLS handshake with hub fails', [asAway(managedOf('hub', { peers: [] }))], workstation],
    [
      'lab sends its reports, but requests do not reach it',
      [{ ...managedOf('lab'), requestFailure }],
      stateOf(refusedBy('lab')),
    ],
  ])('is one incident: %s', (headline, managed, state) => {
    const failures = failuresOf(fleetSites(managed, state));
    expect(failures.map((one) => say(one.headline).replace(/ since .*/, ''))).toEqual([headline]);
    expect(say(failures[0]!.remedy)).toContain(say(remedy));
  });
});

describe('a site that was last heard a moment ago', () => {
  const lost = (agoMs: number, link = 'silent') => ({
    peers: [peerOf('lab-1', { link, lastHeardMs: nowMs - agoMs })],
    conditions:
      link === 'silent' ? [{ ...conditionOf('peer-silent', 'lab-1'), sinceMs: nowMs - agoMs }] : [],
  });
  /** At beijing, with what the last heartbeat of shanghai says of lab-1. */
  function stateAfter(agoMs: number, said: string, saidAgoMs = 0): State {
    const { peers, conditions } = lost(agoMs);
    const { links } = Peer.fromPartial({ links: { links: [{ from: 'lab-1', state: said }] } });
    const witness = peerOf('shanghai', { links, lastHeardMs: nowMs - saidAgoMs });
    const members = [{ cluster: 'lab-1', status: 'alive' }];
    return stateOf({ peers: [...peers, witness], conditions, members });
  }
  const seenOf = (sites: readonly FleetSite[]) => sites.find(({ name }) => name === 'lab-1')?.seen;
  const reported = asAway({ ...managedOf('lab-1'), seenMs: nowMs - 59_000 });

  it.each([
    [6_000, 'connected', 0, 'lab-1 is silent', nowMs - 6_000],
    [6_000, 'connecting', 0, 'lab-1 is silent', nowMs - 6_000],
    [12_000, 'connected', 4_000, 'lab-1 is silent', nowMs - 12_000],
    [8_000, 'silent', 0, 'lab-1 is offline since 16:51', nowMs - 8_000],
    [12_000, 'connected', 0, 'The connection between lab-1 and beijing is down since 16:51', 'now'],
  ])('%i ms, and %s for a peer %i ms ago: %s', (agoMs, said, saidAgoMs, headline, seen) => {
    const state = stateAfter(agoMs, said, saidAgoMs);
    expect(say(statusOf(state).verdict.headline)).toBe(headline);
    expect(seenOf(fleetSites([], state))).toBe(seen);
  });

  it('names both ends of a link to this site', () => {
    const [lab] = statusOf(stateAfter(12_000, 'connected')).sites;
    expect(say(lab!.text)).toBe('No connection between lab-1 and beijing');
  });

  it.each([
    [6_000, []],
    [12_000, ['link']],
  ])('%i ms, and still in sync in the report of another site: %j', (agoMs, kinds) => {
    const hearing = managedOf('b', { peers: [peerOf('lab-1')] });
    const sites = fleetSites([managedOf('a', lost(agoMs)), hearing, reported]);
    expect(failuresOf(sites).map(({ kind }) => kind)).toEqual(kinds);
  });

  it.each(['silent', 'connecting'])(
    'is seen by a manager when a site last heard it: %s',
    (link) => {
      const others = [managedOf('a', lost(4_000, link)), managedOf('b', lost(3_000, link))];
      expect(seenOf(fleetSites([...others, reported]))).toBe(nowMs - 3_000);
    },
  );
});
