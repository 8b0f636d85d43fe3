// A month in the life of a site: two silences, a pause and a night without a syncer, and then its present state.

import type { SiteCourse } from '../../../daemon/sync/measure/site-history.ts';
import type { Sample } from '../../../daemon/sync/measure/site-samples.ts';
import type { Span } from '../../../daemon/sync/measure/state-track.ts';
import type { SyncStatus } from '../../../daemon/sync/types.ts';
import { outwardFactor } from './peers.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;
const stepMs = 5 * minuteMs;
/** How long ago each began, and how long it lasted. An empty state is a gap. */
const events = [
  { state: '', agoMs: 25 * dayMs, forMs: 30 * hourMs },
  { state: 'silent', agoMs: 18 * dayMs, forMs: 9 * minuteMs },
  { state: 'paused', agoMs: 16.5 * hourMs, forMs: 90 * minuteMs },
  { state: 'silent', agoMs: 5 * hourMs + 20 * minuteMs, forMs: 220_000 },
];

export function siteHistoryOf(status: SyncStatus, site: string, nowMs: number): SiteCourse {
  const peer = status.peers.find(({ cluster }) => cluster === site);
  const isOwn = site === status.cluster;
  const isNew = peer === undefined && (!isOwn || status.peers.length === 0);
  if (isNew) return { stepMs, spans: [], samples: [] };

  const spans: Span[] = [];
  let fromMs = nowMs - 31 * dayMs;
  const add = (state: string, toMs: number): void => {
    const [from, to] = [Math.ceil(fromMs / 1_000), Math.ceil(toMs / 1_000)];
    if (state !== '' && to > from) spans.push({ state, from, to, seconds: to - from, count: 1 });
    fromMs = Math.max(fromMs, toMs);
  };
  for (const { state: word, agoMs, forMs } of events) {
    add('connected', nowMs - agoMs);
    add(isOwn && word === 'silent' ? 'registry' : word, nowMs - agoMs + forMs);
  }
  if (peer?.link === 'silent') {
    add('connected', peer.lastHeardMs ?? peer.sinceMs);
    add('silent', nowMs);
  } else if (peer?.paused === true || (peer?.held ?? 0) > 0) {
    add('connected', peer?.pausedSinceMs ?? nowMs - 20 * minuteMs);
    add(peer?.paused === true ? 'paused' : 'held', nowMs);
  } else add('connected', nowMs);

  const delayIn = (peer ?? status.peers[0])?.lag.p50Ms;
  const delayOut = delayIn && delayIn * outwardFactor;
  const [copiesIn, copiesOut] = [peer?.copies ?? status.foreignInstances, status.exportedInstances];
  const samples = Array.from({ length: dayMs / stepMs + 1 }, (_, index): Sample => {
    const timeMs = nowMs - dayMs + index * stepMs;
    const word = spans.find(({ to }) => to * 1_000 >= timeMs)?.state;
    const evening = Math.exp(-(((index - 62) / 20) ** 2));
    const wave = 1 + 0.04 * Math.sin(index / 13) + 0.015 * Math.sin(index * index);
    const level = 1 + 0.1 * Math.sin(Math.floor((288 - index) / 34) * 1.7);
    const scaled = (value: number | undefined, by: number) => value && Math.round(value * by);
    return {
      timeMs,
      delayInMs: word === 'connected' ? scaled(delayIn, wave + 0.2 * evening) : undefined,
      delayOutMs: word === 'silent' ? undefined : scaled(delayOut, 2 - wave + 0.5 * evening),
      copiesIn: scaled(copiesIn, level),
      copiesOut: word === 'silent' ? undefined : scaled(copiesOut, 2 - level),
    };
  });
  return { stepMs, spans, samples };
}
