import { describe, expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { assess } from './assess.ts';
import { chinese, english, input, nowMs, peer, summaryOf } from './input.fixture.ts';

describe('the conditions of another site', () => {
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
});
