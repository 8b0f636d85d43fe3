import { describe, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import type { ClusterProblem } from '../../ha/diagnosis.ts';
import { assess } from './assess.ts';
import { chinese, codes, english, input, nowMs } from './input.fixture.ts';

describe('the conditions of replicas', () => {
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
});
