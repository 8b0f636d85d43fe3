import { describe, expect, it } from 'vitest';
import { renderSentence, renderText } from '../../../proto/status/health.ts';
import type { HealthCode } from '../../../proto/status/condition-table.ts';
import { poolMember } from '../../api/control/samples.fixture.ts';
import { assess } from './assess.ts';
import { codes, english, input, nowMs, peer, summaryOf } from './input.fixture.ts';

describe('the conditions of the pool', () => {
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

  it('ask nobody to upgrade an expelled site', () => {
    const tags = { ...poolMember('old', 'wuhan').tags, 'syncer-version': '0.4.0' };
    const admissions = new Map([['wuhan', { state: 'expelled', sinceMs: nowMs } as const]]);
    expect(codes({}, { members: [poolMember('old', 'wuhan', { tags })], admissions })).toEqual([]);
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
});
