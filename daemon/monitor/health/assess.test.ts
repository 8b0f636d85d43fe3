import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import { conditionTable, type HealthCode } from '../../../proto/status/condition-table.ts';
import type { ConfigProblem } from '../../config/problems.ts';
import { verbatim } from '../../model/reason.ts';
import type { SyncStatus } from '../../sync/types.ts';
import { assess } from './assess.ts';
import { condition } from './condition.ts';
import {
  anyStatus,
  chinese,
  codes,
  english,
  input,
  nowMs,
  peer,
  summaryOf,
} from './input.fixture.ts';

describe('conditions', () => {
  it('are none where all is measured and well', () => {
    expect(codes({})).toEqual([]);
  });

  it('say that another site takes nothing from here', () => {
    const facts = input({}, { pausedThere: [{ cluster: 'shanghai', sinceMs: nowMs }] });
    const conditions = assess(facts);
    expect(conditions.map(({ code }) => code)).toEqual(['paused-there']);
    const said = renderSentence(summaryOf(facts.sync, conditions).sentence, english, nowMs);
    expect(said).toMatch(
      /^Not in sync with the other site; shanghai has paused the import from here since/,
    );
  });

  it('do not count a site as in sync that has no memory for the instances of this site', () => {
    const facts = input({}, { refusedThere: ['shanghai'] });
    expect(renderSentence(summaryOf(facts.sync, assess(facts)).sentence, english, nowMs)).toBe(
      'Not in sync with the other site; shanghai has too little memory for the instances of this site.',
    );
  });

  it('count no site as in sync while no syncer leads here', () => {
    const { sync } = input({});
    const leaderless = [condition('no-leader', { subject: '' })];
    expect(renderText(summaryOf(sync, leaderless).sentence[0]!, english, nowMs)).toBe(
      'Not in sync with the other site',
    );
  });

  it('say once that all sites are paused, with the only command that ends it', () => {
    const paused = { pausedAll: true, peers: [peer({ paused: true })] };
    expect(codes(paused)).toEqual(['paused-all']);
  });

  it('name a site in a command as the shell wants it', () => {
    const sites = ['b', 'lab one', '上海'].map((site) => peer({ cluster: site, paused: true }));
    const remedies = assess(input({ peers: sites })).map(({ remedy }) =>
      renderText(remedy, english, nowMs),
    );
    expect(remedies).toEqual([
      '“syncer resume b” ends the pause.',
      "“syncer resume 'lab one'” ends the pause.",
      '“syncer resume 上海” ends the pause.',
    ]);
  });

  const held = [peer({ held: 60 })];
  const unknown = { state: 'unknown', reason: 'unreachable', detail: 'ECONNREFUSED' } as const;
  it.each<[HealthCode, Partial<SyncStatus>]>([
    ['registry-unreachable', { condition: unknown }],
    ['peer-silent', { peers: [peer({ link: 'silent' })] }],
    ['peer-connecting', { peers: [peer({ link: 'connecting' })] }],
    ['peer-stale', { peers: [peer({ lastHeardMs: nowMs - 6_000 })] }],
    ['peer-left', { peers: [peer({ link: 'left', clockOffsetMs: -600_000 })] }],
    ['unknown-copies', { peers: [peer({ link: 'connecting', wasHeard: false })] }],
    ['peer-away', { peers: [peer({ link: 'left', awayUntilMs: nowMs + 1 })] }],
    ['peer-overdue', { peers: [peer({ link: 'silent', awayUntilMs: nowMs - 1 })] }],
    ['peer-origin-unknown', { peers: [peer({ originHealth: 'unknown', originReason: 'x' })] }],
    ['peer-too-large', { peers: [peer({ excess: { records: 9, room: 5 } })] }],
    ['peer-paused', { peers: [peer({ paused: true })] }],
    ['clock-skew', { peers: [peer({ clockOffsetMs: -600_000 })] }],
    ['held-removals', { peers: held }],
    ['paused-all', { pausedAll: true }],
    ['queue-backlog', { queue: { waiting: 9, inFlight: 1, writesPerSecond: 1, etaMs: 61_000 } }],
    ['leases-late', { leases: { kept: 10, inTimeShare: 0.9899, lastRoundMs: nowMs } }],
    [
      'copies-contested',
      { contested: { copies: 2, times: 3, service: 'orders', sinceMs: nowMs - 60_000 } },
    ],
    [
      'writes-refused',
      {
        refusedWrites: [
          { cluster: 'b', count: 2, service: 'orders', code: 'quota', reason: verbatim('full') },
        ],
      },
    ],
    ['own-copies', { ownCopies: 3 }],
    ['service-conflicts', { conflicts: 1 }],
    [
      'services-merged',
      {
        merges: [
          {
            name: 'pay',
            one: 'shop/pay',
            oneSite: 'b',
            other: 'staging/pay',
            otherSite: 'b',
            rule: '{}',
            position: 1,
          },
        ],
      },
    ],
    ['services-barred', { barred: [verbatim('its name breaks gateways')] }],
    ['store-trouble', { storeProblem: 'ENOSPC' }],
  ])('%s', (code, sync) => {
    expect(codes(sync)).toEqual([code]);
  });

  it('say in the language of the reader why the changed configuration is not used', () => {
    const parameters = { key: 'guard.count', value: 'x', source: 'a.yaml:1', nearest: 'none' };
    const expects = { key: 'config.expects.number', parameters: {} } as const;
    const problems: readonly ConfigProblem[] = [
      { code: 'config.wrong-value', parameters, expects },
      { code: 'config.file-unreadable', parameters: { file: 'a', reason: 'empty' } },
    ];
    const said = problems.map((configError) => {
      const config = { problems: [configError], restartKeys: [], waiting: 0 };
      return renderText(assess(input({}, { config }))[0]!.text, chinese, nowMs);
    });
    expect(said).toEqual([
      '修改后的配置文件未生效：guard.count 不能为 x（a.yaml:1）：应为数字。',
      '修改后的配置文件未生效：无法读取配置文件 a：文件为空。',
    ]);
  });

  const left = { instances: 12, services: 1, untilMs: nowMs + 23_000 };
  it.each([
    [
      ...(['waiting-for-owners', left] as const),
      'A restart, an outage or a change of server may have lost instances, so applications have another 23 s to register again; still missing: 12 instances, 1 service.',
      '重启、故障或更换服务器可能导致实例丢失；各应用还可在 23 秒内重新注册；仍缺失 12 个实例、1 个服务。',
    ],
    [
      ...(['waiting-for-owners', { untilMs: nowMs + 23_000 }] as const),
      'A restart, an outage or a change of server may have lost instances, so applications have another 23 s to register again.',
      '重启、故障或更换服务器可能导致实例丢失；各应用还可在 23 秒内重新注册。',
    ],
    [
      ...(['waiting-for-owners', undefined] as const),
      'A restart, an outage or a change of server may have lost instances, so applications have time to register again: words of a driver.',
      '重启、故障或更换服务器可能导致实例丢失；各应用有一个完整租约的时间重新注册：words of a driver。',
    ],
    [
      ...(['suspicious-loss', left] as const),
      'Too many instances vanished from the registry at once. Missing: 12 instances, 1 service; what is not back within 23 s counts as gone.',
      '注册中心中一次消失了过多实例：缺失 12 个实例、1 个服务；23 秒内未恢复的将视为已注销。',
    ],
    [
      ...(['suspicious-loss', { instances: 1, services: 0 }] as const),
      'Too many instances vanished from the registry at once. Missing: 1 instance; nothing is removed until the registry shows more.',
      '注册中心中一次消失了过多实例：缺失 1 个实例；在注册中心给出更多依据之前予以保留。',
    ],
    [
      ...(['suspicious-loss', {}] as const),
      'The registry is empty, and may have lost its content.',
      '注册中心为空，可能丢失了内容。',
    ],
    [
      ...(['differing-nodes', { instances: 2, services: 0 }] as const),
      'The nodes of the registry disagree; missing at some: 2 instances.',
      '注册中心集群各节点内容不一致：部分节点缺失 2 个实例。',
    ],
  ])('say in both languages what a registry may have lost: %s %j', (reason, missing, ...said) => {
    const state = { state: 'unknown', reason, detail: 'words of a driver', missing } as const;
    const [found] = assess(input({ condition: state }));
    expect([english, chinese].map((to) => renderText(found!.text, to, nowMs))).toEqual(said);
  });

  it.each(Object.entries(conditionTable).filter(([, { severity }]) => severity === 'error'))(
    '%s has a place in the summary',
    (code) => {
      expect(condition(code as HealthCode, { subject: 'x' }).clause).toBeDefined();
    },
  );

  it('have a text and a remedy without holes in both languages, the worst first', () => {
    const rank = { error: 0, warning: 1, info: 2 };
    fc.assert(
      fc.property(anyStatus, (sync) => {
        const found = assess(input(sync));
        const ranks = found.map(({ severity }) => rank[severity]);
        expect(ranks).toEqual([...ranks].sort());
        for (const { code, severity, text, remedy, clause } of found) {
          expect(severity).toBe(conditionTable[code].severity);
          for (const part of [text, remedy, ...(clause === undefined ? [] : [clause])]) {
            for (const translate of [english, chinese]) {
              expect(renderText(part, translate, nowMs)).not.toMatch(/[{}%]\w|undefined|NaN/);
            }
          }
        }
      }),
    );
  });
});
