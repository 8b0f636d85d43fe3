// Each site reports its imports in its heartbeats. From these, a site that was away learns what others have announced
// meanwhile. Such a report is not signed by its subject, so it can only keep copies longer, and never removes one.

import { longestAbsenceMs, type ReportedImport } from '../../model/records.ts';
import type { PeerState } from './peer-state.ts';

/** A larger pool reports only this many broken imports, and the absences. */
const maxReported = 10;
/** Readers take 64 entries in all. */
const maxAbsences = 54;

export function reportImports(peers: ReadonlyMap<string, PeerState>): readonly ReportedImport[] {
  const all = [...peers.values()];
  const usual = all.filter(
    ({ streamState }) => all.length <= maxReported || streamState === 'silent',
  );
  const away = all.filter(({ awayUntilMs }) => awayUntilMs !== undefined);
  const reported = new Set([...usual.slice(0, maxReported), ...away.slice(0, maxAbsences)]);
  return [...reported].map(
    ({ cluster, streamState: state, sinceMs, lastHeardMs = 0, awayUntilMs: untilMs }) => ({
      cluster,
      state,
      sinceMs,
      ...(untilMs !== undefined && { absence: { sinceMs: lastHeardMs, untilMs } }),
    }),
  );
}

/** Applies what the connected peers know of the departure of the others. */
export function learnDepartures(peers: ReadonlyMap<string, PeerState>, nowMs: number): void {
  const { heard = [], unheard = [] } = Object.groupBy(peers.values(), ({ streamState }) =>
    streamState === 'connected' ? 'heard' : 'unheard',
  );
  if (unheard.length === 0) return;
  const all = heard.flatMap(({ health, clockOffsetMs }) => byOurClock(health.links, clockOffsetMs));
  const bySubject = Map.groupBy(all, ({ cluster }) => cluster);
  for (const peer of unheard) {
    const reports = bySubject.get(peer.cluster) ?? [];
    const isRunning = reports.some(({ state }) => state === 'connected');
    // An announcement from before our last stream is over.
    const news = reports.filter(
      (one) => !isRunning && (one.absence ?? one).sinceMs > peer.connected.dateMs,
    );
    peer.reportedLeftMs = news.find(({ state }) => state === 'left')?.sinceMs;
    const forMs = Math.max(...news.map(({ absence }) => absence?.untilMs ?? 0)) - nowMs;
    if (forMs > 0 && (peer.awayUntilMs ?? 0) < nowMs) peer.away(Math.min(forMs, longestAbsenceMs));
  }
}

export function byOurClock(
  streams: readonly ReportedImport[] | undefined,
  clockOffsetMs: number | undefined,
): readonly ReportedImport[] {
  if (streams === undefined || clockOffsetMs === undefined) return [];
  // In whole seconds, so that a time does not change with each measurement.
  const ours = (theirMs: number): number => theirMs - Math.round(clockOffsetMs / 1_000) * 1_000;
  return streams.map(({ absence, ...report }) => ({
    ...report,
    sinceMs: ours(report.sinceMs),
    absence: absence && { sinceMs: ours(absence.sinceMs), untilMs: ours(absence.untilMs) },
  }));
}
