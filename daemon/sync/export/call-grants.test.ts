import { describe, expect, it, vi } from 'vitest';
import { connect } from '../../mesh/replication/connect.fixture.ts';
import { instanceDigest } from '../../model/call-consent.ts';
import type { GrantTable } from '../../model/calls.ts';
import { serviceDigest, type ImportReport } from '../../model/import-report.ts';
import type { RemovalProof } from '../../model/records.ts';
import { defaultRules, type Rule, type Rules } from '../../model/rules.ts';
import type { Instance } from '../../model/service.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { LocalView } from '../local/local-view.ts';
import { canaryService } from '../measure/canary.ts';
import { PeerState } from '../peers/peer-state.ts';
import { compileRules } from '../rules/rules.ts';
import { CallGrants, type DialFacts } from './call-grants.ts';
import { Exporter } from './exporter.ts';
import { endedGap } from './start-gap.fixture.ts';
import { FollowerLog } from './follower-log.ts';
import { MirroredExports } from './mirrored-exports.ts';
import { nullStore, OfferingLog } from './offers.ts';

const allowing: Rule = { match: { service: 'orders' }, action: 'include', calls: ['b'] };
const compiled = (rules: readonly Rule[], more?: Partial<Rules>) =>
  compileRules({ ...defaultRules, export: rules, serve: ['10.0.0.0/24:80'], ...more });
const facts: DialFacts = {
  policy: { ownPorts: [{ from: 30_191, to: 30_191 }] },
  resolved: new Map([
    ['box', ['10.0.1.9']],
    ['gone', []],
  ]),
  isStopped: false,
};

async function exportingSite(rules: readonly Rule[], leads = true) {
  const log = new OfferingLog('a', nullStore);
  await log.load(new Map());
  const view = new LocalView();
  const peers = { all: new Map<string, Pick<PeerState, 'closed'>>() };
  const state = {
    cluster: 'a',
    view,
    peers,
    rules: compiled(rules),
    leads,
    viewed: true,
    isAnswering: true,
  };
  const exporter = new Exporter(log, view, state.rules, endedGap());
  const serve = vi.fn<(table: GrantTable) => void>();
  const read = vi.fn<() => DialFacts | undefined>(() => facts);
  const dialScope = { read, onChange: () => vi.fn() };
  const clock = new VirtualClock(1);
  const grants = new CallGrants({
    clock,
    state,
    log,
    gateway: { serve },
    dialScope,
    changed: vi.fn(),
  });
  if (!leads) exporter.follow();
  exporter.condition({ state: 'answering' }, 1);
  for (const site of ['b', 'c']) log.offerFor(site);
  /** An instance has its address as its id. */
  const register = (
    serviceId: string,
    added: string[],
    removed: string[] = [],
    proof: RemovalProof = 'tombstone',
  ): void => {
    const instances = added.map((instanceId): Instance => ({
      serviceId,
      instanceId,
      endpoints: [`rest://${instanceId}`],
      hostName: 'host',
      status: 'UP',
      properties: {},
      version: '',
      healthCheck: undefined,
      dataCenterInfo: undefined,
    }));
    const service = { ...canaryService, serviceId, name: serviceId };
    const removedInstances = removed.map((instanceId) => ({
      ...service,
      instanceId,
      proof,
    }));
    const change = {
      services: [service],
      instances,
      removedInstances,
      removedServices: [],
      seenAtMs: 1,
    };
    view.apply(change);
    grants.viewChanged(change);
    exporter.changed(change);
    grants.update();
  };
  const setRules = (...given: Parameters<typeof compiled>): void => {
    state.rules = compiled(...given);
    exporter.setRules(state.rules, 2);
    grants.update();
  };
  const table = () => serve.mock.lastCall?.[0];
  const granted = () => table()?.grants.map(({ sites, host }) => `${sites.join()} ${host}`);
  return { clock, log, peers, grants, serve, read, register, setRules, table, granted };
}

function importingSite(clock: VirtualClock) {
  const site = { rules: compiled([], { import: [{ match: {}, action: 'include', via: 'pool' }] }) };
  const lag = { windowSeconds: 0, samples: 0 } as ImportReport['lag'];
  const serviceChanged = vi.fn();
  const peer = new PeerState('a', undefined, clock, {
    serviceChanged,
    peerChanged: vi.fn(),
    reportTo: ({ calls }) => ({ copies: 0, paused: false, lag, ...calls.request(site.rules) }),
  });
  return Object.assign(site, { peer, serviceChanged });
}

describe('grants', () => {
  it('cost a site without calls nothing', async () => {
    const { register, serve, read, log, granted } = await exportingSite([]);
    register('orders', ['10.0.0.1:80']);
    expect([granted(), serve.mock.calls.length, read.mock.calls]).toEqual([[], 1, []]);
    expect(log.offerFor('b').health).not.toHaveProperty('calls');
  });

  it('wait for the confirmation of a restore', async () => {
    const { register, granted, peers, grants } = await exportingSite([allowing]);
    Object.assign(peers, { pauses: { unconfirmed: 'restored' } });
    register('orders', ['10.0.0.1:80']);
    grants.requested('b', { services: [serviceDigest('orders')], kept: [] });
    expect([granted(), grants.answerTo('b')?.services]).toEqual([[], []]);
    expect(grants.answerTo('b')?.isUnconfirmed).toBe(true);
    Object.assign(peers, { pauses: {} });
    grants.update();
    expect(grants.answerTo('b')?.isUnconfirmed).toBe(false);
    expect(granted()).toEqual(['b 10.0.0.1']);
  });

  it('have what goes to the site, at its registered address, before a stream hears of it', async () => {
    const { register, granted, log, serve } = await exportingSite([
      { match: { address: '10.0.0.2' }, action: 'exclude' },
      { ...allowing, calls: true, to: ['b'], endpoints: [{ from: '10.0.', to: '10.9.' }] },
    ]);
    const seen: unknown[] = [];
    log.offerFor('b').onChange(() => seen.push(granted()));
    register('orders', ['10.0.0.1:80', '10.0.0.2:80']);
    register('ledger', ['10.0.0.3:80']);
    expect(seen[0]).toEqual(['b 10.0.0.1']);
    expect(serve).toHaveBeenCalledOnce();
    expect(log.offerFor('c').health).not.toHaveProperty('calls');
  });

  it('keep their hash through a deregistration, and change it with calls.serve', async () => {
    const { register, granted, table, setRules } = await exportingSite([allowing]);
    register('orders', ['10.0.0.1:80']);
    const hash = table()?.rulesHash;
    register('orders', [], ['10.0.0.1:80']);
    expect([granted(), table()?.rulesHash]).toEqual([[], hash]);
    setRules([allowing], { serve: [] });
    expect(table()?.rulesHash).not.toBe(hash);
  });

  it('return with a record that the registry confirms late', async () => {
    const { register, granted, log, grants, clock } = await exportingSite([allowing]);
    register('orders', ['10.0.0.1:80']);
    log.markUnconfirmed(['i/orders/10.0.0.1:80']);
    grants.requested('b', { services: [1], kept: [] });
    expect(granted()).toEqual(['b 10.0.0.1']);
    clock.advance(60_000);
    grants.review();
    expect(granted()).toEqual([]);
    register('orders', ['10.0.0.1:80']);
    expect(granted()).toEqual(['b 10.0.0.1']);
  });

  it('wait for the dial policy, and end while the syncer is a duplicate or the caller is retired', async () => {
    const { register, granted, read, grants, peers } = await exportingSite([allowing]);
    const grantedWith = (found: DialFacts) => {
      read.mockReturnValue(found);
      grants.review();
      return granted();
    };
    read.mockReturnValue(undefined);
    register('orders', ['10.0.0.1:80']);
    expect([granted(), grants.answerTo('b')?.isRepeated]).toEqual([undefined, true]);
    expect(grantedWith({ ...facts, isStopped: true })).toEqual([]);
    expect(grantedWith(facts)).toEqual(['b 10.0.0.1']);
    // A withdrawal only ends the import.
    peers.all.set('b', { closed: 'withdrawn' });
    expect(grantedWith(facts)).toEqual(['b 10.0.0.1']);
    peers.all.set('b', { closed: 'retired' });
    expect(grantedWith(facts)).toEqual([]);
  });

  it.each([['old'], ['c*']])('do not pass to a successor by %s', async (pattern) => {
    const { register, granted, setRules } = await exportingSite([]);
    register('orders', ['10.0.0.1:80']);
    const successions = new Map([['c', { predecessors: ['old'], isProven: true }]]);
    setRules([{ ...allowing, calls: [pattern] }], { moves: { successions } });
    expect(granted()).toEqual([]);
  });

  it('follow the leader at a follower, and its own registry once it has lost the leader', async () => {
    const clock = new VirtualClock();
    const leader = await exportingSite([allowing]);
    const follower = await exportingSite([allowing], false);
    const sink = new FollowerLog(follower.log, () => true, clock);
    leader.register('orders', ['10.0.0.1:80']);
    connect(clock, leader.log, sink, { site: 'a' });
    leader.register('orders', ['10.0.0.2:80']);
    clock.advance(10);
    expect(follower.table()).toEqual(leader.table());
    follower.register('orders', ['10.0.0.2:80']);
    sink.setStreamState('silent', '');
    expect(follower.granted()).toEqual(['b 10.0.0.2']);
  });
});

describe('consent', () => {
  it('lists a request with what calls.serve lacks, but no service that the site does not get', async () => {
    const { register, grants } = await exportingSite([
      { match: { service: 'ledger' }, action: 'include', to: ['c'] },
    ]);
    register('orders', ['10.0.0.1:80', '10.0.0.1:81', '127.0.0.1:30191', 'box:80', 'gone:80']);
    register('ledger', ['10.0.2.1:80']);
    grants.requested('b', { services: ['orders', 'ledger'].map(serviceDigest), kept: [] });
    expect(grants.requests()).toMatchObject([
      {
        site: 'b',
        services: [{ service: { name: 'orders' }, isRequested: true, isAllowed: false }],
        forbidden: ['127.0.0.1:30191'],
      },
    ]);
    const { addresses } = grants.requests()[0]!.services[0]!;
    const unlisted = addresses.filter(({ refusal }) => refusal === 'not-listed');
    expect(unlisted.map(({ address }) => address)).toEqual(['10.0.0.1:81', 'box:80']);
  });

  it.each(['transport', 'heartbeats'] as const)(
    'is requested, given and revoked (%s)',
    async (liveness) => {
      const clock = new VirtualClock();
      const [a, b] = [await exportingSite([]), importingSite(clock)];
      const ids = ['10.0.0.1:80', '10.0.0.1:22', '127.0.0.1:30191'];
      const consent = () => ids.map((id) => b.peer.callConsent('orders', id));
      a.register('orders', ids);
      expect(consent()[0]).toBe('unknown');
      const frames = connect(clock, a.log, b.peer, { site: 'b', liveness });
      expect([consent()[0], a.grants.requests().length]).toEqual(['not-allowed', 1]);

      a.setRules([{ ...allowing, match: {} }]);
      clock.advance(1);
      frames.length = 0;
      a.register('orders', ['10.0.0.7:80']);
      clock.advance(10_000);
      expect(consent()).toEqual(['allowed', 'not-listed', 'forbidden']);
      const beats = frames.filter((frame) => frame.type === 'heartbeat');
      expect(new Set(beats.map(({ health }) => health.calls?.isRepeated))).toEqual(new Set([true]));

      b.serviceChanged.mockImplementation(() => b.peer.callConsent('ledger', '10.0.0.8:80'));
      a.register('ledger', ['10.0.0.8:80']);
      clock.advance(1);
      expect(b.serviceChanged).toHaveLastReturnedWith('allowed');

      a.setRules([]);
      b.rules = compiled([]);
      clock.advance(5_000);
      expect([consent()[0], a.grants.requests(), a.granted()]).toEqual(['not-allowed', [], []]);
    },
  );

  it.each([
    ['mirror', 'mirrored'],
    ['heartbeats', 'unsupported'],
  ] as const)('is not passed on by an exporter without calls (%s)', async (liveness, consent) => {
    const clock = new VirtualClock();
    const [a, b, c] = [await exportingSite([allowing]), importingSite(clock), importingSite(clock)];
    const mirror = new MirroredExports(clock);
    a.register('orders', ['10.0.0.1:80']);
    connect(clock, a.log, mirror.keep(b.peer));
    connect(clock, mirror.of('a')!, c.peer, { site: 'c', liveness });
    expect([b, c].map(({ peer }) => peer.callConsent('orders', '10.0.0.1:80'))).toEqual([
      'allowed',
      consent,
    ]);
    expect(c.peer.health).not.toHaveProperty('calls');
  });
});

describe('an instance that nobody saw leave', () => {
  const [lost, left] = ['10.0.0.1:80', '10.0.0.2:80'];
  const kept = [lost, left].map((id) => instanceDigest('orders', id));
  async function afterLoss() {
    const site = await exportingSite([allowing]);
    site.register('orders', [lost, left]);
    site.register('orders', [], [lost], 'absence');
    site.register('orders', [], [left]);
    expect(site.granted()).toEqual(['b 10.0.0.1']);
    site.grants.requested('b', { services: [], kept });
    return site;
  }

  it('is served for as long as a site keeps its copy', async () => {
    const { clock, grants, granted } = await afterLoss();
    for (let hour = 0; hour < 50; hour++) {
      clock.advance(3_600_000);
      grants.review();
    }
    expect(granted()).toEqual(['b 10.0.0.1']);
    expect(grants.answerTo('b')?.kept).toEqual({ served: [kept[0]], refused: [kept[1]] });
    grants.requested('b', undefined);
    expect(granted()).toEqual([]);
  });

  it.each<[string, (site: Awaited<ReturnType<typeof afterLoss>>) => void]>([
    ['another service has its address', (site) => site.register('ledger', [lost])],
    ['calls are revoked', (site) => site.setRules([])],
    [
      'a rule excludes it',
      (site) => site.setRules([{ match: { address: '10.0.0.1/32' }, action: 'exclude' }, allowing]),
    ],
  ])('is not served once %s', async (_, change) => {
    const site = await afterLoss();
    change(site);
    expect([site.granted(), site.grants.answerTo('b')?.kept?.refused]).toEqual([[], kept]);
  });
});
