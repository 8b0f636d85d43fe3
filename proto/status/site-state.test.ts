import { describe, expect, it } from 'vitest';
import type { Peer } from '../gen/syncer/control/v1/control.ts';
import type { HealthCode } from './condition-table.ts';
import { renderText } from './health.ts';
import { siteStates } from './site-state.ts';
import { conditionOf, nowMs, peerOf, stateOf } from './state.fixture.ts';
import { createTranslator } from '../text/translate.ts';

const t = createTranslator('en');
const unknown = (originReason: string) => ({ originHealth: 'unknown', originReason });

interface Case {
  readonly peer?: Partial<Peer>;
  readonly code?: HealthCode;
  readonly out?: string;
}

/** Returns the tone, the words and the arrowheads of one site. */
function described({ peer, code, out = 'connected' }: Case): string {
  const conditions = code === undefined ? [] : [conditionOf(code, 'x')];
  const [site] = siteStates(
    stateOf({ peers: [peerOf('x', peer)], conditions, outward: { x: out } }),
  );
  const { tone, text, inward, outward } = site!;
  return `${tone} ${inward.flows ? '<' : ''}-${outward.flows ? '>' : ''} ${renderText(text, t, nowMs)}`;
}

describe('the state of a site', () => {
  it.each<[string, Case]>([
    ['good <-> In sync', {}],
    ['busy <-> Catching up', { peer: { catchingUp: true } }],
    ['busy <-> Catching up', { code: 'backlog-there' }],
    ['busy - Connecting', { peer: { link: 'connecting' } }],
    ['held <-> 2,000 removals held', { peer: { held: 2_000 } }],
    ['warn - Registry down', { peer: unknown('unreachable: refused') }],
    ['warn <-> Registry incomplete', { peer: unknown('waiting-for-owners: 3') }],
    ['warn <-> Registry state unknown', { peer: unknown('the peer does not say') }],
    // The time is that of the condition, not of the stream.
    ['silent - Silent for 4 min 12 s', { peer: { link: 'silent', held: 3 }, code: 'peer-silent' }],
    [
      'silent - Unreachable for 4 min 12 s',
      { peer: { link: 'connecting' }, code: 'peer-connecting' },
    ],
    ['paused -> Paused until 17:52', { peer: { paused: true, pausedUntilMs: nowMs + 3_600_000 } }],
    ['paused - Paused there', { peer: unknown('paused: by an operator'), out: 'paused' }],
    ['unknown <-> Unknown', { code: 'registry-waiting-for-owners' }],
    ['paused -> Paused', { code: 'paused-all' }],
    ['paused <- Import paused there', { out: 'paused' }],
    ['warn <- Receives nothing', { out: 'silent' }],
    ['bad -> Too large to import', { code: 'peer-too-large' }],
    ['off - Stopped', { peer: { link: 'left' }, code: 'peer-left' }],
    ['unknown - Unknown', { code: 'peer-stale' }],
    ['unknown - Unknown', { code: 'no-leader' }],
    ['unknown - Unknown', { code: 'registry-unreachable' }],
  ])('is “%s” for %j', (expected, given) => {
    expect(described(given)).toBe(expected);
  });

  it.each([
    ['connected', 'in-sync', true],
    ['silent', 'one-way', false],
  ])('follows its own report (%s) where it reads from another replica', (state, kind, flows) => {
    const streams = { links: [{ from: 'beijing', to: 'x', state }] } as Peer['links'];
    const single = stateOf({ peers: [peerOf('x', { links: streams })], outward: { x: 'left' } });
    const replica = { ...single, identity: { ...single.identity!, leader: 'beijing-2' } };
    expect(siteStates(replica)).toMatchObject([{ kind, outward: { flows } }]);
  });

  it('is unknown, without a delay, while the daemon does not answer', () => {
    expect(siteStates(stateOf({ peers: [peerOf('x')] }), true)).toMatchObject([
      { kind: 'unknown', inward: { flows: false, delayMs: undefined } },
    ]);
  });

  it('has a relay only if that is a known, direct site', () => {
    const peers = [
      peerOf('site-10', { relay: 'site-2' }),
      peerOf('site-2', { relay: 'hub' }),
      peerOf('hub'),
      peerOf('lost', { relay: 'gone' }),
    ];
    expect(
      siteStates(stateOf({ peers })).map(({ name, relay, relayFor }) => [name, relay, relayFor]),
    ).toEqual([
      ['hub', undefined, 1],
      ['lost', undefined, 0],
      ['site-2', 'hub', 0],
      ['site-10', undefined, 0],
    ]);
  });

  it('lists the syncers that have not left, and marks the leader only while the site is heard', () => {
    const members = ['alive', 'failed', 'left'].map((status, at) => ({
      cluster: 'x',
      name: `x${at}`,
      status,
    }));
    const syncersOf = (stream: string) =>
      siteStates(stateOf({ peers: [peerOf('x', { link: stream, leader: 'x0' })], members }))[0]
        ?.syncers;
    expect(syncersOf('connected')).toEqual([
      { name: 'x0', leads: true, answers: true },
      { name: 'x1', leads: false, answers: false },
    ]);
    expect(syncersOf('silent')?.[0]?.leads).toBe(false);
  });
});
