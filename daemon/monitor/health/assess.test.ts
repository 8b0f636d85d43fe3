import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import { conditionTable, type HealthCode } from '../../../proto/status/condition-table.ts';
import type { ConfigProblem } from '../../config/problems.ts';
import { verbatim } from '../../model/reason.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import type { ClusterProblem } from '../../ha/diagnosis.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { assess } from './assess.ts';
import { condition } from './condition.ts';
import { anyStatus, chinese, english, input, nowMs, peer, summaryOf } from './input.fixture.ts';
import type { HealthInput } from './input.ts';

function codes(sync: Partial<SyncStatus>, more: Partial<HealthInput> = {}): HealthCode[] {
  return assess(input(sync, more)).map(({ code }) => code);
}

describe('conditions', () => {
  it('are none where all is measured and well', () => {
    expect(codes({})).toEqual([]);
  });

  it.each<[Record<string, string>, HealthCode[]]>([
    [{ 'syncer-api': '1' }, ['peer-too-old']],
    [{ 'syncer-api': '1', 'syncer-version': '0.4.0' }, ['peer-too-old']],
    [{ 'syncer-api': '1', 'syncer-version': '0.5.0-rc.1' }, ['peer-origin-unknown']],
    [{ 'syncer-api': '1', 'syncer-version': '0.10.0' }, ['peer-origin-unknown']],
    [{}, ['peer-origin-unknown']],
  ])('of a syncer with the tags %j are %j', (more, expected) => {
    const tags = { 'syncer-cluster-name': 'shanghai', 'syncer-rpc-port': '1', ...more };
    const members = [poolMember('sh-1', 'shanghai', { tags })];
    expect(codes({ peers: [peer({ originHealth: 'unknown' })] }, { members })).toEqual(expected);
  });

  it.each([
    [
      'shanghai',
      'No instances cross to or from that site. The copies at both sites stay as they are.',
    ],
    ['beijing', 'Replicas of that version cannot work with this one.'],
  ])('name the syncer of %s that is too old', (site, effect) => {
    const tags = { ...poolMember('old', site).tags, 'syncer-version': '0.4.0' };
    const found = assess(input({}, { members: [poolMember('old', site, { tags })] }));
    const texts = found.flatMap(({ text, remedy }) => [text, remedy]);
    expect(texts.map((text) => renderText(text, english, nowMs))).toEqual([
      `${site} runs a version before 0.5.0 on old. ${effect}`,
      'Upgrade old to version 0.5.0 or newer.',
    ]);
  });

  it.each<[string, Partial<PeerStatus>, boolean[], HealthCode[]]>([
    ['has crashed', {}, [true], ['peer-silent']],
    ['was confirmed', {}, [false], []],
    ['is one of two replicas', {}, [true, false], []],
    ['is still starting', { awayUntilMs: nowMs + 1_000 }, [true], ['peer-away']],
  ])('of a lost stream, if a version on trial %s', (_name, more, areOnTrial, expected) => {
    const members = areOnTrial.map((isOnTrial, index) => {
      const { tags } = poolMember('', 'shanghai');
      const trial = { 'syncer-version': '9.1.0', ...(isOnTrial && { 'syncer-trial': '1' }) };
      return poolMember(`sh-${index}`, 'shanghai', { tags: { ...tags, ...trial } });
    });
    const lost = peer({ link: 'connecting', linkReason: 'reset', sinceMs: nowMs, ...more });
    const found = assess(input({ peers: [lost] }, { members }));
    expect(found.map(({ code }) => code)).toEqual(expected);
    const texts = found.map(({ text }) => renderText(text, english, nowMs)).join();
    expect(texts.includes('with version 9.1.0 on trial')).toBe(expected[0] === 'peer-silent');
  });

  it('ask nobody to upgrade an expelled site', () => {
    const tags = { ...poolMember('old', 'wuhan').tags, 'syncer-version': '0.4.0' };
    const admissions = new Map([['wuhan', { state: 'expelled', sinceMs: nowMs } as const]]);
    expect(codes({}, { members: [poolMember('old', 'wuhan', { tags })], admissions })).toEqual([]);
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

  it('report a broken link between two sites that we hear, without degrading this one', () => {
    const links = ['b', 'gone'].map((site) => ({
      cluster: site,
      state: 'silent' as const,
      sinceMs: nowMs - 20_000,
    }));
    const facts = input({ peers: [peer({ cluster: 'a', links }), peer({ cluster: 'b' })] });
    const conditions = assess(facts);
    expect(conditions.map(({ text }) => renderText(text, english, nowMs))).toEqual([
      'a has had no contact with b for 20 s. This site is connected to all of them.',
    ]);
    expect(summaryOf(facts.sync, conditions).overall).toBe('in-sync');
  });

  it('remember after a restart since when a site has been absent, and whether it was stopped on purpose', () => {
    const sinceMs = nowMs - 3 * 86_400_000;
    const after = (isMeant: boolean, link: 'connecting' | 'silent', linkReason = '') => {
      const absent = { lastHeardMs: undefined, absence: { sinceMs, isMeant }, copies: 4 };
      const facts = input({ peers: [peer({ link, linkReason, ...absent })] });
      const conditions = assess(facts);
      return [
        summaryOf(facts.sync, conditions).overall,
        conditions[0]?.code,
        conditions[0]?.sinceMs,
      ];
    };
    expect(after(true, 'connecting')).toEqual(['degraded', 'peer-stopped', sinceMs]);
    expect(after(false, 'connecting')).toEqual(['degraded', 'peer-connecting', sinceMs]);
    const announced = { lastHeardMs: undefined, absence: { sinceMs, isMeant: true } };
    expect(
      assess(
        input({ peers: [peer({ link: 'connecting', awayUntilMs: nowMs + 1, ...announced })] }),
      ),
    ).toMatchObject([{ code: 'peer-away', sinceMs }]);
    // It runs again, and cannot be reached.
    expect(after(true, 'silent', 'refused')).toEqual(['degraded', 'peer-silent', sinceMs]);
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
      'Reading was interrupted by a restart, an outage or a change of server, and applications have another 23 s to register again; still missing: 12 instances, 1 service.',
      '读取曾因重启、故障或更换服务器而中断；各应用还可在 23 秒内重新注册；仍缺失 12 个实例、1 个服务。',
    ],
    [
      ...(['waiting-for-owners', { untilMs: nowMs + 23_000 }] as const),
      'Reading was interrupted by a restart, an outage or a change of server, and applications have another 23 s to register again.',
      '读取曾因重启、故障或更换服务器而中断；各应用还可在 23 秒内重新注册。',
    ],
    [
      ...(['waiting-for-owners', undefined] as const),
      'Reading was interrupted by a restart, an outage or a change of server, and applications have time to register again: words of a driver.',
      '读取曾因重启、故障或更换服务器而中断；各应用有一个完整租约的时间重新注册：words of a driver。',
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

  it.each([
    [
      'suspicious-loss: 60 instances and 3 services are missing',
      'too many instances vanished at once, or it is empty',
      '一次消失了过多实例，或注册中心为空',
    ],
    [
      'unreachable: connect ECONNREFUSED 10.0.0.1:80',
      '10.0.0.1:80 refused the connection',
      '10.0.0.1:80 拒绝连接',
    ],
    ['words of an old version', 'words of an old version', 'words of an old version'],
  ])('say in both languages what another site reports: %s', (originReason, ...said) => {
    const [found] = assess(input({ peers: [peer({ originHealth: 'unknown', originReason })] }));
    const texts = [english, chinese].map((to) => renderText(found!.text, to, nowMs));
    expect(texts.map((text) => /[(（](.*)[)）]/.exec(text)?.[1])).toEqual(said);
  });

  it('begin with an expulsion, which explains why nobody answers', () => {
    const pool = { standing: 'closed', expelled: [], expelledBy: 'shanghai' };
    const facts = input({ peers: [peer({ link: 'silent' })] }, { pool });
    const conditions = assess(facts);
    expect(conditions.map(({ code }) => code)).toEqual(['pool-expelled']);
    expect(renderSentence(summaryOf(facts.sync, conditions).sentence, english, nowMs)).toBe(
      'Not in sync with the other site; this site was expelled from its pool by shanghai.',
    );
  });

  it.each(Object.entries(conditionTable).filter(([, { severity }]) => severity === 'error'))(
    '%s has a place in the summary',
    (code) => {
      expect(condition(code as HealthCode, { subject: 'x' }).clause).toBeDefined();
    },
  );

  it('knows a join to an RPC port, a taken name, a failed replica and a lonely member', () => {
    const failure = { address: '10.0.0.10:30191', reason: 'rpc-port', detail: '' } as const;
    const addresses = [failure.address];
    const join = { addresses, state: 'joining', attempts: 3, failures: [failure] } as const;
    const members = [poolMember('bj-1', 'beijing')];
    expect(codes({ peers: [] }, { join, members })).toEqual(['join-rpc-port']);
    expect(codes({ peers: [] }, { members })).toEqual(['no-peers']);
    const conflict = {
      cluster: 'beijing',
      kept: 'a',
      keptMembers: ['bj-1'],
      refusedMembers: ['x'],
      own: true,
    };
    const replicas = [poolMember('bj-2', 'beijing', { status: 'failed' })];
    const view = { peers: [], conflicts: [conflict], replicas };
    expect(codes({}, { view })).toEqual(['name-taken', 'replica-failed']);
    // What is left out comes of that, and is not reported separately.
    const sharedRegistries = [{ cluster: 'second', beside: 'beijing', members: ['x'] }];
    const shared = { peers: [], conflicts: [], replicas: [], sharedRegistries };
    expect(codes({ conflicts: 12 }, { view: shared })).toEqual(['same-registry']);
  });

  const electing = { code: 'no-leader', reason: { type: 'electing' } } as const;
  const quorum = { type: 'quorum', answering: 1, members: 3 } as const;
  const problems: readonly (readonly [ClusterProblem, RegExp, RegExp])[] = [
    [
      { code: 'no-leader', reason: quorum },
      /etcd has no quorum: 1 of 3 members answers\.$/,
      /3 个成员中有 1 个应答/,
    ],
    [
      { code: 'no-leader', reason: { type: 'registry', replicas: 3, all: true } },
      /the registry answers none of its replicas/,
      /注册中心对所有节点都没有应答/,
    ],
    [
      { code: 'no-leader', reason: { type: 'registry', replicas: 1, all: false } },
      /does not answer this replica/,
      /对 1 个节点没有应答/,
    ],
    [
      { code: 'no-leader', reason: { type: 'forming', replicas: 1 } },
      /needs two replicas to start, and there is 1/,
      /目前有 1 个/,
    ],
    [
      { code: 'no-leader', reason: { type: 'forming', replicas: 3 } },
      /leads: its etcd is starting\.$/,
      /etcd 正在启动/,
    ],
    [
      { code: 'no-leader', reason: { type: 'away', detail: 'refused' } },
      /^It is not known here which replica of beijing leads: .*\(refused\)/,
      /（refused）/,
    ],
    [
      { code: 'no-leader', reason: { type: 'foreign', detail: '/k' } },
      /something at \/k that no syncer/,
      /\/k/,
    ],
    [
      { code: 'no-leader', reason: { type: 'damaged', detail: '' } },
      /^It is not known here .* damaged or lost/,
      /损坏或丢失/,
    ],
    [electing, /an election is under way/, /正在选举/],
    [{ code: 'etcd-away', leader: 'bj-2', reason: quorum }, /^bj-2 was the leader when/, /bj-2/],
    [{ code: 'waits-for-single', single: 'bj-3' }, /^bj-3 of this site/, /bj-3/],
  ];
  it.each(problems)('say of the lead: %j', (problem, words, chineseWords) => {
    const lead = { cluster: 'beijing', problem, leaderlessMs: 90_000 };
    const [found, ...more] = assess(input({}, { lead }));
    expect(more).toEqual([]);
    expect(found?.code).toBe(problem.code);
    expect(renderText(found!.text, english, nowMs)).toMatch(words);
    expect(renderText(found!.text, chinese, nowMs)).toMatch(chineseWords);
    for (const part of [found!.text, found!.remedy, found!.clause!]) {
      for (const translate of [english, chinese]) {
        expect(renderText(part, translate, nowMs)).not.toMatch(/[{}]|undefined|NaN/);
      }
    }
  });

  it.each([
    ['connecting', '', /reachable for 1 min( 0 s)?\.$/],
    ['connecting', 'refused', /: refused$/],
    ['silent', '', /here\.$/],
  ] as const)(
    'end in no colon where a link that is %s gives no reason (%j)',
    (link, reason, end) => {
      const [found] = assess(input({ peers: [peer({ link, linkReason: reason, copies: 0 })] }));
      expect(renderText(found!.text, english, nowMs)).toMatch(end);
    },
  );

  it('say nothing of a change of the leader that is quick', () => {
    const lead = { cluster: 'beijing', problem: electing, leaderlessMs: 900 };
    expect(codes({}, { lead })).toEqual([]);
    expect(codes({}, { lead: { ...lead, leaderlessMs: 6_000 } })).toEqual(['no-leader']);
    const unstable = { ...lead, frequentChanges: { count: 11, withinMs: 600_000 } };
    expect(codes({}, { lead: unstable })).toEqual(['leader-unstable']);
    const membersDown = { names: ['bj-2'], areOwn: true };
    expect(codes({}, { lead: { ...lead, problem: undefined, membersDown } })).toEqual([
      'etcd-member-down',
    ]);
  });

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

describe('certificates', () => {
  const dayMs = 86_400_000;
  const ending = (days: number, life: number): HealthCode[] =>
    codes(
      {},
      {
        certificates: [
          {
            key: 'tls.cert',
            file: '/etc/syncer/own.pem',
            beginMs: nowMs - (life - days) * dayMs,
            endMs: nowMs + days * dayMs,
          },
        ],
      },
    );

  it('are spoken of near their end, long-lived and short-lived ones', () => {
    expect(ending(20, 365)).toEqual([]);
    expect(ending(13, 365)).toEqual(['certificate-ending']);
    expect(ending(-1, 365)).toEqual(['certificate-ended']);
    // Not yet valid.
    expect(ending(366, 365)).toEqual(['certificate-early']);
    // Renewed every day at two thirds of its validity.
    expect(ending(0.3, 1)).toEqual([]);
    expect(ending(0.1, 1)).toEqual(['certificate-ending']);
  });
});
