// Problems between us and one peer.

import type { TextValue } from '../../../proto/status/health.ts';
import { hasPausedExport } from '../../../proto/status/site-state.ts';
import type { Admission } from '../../mesh/directory/types.ts';
import { unsupportedReason } from '../../model/go-site.ts';
import { because, causeOf } from '../../model/reason.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';

/**
 * Heartbeats arrive every second. After this time without one, the figures of a connected stream are
 * outdated.
 */
export const staleAfterMs = 5_000;
/** A stream that is not up after this is reported. */
const connectTimeoutMs = 10_000;
/** The same for a site that nobody tries to reach yet. After a join, it restarts first. */
export const unheardAfterMs = 30_000;
/** A stop without an announced end becomes a warning after this time. A reboot or an update takes less. */
const longStopMs = 5 * 60_000;
/** Clocks further apart than this make times in the two logs incomparable. */
const skewMs = 2_000;

/** Returns the conditions of one peer. `tried` is the version that it has on trial. */
export function peerConditions(
  peer: PeerStatus,
  nowMs: number,
  admission?: Admission,
  tried?: string,
): readonly Condition[] {
  const found = [...streamConditions(peer, nowMs, admission, tried)];
  const subject = peer.cluster;
  // What a silent peer last said about its registry is outdated.
  if (peer.link === 'connected' && peer.originHealth === 'unknown' && !hasPausedExport(peer)) {
    found.push(originUnknown(peer));
  }
  if (isRefused(peer)) {
    found.push(condition('peer-too-large', { subject, values: { ...peer.excess } }));
  }
  if (peer.quarantined === true) found.push(condition('peer-quarantined', { subject }));
  else if (peer.marked !== undefined) {
    found.push(condition('peer-marked', { subject, values: { count: peer.marked } }));
  }
  if (peer.unreachable !== undefined && peer.unreachable > 0) {
    found.push(condition('unreachable-copies', { subject, values: { count: peer.unreachable } }));
  }
  const { clockOffsetMs = 0 } = peer;
  // Nobody knows what the clock of an absent site shows now.
  if (peer.link === 'connected' && Math.abs(clockOffsetMs) > skewMs) {
    found.push(
      condition('clock-skew', {
        subject,
        values: {
          direction: clockOffsetMs > 0 ? 'ahead' : 'behind',
          offset: { durationMs: Math.abs(clockOffsetMs) },
        },
      }),
    );
  }
  return found;
}

/**
 * Returns one condition for each site that does not hear other sites which we hear. A site that nobody hears has a
 * condition of its own.
 */
export function linksBetween(peers: readonly PeerStatus[]): readonly Condition[] {
  const connected = peers.filter(({ link }) => link === 'connected');
  const heard = new Set(connected.map(({ cluster }) => cluster));
  return connected.flatMap(({ cluster: subject, links = [], clockOffsetMs = 0 }) => {
    const broken = links.filter(({ cluster, state }) => state === 'silent' && heard.has(cluster));
    if (broken.length === 0) return [];
    const sinceMs =
      Math.min(...broken.map((stream) => stream.sinceMs)) -
      Math.round(clockOffsetMs / 1_000) * 1_000;
    const values = { sites: broken.map(({ cluster }) => cluster).join(', ') };
    return [condition('link-between', { subject, sinceMs, values })];
  });
}

export function originUnknown({ cluster: subject, originReason, copies }: PeerStatus): Condition {
  return condition('peer-origin-unknown', {
    subject,
    values: { ...originCause(originReason), count: copies },
  });
}

/** Whether its export does not fit into our memory. The stream is down for a moment whenever that is requested. */
export function isRefused({ excess, link }: PeerStatus): boolean {
  return excess !== undefined && (link === 'connected' || link === 'connecting');
}

/** The same from what another site reports, such as `unreachable: no answer`. Some versions report only words. */
export function originCause(originReason: string): Readonly<Record<string, string>> {
  const [, code, detail] = /^([a-z-]+): (.*)$/s.exec(originReason) ?? [];
  return causeOf(code ?? 'other', detail ?? originReason);
}

function streamConditions(
  peer: PeerStatus,
  nowMs: number,
  admission: Admission | undefined,
  tried: string | undefined,
): readonly Condition[] {
  const subject = peer.cluster;
  if (admission?.state === 'expelled') {
    return [
      condition('peer-expelled', { subject, sinceMs: admission.sinceMs, values: countdown(peer) }),
    ];
  }
  // That has a condition of its own. Earlier copies still need their countdown.
  if (peer.linkReason === unsupportedReason && peer.copies === 0) return [];
  const detail = peer.linkReason === '' ? 'none' : peer.linkReason;
  if (peer.link !== 'connected' && peer.awayUntilMs !== undefined) {
    const { awayUntilMs } = peer;
    return awayUntilMs > nowMs
      ? [away('peer-away', peer, { back: { remainingUntilMs: awayUntilMs } })]
      : [away('peer-overdue', peer, { late: { elapsedSinceMs: awayUntilMs } })];
  }
  // The former version is back before the usual wait for a new stream has ended.
  const isBroken = peer.link === 'silent' || (peer.link === 'connecting' && detail !== 'none');
  if (tried !== undefined && isBroken)
    return [silence(peer, because('lost-on-trial', { version: tried }))];
  switch (peer.link) {
    case 'silent':
      return [silence(peer, detail)];
    case 'connecting':
      if (peer.unheard === true) {
        const isLate = nowMs - peer.sinceMs >= unheardAfterMs;
        return isLate ? [condition('peer-unheard', { subject, sinceMs: peer.sinceMs })] : [];
      }
      if (hasLeft(peer)) return [stop(peer, nowMs, admission)];
      if (nowMs - peer.sinceMs < connectTimeoutMs) return [];
      if (peer.wasHeard === false && peer.copies > 0) {
        const facts = { subject, sinceMs: peer.sinceMs, values: { count: peer.copies } };
        return [condition('unknown-copies', facts)];
      }
      return [
        condition('peer-connecting', {
          subject,
          sinceMs: peer.absence?.sinceMs ?? peer.sinceMs,
          values: { detail },
        }),
      ];
    case 'left':
      return [stop(peer, nowMs, admission)];
    case 'connected':
      if (!isStale(peer, nowMs)) return [];
      return [condition('peer-stale', { subject, sinceMs: peer.lastHeardMs ?? peer.sinceMs })];
  }
}

function silence(peer: PeerStatus, detail: TextValue): Condition {
  return condition('peer-silent', {
    subject: peer.cluster,
    // Silence starts at the last message, not when it was noticed.
    sinceMs: peer.lastHeardMs ?? peer.absence?.sinceMs ?? peer.sinceMs,
    values: { ...countdown(peer), detail },
  });
}

/** Whether the heartbeat of a connected site is overdue. */
export function isStale(peer: PeerStatus, nowMs: number): boolean {
  const { sinceMs, lastHeardMs = sinceMs, intervalMs = 0 } = peer;
  return nowMs - lastHeardMs > intervalMs + staleAfterMs;
}

/** Whether a site was stopped on purpose. After our own start, nobody tries to reach it, and we know it from before. */
export function hasLeft({ link, linkReason, absence }: PeerStatus): boolean {
  return (
    link === 'left' || (link === 'connecting' && linkReason === '' && absence?.isMeant === true)
  );
}

/** A move ends one of its two sites for good. */
export function isRetired({ move, cluster, isMovedAway }: PeerStatus): boolean {
  return isMovedAway === true || move?.retired === cluster;
}

/** The note that a site was stopped becomes a warning once that has lasted, or at once if no restart can bring it back. */
function stop(peer: PeerStatus, nowMs: number, admission: Admission | undefined): Condition {
  const { cluster: subject, absence } = peer;
  const sinceMs = absence?.sinceMs ?? peer.sinceMs;
  const isBrief = nowMs - sinceMs < longStopMs && admission?.state !== 'refused';
  const values = {
    ...countdown(peer),
    retired: String(isRetired(peer)),
    paused: String(peer.paused),
  };
  if (isBrief || isRetired(peer)) return condition('peer-left', { subject, sinceMs, values });
  const time = { atMs: sinceMs };
  return condition('peer-stopped', { subject, sinceMs, values: { ...values, time } });
}

function away(
  code: 'peer-away' | 'peer-overdue',
  peer: PeerStatus,
  values: Readonly<Record<string, TextValue>>,
): Condition {
  const sinceMs = peer.lastHeardMs ?? peer.absence?.sinceMs ?? peer.sinceMs;
  const facts = { subject: peer.cluster, sinceMs };
  return condition(code, { ...facts, values: { ...countdown(peer), ...values } });
}

/** How many copies are kept, and for how long: `fate` is `none`, `kept` or `until`. */
function countdown(
  peer: PeerStatus,
): Readonly<Record<string, string | number | { remainingUntilMs: number }>> {
  if (peer.copies === 0) return { fate: 'none', count: 0, left: '' };
  if (peer.expiresAtMs === undefined) return { fate: 'kept', count: peer.copies, left: '' };
  return { fate: 'until', count: peer.copies, left: { remainingUntilMs: peer.expiresAtMs } };
}
