import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { noRoutes } from '../../mesh/directory/routes.ts';
import { assess } from './assess.ts';
import type { CallFacts } from './call-facts.ts';
import { calledSite, importedCalls, requestFor, traffic } from './calls.fixture.ts';
import { chinese, english, input, nowMs, peer, summaryOf } from './input.fixture.ts';

const called = (more: Partial<CallFacts['called'][number]> = {}) => ({
  called: [{ ...calledSite(), path: { state: 'unknown' } as const, ...more }],
});
const working: CallFacts = {
  isAvailable: true,
  imported: importedCalls(),
  requests: [],
  traffic: [],
  ...called(),
};
const path = {
  state: 'down',
  sinceMs: nowMs - 20_000,
  failure: { code: 'no-relay', site: 'hub', detail: '' },
} as const;
const failedAt = (atMs: number) => ({
  traffic: [traffic({ failing: { count: 3, atMs, code: 'refused' } })],
});

it.each<[string, Partial<CallFacts>, string]>([
  ['unavailable', { isAvailable: false }, 'syncer secure'],
  ['unsupported', called({ unable: 'unsupported', path }), 'calls cancel shanghai'],
  ['waiting', called({ ...calledSite(false), path }), 'calls allow beijing'],
  ['down', called({ path, outOfService: 1 }), 'peers.relayCalls'],
  ['down', called({ path, services: [] }), 'peers.relayCalls'],
  ['failing', failedAt(nowMs), 'syncer why'],
  ['blocked', called({ outOfService: 1 }), 'syncer why'],
  ['no-ports', called({ withoutPort: 2 }), 'calls.ports'],
  [
    'address-gone',
    { imported: importedCalls({ failedPorts: 1, isAddressGone: true }) },
    'calls.advertise=auto',
  ],
  ['unbound', { imported: importedCalls({ failedPorts: 1 }) }, 'calls.advertise'],
  ['loopback', { imported: importedCalls({ remoteNative: '10.0.0.9' }) }, '10.0.0.9'],
  ['loopback', { imported: importedCalls({ hasDubboOnLoopback: true }) }, 'Dubbo'],
  ['unlisted', { requests: [requestFor(undefined, true)] }, '192.168.1.10:8080'],
  ['requested', { requests: [requestFor()] }, 'calls allow shanghai'],
])('reports calls-%s alone, with a remedy', (name, more, words) => {
  const given = input({}, { calls: { ...working, ...more } });
  const found = assess(given);
  expect(found.map(({ code }) => code)).toEqual([`calls-${name}`]);
  expect(summaryOf(given.sync, found).overall).toBe(name === 'requested' ? 'in-sync' : 'degraded');
  for (const t of [english, chinese]) {
    const said = found
      .flatMap(({ text, remedy }) => [text, remedy])
      .map((text) => renderText(text, t, nowMs))
      .join(' ');
    expect(said).toContain(words);
    expect(said).not.toMatch(/[%{]/);
  }
});

it('does not report a copy that waits for consent as unreachable, too', () => {
  const calls = { ...working, ...called({ ...calledSite(false), outOfService: 1 }) };
  const codes = (unreachable: number) =>
    assess(input({ peers: [peer({ unreachable })] }, { calls })).map(({ code }) => code);
  expect(codes(1)).toEqual(['calls-waiting']);
  expect(codes(2)).toEqual(['calls-waiting', 'unreachable-copies']);
});

it('forgets old failures', () => {
  expect(assess(input({}, { calls: { ...working, ...failedAt(nowMs - 61_000) } }))).toEqual([]);
});

it('offers calls to people in a closed pool', () => {
  const offers = (canCall: boolean) =>
    assess(
      input(
        { conflicts: 1, peers: [peer({ unreachable: 1, conflicts: 1 })] },
        {
          canCall,
          routes: { ...noRoutes, dialsOut: true },
          privateCopies: [{ cluster: 'shanghai', networks: ['10.0.0.0/16'], rule: '' }],
        },
      ),
    ).filter(({ remedy }) =>
      renderText(remedy, english, nowMs).includes('syncer calls request shanghai'),
    ).length;
  expect([offers(true), offers(false)]).toEqual([3, 0]);
});

it('warns of a shortage of ports', () => {
  const imported = importedCalls({ freePorts: 150, restingPorts: 800 });
  expect(assess(input({}, { calls: { ...working, imported } }))).toMatchObject([
    { code: 'calls-few-ports', severity: 'warning', clause: { key: 'health.clause.calls' } },
  ]);
});

it('offers calls for all the sites that one condition is about', () => {
  const privateCopies = ['a', 'b', 'c', 'd'].map((cluster) => ({
    cluster,
    networks: ['10.0.0.0/8'],
    rule: '',
  }));
  const [found] = assess(input({}, { canCall: true, privateCopies }));
  expect(renderText(found!.remedy, english, nowMs)).toMatch(/calls request a.*same for b, c, d\./);
});
