// What happened in a scenario: its audit log and its log lines.

import type { LogEntry, LogLevel } from '../../../proto/log/log-ring.ts';
import type { AuditEntry } from '../../../daemon/store/ports.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { randomOf, type Scenario } from './scenario.ts';

/** Returns the audit log, newest first. */
export function makeActivity(
  scenario: Scenario,
  rows: readonly InstanceRow[],
  nowMs: number,
): readonly AuditEntry[] {
  const outages = scenario === 'loaded' ? makeOutages(nowMs) : [];
  return [...outages, ...makeIncidents(scenario, rows, nowMs), ...makeChanges(rows, nowMs)].sort(
    (a, b) => b.timeMs - a.timeMs,
  );
}

/** One that goes on, and one that is over. */
function makeOutages(nowMs: number): readonly AuditEntry[] {
  const silent = textOf('reason.silent-for', { time: { durationMs: 5_000 } });
  const about = { service: '', instance: '', by: undefined };
  return [
    { ...about, timeMs: nowMs - 36_000, action: 'silent', cluster: 'guangzhou', reason: silent },
    {
      ...about,
      timeMs: nowMs - 3_400_000,
      action: 'heard',
      cluster: 'lab-1',
      reason: textOf('reason.heard-again'),
    },
    { ...about, timeMs: nowMs - 3_480_000, action: 'silent', cluster: 'lab-1', reason: silent },
  ];
}

/** What led to the held removals, and in the larger pools a day with one incident of several kinds. */
function makeIncidents(
  scenario: Scenario,
  rows: readonly InstanceRow[],
  nowMs: number,
): readonly AuditEntry[] {
  const entry = (minutesAgo: number, action: string, site: string, reason: Text): AuditEntry => {
    return {
      timeMs: nowMs - minutesAgo * 60_000,
      action,
      cluster: site,
      reason,
      service: '',
      instance: '',
      by: undefined,
    };
  };
  const held = rows.filter(({ state }) => state === 'held');
  const losses = [...new Set(held.map((row) => row.originCluster))].flatMap((site) => [
    entry(
      18,
      'origin-away',
      site,
      textOf('reason.registry-away', { cause: 'unreachable', detail: 'none' }),
    ),
    entry(16, 'origin-waits', site, textOf('reason.registry-waits')),
    entry(13.1, 'origin-back', site, textOf('reason.registry-back')),
  ]);
  const holds = held.map(({ originCluster: site, key, instance }) => ({
    ...entry(13, 'held', site, textOf('reason.absent', { cluster: site })),
    service: key.name,
    instance: instance.instanceId,
  }));
  if (scenario !== 'sites-5' && scenario !== 'sites-14') return [...losses, ...holds];
  const time = { durationMs: 30_000 };
  const frankfurt = textOf('reason.one-peer', { cluster: 'frankfurt' });
  const by = { name: 'on-call', via: 'token', role: 'operator' };
  return [
    ...losses,
    ...holds,
    entry(3_000, 'joined', 'shanghai', textOf('reason.joined', { cluster: 'shanghai' })),
    { ...entry(992, 'paused', 'frankfurt', frankfurt), by },
    { ...entry(902, 'resumed', 'frankfurt', frankfurt), by },
    {
      ...entry(324, 'down', '', textOf('reason.down', { instances: 6, time })),
      service: 'refunds',
    },
    { ...entry(313.5, 'down-ended', '', textOf('reason.down-ended')), service: 'refunds' },
    entry(320, 'silent', 'frankfurt', textOf('reason.silent-for', { time })),
    entry(317, 'heard', 'frankfurt', textOf('reason.heard-again')),
  ];
}

function makeChanges(rows: readonly InstanceRow[], nowMs: number): readonly AuditEntry[] {
  const random = randomOf(11);
  const copies = rows.filter(({ state }) => state !== 'native' && state !== 'held').slice(0, 240);
  return copies.map((row, at) => {
    const action = ['created', 'updated', 'created', 'removed'][at % 4] ?? 'created';
    const revision = 48_000 - at;
    const endpoint = row.instance.endpoints[0]?.split('?')[0] ?? '';
    const key = action === 'removed' ? 'reason.tombstone' : 'reason.written';
    return {
      timeMs: nowMs - 2_000 - at * 37_000 - Math.floor(random() * 9_000),
      action,
      cluster: row.originCluster,
      service: row.key.name,
      instance: row.instance.instanceId,
      reason: textOf(key, { revision, endpoint }),
      by: undefined,
    };
  });
}

const spoken: readonly (readonly [LogLevel, string, string, LogEntry['fields']])[] = [
  ['info', 'gossip', 'a member joined', { member: 'shanghai-2', address: '10.20.0.12:30190' }],
  ['debug', 'registry', 'a round was read', { services: 10, instances: 120, tookMs: 12 }],
  ['info', 'sync', 'copies were written', { peer: 'shanghai', added: 12, changed: 1, removed: 0 }],
  ['warn', 'replication', 'the peer has been silent', { peer: 'guangzhou', silentMs: 41_000 }],
  ['info', 'sync', 'leases were renewed', { kept: 350, tookMs: 210 }],
  [
    'error',
    'replication',
    'dialling failed',
    {
      peer: 'chengdu-factory-floor-3',
      detail: '14 UNAVAILABLE: connect ECONNREFUSED 10.9.0.4:30191',
    },
  ],
];

/** Returns one log line; `at` counts them. */
export function makeLogLine(at: number, timeMs: number): LogEntry {
  const [level, part, message, fields] = spoken[at % spoken.length]!;
  return { timeMs, level, part, message, fields };
}
