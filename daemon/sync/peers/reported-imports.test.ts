import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { absencePhase } from '../rules/absence.ts';
import { PeerState } from './peer-state.ts';
import { learnDepartures, reportImports } from './reported-imports.ts';

const hourMs = 3_600_000;
const ignore = () => undefined;
const observer = { serviceChanged: ignore, peerChanged: ignore, reportTo: ignore };

/** We hear the hub, whose clock is a day ahead. The lab leaves while we are cut off from it. */
function afterDeparture(awayForMs?: number) {
  const clock = new VirtualClock();
  const hubClock = new VirtualClock(clock.nowMs() + 24 * hourMs);
  const connected = (name: string, own = clock) => {
    const peer = new PeerState(name, undefined, own, observer);
    peer.setStreamState('connected', '');
    return peer;
  };
  const [hub, lab] = [connected('hub'), connected('lab')];
  lab.setStreamState('silent', '');
  for (const one of [clock, hubClock]) one.advance(2_000);
  const labAtHub = connected('lab', hubClock);
  if (awayForMs !== undefined) labAtHub.away(awayForMs);
  labAtHub.setStreamState('left', '');
  const hear = () => {
    hub.heartbeat({
      position: { epoch: 'first', revision: 0 },
      health: { state: 'healthy', reason: '', links: reportImports(new Map([['lab', labAtHub]])) },
      clockOffsetMs: 24 * hourMs,
      roundTripMs: 1,
      provenEqual: false,
      receivedAtMs: clock.nowMs(),
    });
    learnDepartures(new Map(Object.entries({ hub, lab })), clock.nowMs());
  };
  return { clock, lab, labAtHub, hear };
}

it('keeps the copies of a site whose announced absence it has missed', () => {
  const { clock, lab, hear } = afterDeparture(hourMs);
  hear();
  clock.advance(hourMs - 1_000);
  expect(absencePhase({ kind: 'drop' }, lab)).toEqual({ phase: 'kept', remainingMs: 1_000 });
});

it('ignores an absence from which it has seen the site return', () => {
  const { clock, lab, hear } = afterDeparture(hourMs);
  clock.advance(1_000);
  lab.setStreamState('connected', '');
  lab.setStreamState('silent', '');
  hear();
  expect([lab.awayUntilMs, lab.reportedLeftMs]).toEqual([undefined, undefined]);
});

it('shows a reported stop until the site is back elsewhere, and removes nothing sooner for it', () => {
  const { clock, lab, labAtHub, hear } = afterDeparture();
  hear();
  expect(lab.reportedLeftMs).toBe(clock.nowMs());
  expect(absencePhase({ kind: 'drop' }, lab).phase).toBe('kept');
  labAtHub.setStreamState('connected', '');
  hear();
  expect(lab.reportedLeftMs).toBeUndefined();
});
