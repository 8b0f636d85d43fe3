import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderSentence } from '../../../proto/status/health.ts';
import { syncStatus } from '../../api/control/samples.fixture.ts';
import { verbatim } from '../../model/reason.ts';
import type { SyncStatus } from '../../sync/types.ts';
import { assess } from './assess.ts';
import { anyStatus, chinese, english, input, nowMs, peer, summaryOf } from './input.fixture.ts';
import { probes } from './summary.ts';

function t(sync: Partial<SyncStatus>, translate = english): string {
  const facts = input(sync);
  return renderSentence(summaryOf(facts.sync, assess(facts)).sentence, translate, nowMs);
}

describe('the whole', () => {
  it('is in sync only where every peer is measured to be', () => {
    fc.assert(
      fc.property(anyStatus, (sync) => {
        const facts = input(sync);
        if (summaryOf(facts.sync, assess(facts)).overall !== 'in-sync') return;
        for (const one of sync.peers.filter(({ link }) => link !== 'left')) {
          expect(one.link).toBe('connected');
          expect(one.lastHeardMs).toBeGreaterThanOrEqual(nowMs - 5_000);
          expect(one.originHealth).toBe('healthy');
          expect(one.pending + one.held).toBe(0);
        }
      }),
    );
  });

  it('says how well, in one sentence', () => {
    expect(t({})).toBe('In sync with 1 site; median delay 84 ms, worst 310 ms.');
    expect(t({}, chinese)).toBe('已与 1 个站点同步；延迟中位数 84 毫秒，最差 310 毫秒。');
  });

  it('is in sync while changes come and go, but not with one that waits', () => {
    expect(t({ peers: [peer({ pending: 2, pendingForMs: 60 })] })).toMatch(/^In sync with 1/);
    expect(t({ peers: [peer({ pending: 2, pendingForMs: 1_500 })] })).toMatch(/^Catching up/);
  });

  it('is not in sync with a site whose export is still being read', () => {
    expect(t({ peers: [peer({ isWhole: false })] })).toBe(
      'Catching up with 1 site, the rest is on its way.',
    );
  });

  it('names the silent one with its countdown', () => {
    const silent = peer({
      cluster: 'wuhan',
      link: 'silent',
      lastHeardMs: nowMs - 41_000,
      expiresAtMs: nowMs + 559_000,
    });
    expect(t({ peers: [peer(), silent] })).toBe(
      'In sync with 1 of 2 sites; wuhan has been silent for 41 s; its 212 instances are kept for another 9 min 19 s.',
    );
  });

  it('does not call a registry that is silent in sync, nor a reason to restart', () => {
    const condition = { state: 'unknown', reason: 'unreachable', detail: 'x' } as const;
    expect(t({ condition })).toMatch(/^Unknown: /);
    expect(probes(syncStatus({ condition }))).toEqual({ live: true, ready: false });
    expect(probes(syncStatus())).toEqual({ live: true, ready: true });
  });

  it('does not call the least that a delay can be the delay', () => {
    const { p50ErrorMs: _, ...lag } = peer().lag;
    expect(t({ peers: [peer({ lag })] })).toBe(
      'In sync with 1 site; median delay at least 84 ms, worst at least 310 ms.',
    );
  });

  it('does not make a delay shorter than it is, nor hides copies that nobody can call', () => {
    const lag = { ...peer().lag, p50Ms: 1_940, worstMs: 12_900 };
    expect(t({ peers: [peer({ lag, unreachable: 2 })] })).toBe(
      'In sync with 1 site; median delay 1.9 s, worst 12 s; nobody can reach 2 copies from shanghai.',
    );
  });

  it('leaves the delay of a site without instances out', () => {
    const lag = { ...peer().lag, p50Ms: 1_940, worstMs: 12_900 };
    expect(t({ peers: [peer(), peer({ cluster: 'lab-1', copies: 0, lag })] })).toBe(
      'In sync with 2 sites; median delay 84 ms, worst 310 ms.',
    );
  });

  it('says that a delay was not measured', () => {
    const none = { windowSeconds: 300, samples: 0, lastSampleMs: undefined };
    const lag = { ...none, p50Ms: undefined, p99Ms: undefined, worstMs: undefined };
    expect(t({ peers: [peer({ lag })] })).toBe('In sync with 1 site; delay not measured yet.');
  });

  it('gives the age of an old delay', () => {
    const lag = { ...peer().lag, lastSampleMs: nowMs - 420_000 };
    expect(t({ peers: [peer({ lag })] })).toMatch(/worst 310 ms; measured 7 min.* ago\.$/);
    const last = { ...lag, samples: 0, p50Ms: undefined, lastMs: 570 };
    expect(t({ peers: [peer({ lag: last })] })).toContain('last delay 570 ms, measured 7 min');
  });
});

describe('a registry that cannot keep up', () => {
  it('is reported with the age of its oldest write', () => {
    const queue = { waiting: 40, inFlight: 8, writesPerSecond: 9, etaMs: 5_000, backlogMs: 25_000 };
    expect(t({ queue })).toMatch(
      /^Catching up: [^;]*, 48 writes are waiting, the oldest for 25 s, done in 5 s\.$/,
    );
  });

  it('promises no end while the registry refuses writes', () => {
    const queue = { waiting: 40, inFlight: 8, writesPerSecond: 9, etaMs: 5_000, backlogMs: 25_000 };
    const refusedWrites = [
      { cluster: 'b', count: 3, service: 'orders', code: 'quota', reason: verbatim('full') },
    ];
    expect(t({ queue, refusedWrites })).not.toContain('done in');
  });

  it('keeps the origin of the changes from being in sync', () => {
    const facts = input({});
    const site = facts.sync.peers[0]?.cluster ?? '';
    const report = { backlogWrites: 1_180, backlogMs: 25_000 };
    const conditions = assess({
      ...facts,
      exportStatuses: [{ cluster: site, state: 'connected', report }],
    });
    expect(renderSentence(summaryOf(facts.sync, conditions).sentence, english, nowMs)).toBe(
      'Catching up with 1 site, the rest is on its way; ' +
        `changes from here have been waiting at ${site} for 25 s.`,
    );
  });
});

it.each(['waiting-for-owners', 'suspicious-loss', 'differing-nodes'] as const)(
  'does not say of a registry that answers that it does not (%s)',
  (reason) => {
    const spoken = t({ condition: { state: 'unknown', reason, detail: '' } });
    expect(spoken).toMatch(/^Unknown: the registry answers, but/);
    expect(spoken).not.toMatch(/not answer/);
  },
);

it('is not in sync while a service cannot be read', () => {
  const registry = { ...syncStatus().registry, findings: { 'unreadable-services': 'odd 1' } };
  expect(t({ registry })).toContain('some services of the registry cannot be read');
});
