import { describe, expect, it } from 'vitest';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { settingsSchema } from '../../proto/ipc/settings.ts';
import { textOf } from '../../proto/status/health.ts';
import { conditionOf, nowMs, peerOf, stateOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { routeOf, chooseWords } from './notice-text.ts';
import { causesOf, createNoticePolicy, type Cause } from './notice-policy.ts';

const wanted = settingsSchema.parse({}).notifications;
const outage = (count: number): Cause => ({
  key: 'outage',
  category: 'peers',
  conditions: Array.from({ length: count }, (_, at) => conditionOf('peer-silent', `site-${at}`)),
});
const peer = outage(1);
const daemon: Cause = { key: 'process', category: 'daemon', conditions: [] };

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

  it('are one for six sites that fall silent within 45 s, and are replaced when most are back', () => {
    const policy = createNoticePolicy();
    const events: string[] = [];
    for (let second = 0; second < 300; second++) {
      const count = second < 120 ? Math.min(6, 1 + Math.floor(second / 8)) : 2;
      const { close, show } = policy.update([outage(count)], wanted, false, second * 1_000);
      events.push(...close.map(() => `${second}: close`));
      events.push(...show.map(({ conditions }) => `${second}: show ${conditions.length}`));
    }
    expect(events).toEqual(['45: show 6', '180: close', '180: show 2']);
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
      condition('peer-connecting', 'warning'),
      condition('registry-unreachable', 'error'),
      condition('no-peers', 'info'),
    ];
    expect(
      causesOf(process, stateOf({ conditions })).map(({ key, category }) => [key, category]),
    ).toEqual([
      ['held-removals', 'held'],
      ['outage', 'peers'],
      ['registry-unreachable', 'registry'],
    ]);
  });

  it('have a title and a body that stay true, and open the matching page', () => {
    const lastLines = ['a log', 'Port 1 is taken.', 'Take 2.'];
    const failed = { ...process, state: 'failed' as const, reason: 'exit-system', lastLines };
    const skew = ['a', 'b'].map((subject) => ({
      ...conditionOf('clock-skew', subject),
      text: textOf('reason.verbatim', { text: `The clock of ${subject} is ahead. Logs differ.` }),
      remedy: textOf('reason.verbatim', { text: 'Set it.' }),
    }));
    const others = [conditionOf('held-removals'), conditionOf('registry-suspicious-loss'), ...skew];
    const losing = (count: number) => {
      const { conditions } = outage(count);
      const lost = { link: 'silent', expiresAtMs: nowMs + 600_000 };
      const peers = [peerOf('lab'), ...conditions.map(({ subject }) => peerOf(subject, lost))];
      return { process, state: stateOf({ peers, conditions }) };
    };
    const troubled = stateOf({ peers: [peerOf('lab', { held: 3 })], conditions: others });
    const notified = [{ process: failed, state: troubled }, losing(1), losing(6)].flatMap((known) =>
      causesOf(known.process, known.state).map((cause) => {
        const { title, body } = chooseWords(cause, known, createTranslator('en'), nowMs);
        return [routeOf(cause), title, body];
      }),
    );
    expect(notified).toEqual([
      [
        'settings',
        'The syncer cannot start: Port 1 is taken.',
        'Changes are not synced. Copies stay in the registry until their leases end.',
      ],
      ['held', '3 removals from lab wait for you', expect.stringContaining('keep or remove')],
      [
        'diagnostics',
        'Instances may be missing from the registry',
        expect.stringContaining('Since 16:47.'),
      ],
      ['overview', 'The clock of a is ahead.', 'The same applies to b. Set it.'],
      [
        'overview',
        'site-0 is offline since 16:47',
        'Changes are not synced. 10 copies are kept until 17:02 at least.',
      ],
      [
        'overview',
        '6 sites are offline',
        'site-0, site-1, site-2, site-3 and 2 more. Changes are not synced. 60 copies are kept until 17:02 at least.',
      ],
    ]);
  });

  it.each([
    ['peer-origin-unknown', 'shanghai', 'The registry of shanghai does not answer', 'overview'],
    ['peer-stopped', 'lab', 'lab was stopped at 16:47', 'overview'],
    ['service-down', 'orders', 'orders has had no healthy instance since 16:47', 'service'],
    ['backlog-there', 'lab', 'Warning about lab', 'site'],
  ] as const)('give %s a short title, and no command', (code, subject, title, page) => {
    const text = textOf('reason.verbatim', { text: 'A long sentence'.repeat(5) });
    const remedy = textOf('health.remedy.peer-origin-unknown', { subject });
    const conditions = [{ ...conditionOf(code, subject), text, remedy }];
    const down = { originHealth: 'unknown', originReason: 'unreachable: refused' };
    const peers = [
      peerOf('shanghai', code === 'peer-origin-unknown' ? down : {}),
      peerOf('lab', code === 'peer-stopped' ? { link: 'left' } : {}),
    ];
    const state = stateOf({ peers, conditions });
    const [cause] = causesOf(process, state);
    const words = chooseWords(cause!, { process, state }, createTranslator('en'), nowMs);
    expect([words.title, routeOf(cause!).split('?')[0]]).toEqual([title, page]);
    expect(words.body).not.toContain('syncer status');
  });

  it('include a daemon that is no longer restarted', () => {
    expect(causesOf({ ...process, state: 'failed' })).toEqual([daemon]);
    expect(causesOf({ ...process, state: 'stopped' })).toEqual([]);
  });

  it.each([
    ['stopped', 'ended'],
    ['stopped', 'attached-ended'],
    ['attached', 'silent'],
  ] as const)('include a daemon that is %s without an order from here (%s)', (state, reason) => {
    expect(causesOf({ ...process, state, reason })).toEqual([daemon]);
  });
});

it('reports a request for calls, although it is no fault', () => {
  const process: DaemonProcess = {
    state: 'running',
    pid: 7,
    sinceMs: 0,
    restarts: 0,
    reason: '',
    lastLines: [],
  };
  const request = { ...conditionOf('calls-requested', 'lab-2'), severity: 'info' };
  expect(causesOf(process, stateOf({ conditions: [request] })).map((one) => routeOf(one))).toEqual([
    'overview',
  ]);
});
