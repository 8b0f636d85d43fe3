import { describe, expect, it } from 'vitest';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { settingsSchema } from '../../proto/ipc/settings.ts';
import { textOf } from '../../proto/health.ts';
import { createTranslator } from '../../proto/translate.ts';
import { routeOf, titleOf } from './notice-text.ts';
import { causesOf, createNoticePolicy, type Cause } from './notice-policy.ts';

const wanted = settingsSchema.parse({}).notifications;
const peer: Cause = { key: 'peer-silent/shanghai', category: 'peers' };
const daemon: Cause = { key: 'process', category: 'daemon' };

describe('notifications', () => {
  it('report lasting problems once', () => {
    const policy = createNoticePolicy();
    expect(policy.update([peer], wanted, false, 0)).toEqual({
      show: [],
      close: [],
      retryIntervalMs: 10_000,
    });
    expect(policy.update([peer], wanted, false, 4_000).retryIntervalMs).toBe(6_000);
    expect(policy.update([peer], wanted, false, 10_000).show).toEqual([peer]);
    expect(policy.update([peer], wanted, false, 60_000)).toEqual({
      show: [],
      close: [],
      retryIntervalMs: undefined,
    });
  });

  it('do not report what has already ended', () => {
    const policy = createNoticePolicy();
    policy.update([peer], wanted, false, 0);
    expect(policy.update([], wanted, false, 9_000)).toEqual({
      show: [],
      close: [],
      retryIntervalMs: undefined,
    });
    // It counts anew when it comes back.
    expect(policy.update([peer], wanted, false, 11_000).show).toEqual([]);
  });

  it('disappear with their cause', () => {
    const policy = createNoticePolicy();
    policy.update([peer, daemon], wanted, false, 0);
    expect(policy.update([peer, daemon], wanted, false, 10_000).show).toEqual([peer, daemon]);
    expect(policy.update([daemon], wanted, false, 11_000).close).toEqual([peer.key]);
  });

  it('stay silent while the window is in use, and later about the same things', () => {
    const policy = createNoticePolicy();
    policy.update([peer], wanted, true, 0);
    expect(policy.update([peer], wanted, true, 10_000).show).toEqual([]);
    expect(policy.update([peer], wanted, false, 20_000).show).toEqual([]);
  });

  it('can be switched off by category', () => {
    const policy = createNoticePolicy();
    const some = { ...wanted, peers: false };
    policy.update([peer, daemon], some, false, 0);
    expect(policy.update([peer, daemon], some, false, 10_000).show).toEqual([daemon]);
    // Switched on again, what still lasts is told.
    expect(policy.update([peer, daemon], wanted, false, 11_000).show).toEqual([peer]);
  });
});

describe('causes', () => {
  const process: DaemonProcess = {
    state: 'running',
    pid: 1,
    sinceMs: 0,
    restarts: 0,
    reason: '',
    lastLines: [],
  };
  const condition = (code: string, severity: string) => ({
    code,
    severity,
    subject: 'x',
    text: undefined,
    remedy: undefined,
    sinceMs: 0,
    incident: [],
  });

  it('cover warnings and errors by category', () => {
    const conditions = [
      condition('held-removals', 'warning'),
      condition('peer-silent', 'error'),
      condition('registry-unreachable', 'error'),
      condition('no-peers', 'info'),
    ];
    expect(causesOf(process, conditions).map(({ key, category }) => [key, category])).toEqual([
      ['held-removals/x', 'held'],
      ['peer-silent/x', 'peers'],
      ['registry-unreachable/x', 'registry'],
    ]);
  });

  it('consist of one sentence that stays true, and open the matching page', () => {
    const nowMs = new Date(2026, 0, 5, 4, 58).getTime();
    const texts = {
      'held-removals': textOf('health.text.held-removals', { count: 3, clusters: 'beijing' }),
      'peer-silent': textOf('health.text.peer-silent'),
    };
    const causes = causesOf(
      {
        ...process,
        state: 'failed',
        reason: 'exit-system',
        lastLines: ['a log', 'Port 1 is taken.', 'Take 2.'],
      },
      Object.entries(texts).map(([code, text]) => ({
        ...condition(code, 'warning'),
        subject: 'beijing',
        sinceMs: nowMs - 180_000,
        text,
      })),
    );
    const known = {
      process: () => ({
        ...process,
        state: 'failed' as const,
        reason: 'exit-system',
        lastLines: ['a log', 'Port 1 is taken.', 'Take 2.'],
      }),
      state: () => undefined,
    };
    const t = createTranslator('en');
    const notified = causes.map((cause) => [routeOf(cause), titleOf(cause, known, t, nowMs)]);
    expect(notified[0]).toEqual(['settings', 'The syncer cannot start: Port 1 is taken.']);
    expect(notified[1]?.[0]).toBe('held');
    expect(notified[1]?.[1]).not.toMatch(/[.] ./);
    expect(notified[2]).toEqual([
      'clusters?cluster=beijing',
      'beijing has been silent since 04:55',
    ]);
  });

  it('include a daemon that is no longer restarted', () => {
    expect(causesOf({ ...process, state: 'failed' }, [])).toEqual([daemon]);
    expect(causesOf({ ...process, state: 'stopped' }, [])).toEqual([]);
  });

  it.each([
    ['stopped', 'ended'],
    ['stopped', 'attached-ended'],
    ['attached', 'silent'],
  ] as const)('include a daemon that is %s without an order from here (%s)', (state, reason) => {
    expect(causesOf({ ...process, state, reason }, [])).toEqual([daemon]);
  });
});
