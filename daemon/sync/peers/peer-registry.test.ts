import { expect, it } from 'vitest';
import { localOverrides } from '../../store/overrides.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { nullStore } from '../export/offers.ts';
import { PeerRegistry } from './peer-registry.ts';

it('brings back a closed site that has returned while all copies were withdrawn', () => {
  const peers = new PeerRegistry(nullStore, localOverrides(nullStore), new VirtualClock(), {
    serviceChanged: () => undefined,
    peerChanged: () => undefined,
    reportTo: () => undefined,
  });
  for (const site of ['back', 'silent', undefined]) peers.close(site);
  peers.get('back').setStreamState('connected', '');
  expect(peers.get('back').closed).toBe('withdrawn');
  peers.reopen(undefined);
  expect(['back', 'silent'].map((site) => peers.get(site).closed)).toEqual([undefined, 'retired']);
});

it('does not close a connected site because another replica has an old override', () => {
  const ended: string[] = [];
  const orders = {
    putState: () => undefined,
    deleteState: (key: string) => void ended.push(key),
    onChange: () => () => undefined,
  };
  const peers = new PeerRegistry(nullStore, orders, new VirtualClock(), {
    serviceChanged: () => undefined,
    peerChanged: () => undefined,
    reportTo: () => undefined,
  });
  peers.get('back').setStreamState('connected', '');
  for (const site of ['back', 'silent']) peers.applyOverride(`retired/${site}`, 'true');
  expect(peers.get('back').isClosed).toBe(false);
  expect(peers.get('silent').isClosed).toBe(true);
  expect([peers.retired, ended]).toEqual([['silent'], ['retired/back']]);
});

it('stores when a quiet stream ended, and shows when its last heartbeat arrived', () => {
  const clock = new VirtualClock();
  const saved = new Map<string, string>();
  const putState = (key: string, value: string): void => void saved.set(key, value);
  const store = { ...nullStore, putState };
  const peers = new PeerRegistry(store, localOverrides(nullStore), clock, {
    serviceChanged: () => undefined,
    peerChanged: () => undefined,
    reportTo: () => undefined,
  });
  const peer = peers.get('far');
  const receivedAtMs = clock.nowMs();
  peer.setStreamState('connected', '');
  peer.heartbeat({
    position: { epoch: 'e1', revision: 1 },
    health: { state: 'healthy', reason: '' },
    clockOffsetMs: 0,
    roundTripMs: 1,
    provenEqual: false,
    receivedAtMs,
    intervalMs: 30_000,
  });
  clock.advance(25_000);
  peer.setStreamState('connecting', 'lost');
  peers.saveLastHeard();
  expect(peer.lastHeardMs).toBe(receivedAtMs);
  expect(saved.get('peer-heard/far')).toBe(String(clock.nowMs()));
});

it('does not count a site as silent for longer than it was, after a crash just before the next save', () => {
  const clock = new VirtualClock();
  const saved = new Map<string, string>();
  const store = {
    ...nullStore,
    putState: (key: string, value: string) => void saved.set(key, value),
  };
  const observer = {
    serviceChanged: () => undefined,
    peerChanged: () => undefined,
    reportTo: () => undefined,
  };
  const first = new PeerRegistry(store, localOverrides(nullStore), clock, observer);
  for (let beat = 0; beat < 3; beat += 1) {
    first.get('b').setStreamState('connected', '');
    first.saveLastHeard();
    clock.advance(4_900);
  }
  first.get('b').setStreamState('connected', '');
  clock.advance(60_000);
  const second = new PeerRegistry(store, localOverrides(nullStore), clock, observer);
  second.load(saved);
  expect(second.get('b').silentForMs).toBeLessThanOrEqual(60_000);
});
