// What happened in a scenario: its audit log, its log lines, its self-checks.

import type {
  Activity,
  DiagnosticResult,
  LogLine,
  Text,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/health.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { randomOf, type Scenario } from './scenario.ts';

/** Returns the audit log, newest first. */
export function makeActivity(
  scenario: Scenario,
  rows: readonly InstanceRow[],
  nowMs: number,
): readonly Activity[] {
  const outages = scenario === 'loaded' ? makeOutages(nowMs) : [];
  return [...outages, ...makeIncidents(scenario, rows, nowMs), ...makeChanges(rows, nowMs)].sort(
    (a, b) => b.timeMs - a.timeMs,
  );
}

/** One that goes on, and one that is over. */
function makeOutages(nowMs: number): readonly Activity[] {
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
): readonly Activity[] {
  const entry = (minutesAgo: number, action: string, cluster: string, reason: Text): Activity => {
    return {
      timeMs: nowMs - minutesAgo * 60_000,
      action,
      cluster,
      reason,
      service: '',
      instance: '',
      by: undefined,
    };
  };
  const held = rows.filter(({ state }) => state === 'held');
  const losses = [...new Set(held.map((row) => row.originCluster))].flatMap((cluster) => [
    entry(
      18,
      'origin-away',
      cluster,
      textOf('reason.registry-away', { cause: 'unreachable', detail: 'none' }),
    ),
    entry(16, 'origin-waits', cluster, textOf('reason.registry-waits')),
    entry(13.1, 'origin-back', cluster, textOf('reason.registry-back')),
  ]);
  const holds = held.map(({ originCluster: cluster, key, instance }) => ({
    ...entry(13, 'held', cluster, textOf('reason.absent', { cluster })),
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

function makeChanges(rows: readonly InstanceRow[], nowMs: number): readonly Activity[] {
  const random = randomOf(11);
  const copies = rows.filter(({ state }) => state !== 'native' && state !== 'held').slice(0, 240);
  return copies.map((row, at) => {
    const action = ['created', 'updated', 'created', 'removed'][at % 4] ?? 'created';
    const revision = 48_000 - at;
    const endpoint = row.instance.endpoints[0]?.split('?')[0] ?? '';
    const written = textOf('reason.written', { revision, endpoint });
    const reasons: Readonly<Record<string, Text | undefined>> = {
      created: written,
      updated: written,
      removed: textOf('reason.tombstone', { revision, endpoint }),
    };
    return {
      timeMs: nowMs - 2_000 - at * 37_000 - Math.floor(random() * 9_000),
      action,
      cluster: row.originCluster,
      service: row.key.name,
      instance: row.instance.instanceId,
      reason: reasons[action],
      by: undefined,
    };
  });
}

const spoken: readonly (readonly [string, string, string, string])[] = [
  ['info', 'gossip', 'a member joined', '{"member":"shanghai-2","address":"10.20.0.12:30190"}'],
  ['debug', 'registry', 'a round was read', '{"services":10,"instances":120,"tookMs":12}'],
  ['info', 'sync', 'copies were written', '{"peer":"shanghai","added":12,"changed":1,"removed":0}'],
  ['warn', 'replication', 'the peer has been silent', '{"peer":"guangzhou","silentMs":41000}'],
  ['info', 'sync', 'leases were renewed', '{"kept":350,"tookMs":210}'],
  [
    'error',
    'replication',
    'dialling failed',
    '{"peer":"chengdu-factory-floor-3","detail":"14 UNAVAILABLE: connect ECONNREFUSED 10.9.0.4:30191"}',
  ],
];

/** Returns one log line; `at` counts them. */
export function makeLogLine(at: number, timeMs: number): LogLine {
  const [level = '', part = '', message = '', fields = ''] = spoken[at % spoken.length] ?? [];
  return { timeMs, level, part, message, fields, dropped: 0 };
}

/** Returns the self-checks' results in the order that they end. */
export function makeDiagnostics(scenario: Scenario): readonly DiagnosticResult[] {
  const trouble = scenario === 'loaded';
  const directory = '/var/lib/syncer';
  const ok = (
    id: string,
    text: DiagnosticResult['text'],
    durationMs: number,
  ): DiagnosticResult => ({
    id,
    status: 'ok',
    text,
    remedy: undefined,
    durationMs,
  });
  return [
    ok('data-directory', textOf('doctor.text.data-directory', { directory }), 1),
    ok('disk-space', textOf('doctor.text.disk-space', { mib: 48_210, directory }), 1),
    ok('store', textOf('doctor.text.store', { file: `${directory}/syncer.db` }), 18),
    ok('open-files', textOf('doctor.text.open-files', { limit: 65_536, wanted: 4_096 }), 0),
    ok(
      'bind-address',
      textOf('doctor.text.bind-address', { bind: '0.0.0.0:30190', rpc: '0.0.0.0:30191' }),
      0,
    ),
    ok(
      'ports',
      textOf('doctor.text.ports-held', { bind: '0.0.0.0:30190', rpc: '0.0.0.0:30191' }),
      4,
    ),
    trouble
      ? {
          id: 'advertise-address',
          status: 'warn',
          text: textOf('doctor.text.advertise-loopback', {
            address: '127.0.0.1:30190',
            peer: 'shanghai',
          }),
          remedy: textOf('doctor.remedy.advertise'),
          durationMs: 1,
        }
      : ok(
          'advertise-address',
          textOf('doctor.text.advertise', { address: '10.20.0.10:30190' }),
          1,
        ),
    ok(
      'registry',
      textOf('doctor.text.registry', {
        address: 'http://127.0.0.1:30100',
        version: '2.3.0',
        measured: 'yes',
        took: { durationMs: 12 },
      }),
      14,
    ),
    ok(
      'registry-clock',
      textOf('doctor.text.registry-clock', {
        address: 'http://127.0.0.1:30100',
        offset: { durationMs: 240 },
      }),
      12,
    ),
    ok('join-names', textOf('doctor.text.join-names-none'), 0),
    trouble
      ? {
          id: 'join-ports',
          status: 'fail',
          text: textOf('errors.join.rpc-port.text', { address: '10.9.0.4:30191' }),
          remedy: textOf('errors.join.rpc-port.remedy', { address: '10.9.0.4:30191' }),
          durationMs: 31,
        }
      : ok('join-ports', textOf('doctor.text.join-ports-none'), 1),
    scenario === 'empty'
      ? {
          id: 'peer-clocks',
          status: 'skipped',
          text: textOf('doctor.text.peer-clocks-unmeasured'),
          remedy: undefined,
          durationMs: 0,
        }
      : ok(
          'peer-clocks',
          textOf('doctor.text.peer-clocks', {
            count: 2,
            offset: { durationMs: 3 },
            cluster: 'none',
            direction: 'none',
          }),
          0,
        ),
  ];
}
