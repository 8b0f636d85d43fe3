// A month in the life of a site: two silences, a pause and a night without a syncer, and then its present state.

import type { InstanceRow } from '../../../daemon/sync/types.ts';
import type {
  CloseSiteRequest,
  CloseSiteResponse,
  State,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type {
  SiteHistory,
  SiteSample,
  StateSpan,
} from '../../../proto/gen/syncer/control/v1/site_history.ts';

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

export function siteHistoryOf(state: State, site: string): SiteHistory {
  const { nowMs, figures, identity } = state;
  const peer = state.peers?.peers.find(({ cluster }) => cluster === site);
  const isOwn = site === identity?.cluster;
  const isNew = peer === undefined && (!isOwn || state.peers?.peers.length === 0);
  if (isNew) return { nowMs, stepMs, spans: [], samples: [] };

  const spans: StateSpan[] = [];
  let fromMs = nowMs - 31 * dayMs;
  const add = (word: string, toMs: number): void => {
    if (word !== '' && toMs > fromMs) {
      spans.push({ state: word, fromMs, toMs, durationMs: toMs - fromMs, count: 1 });
    }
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

  const out = state.links?.links.find(({ from, to }) => from === identity?.cluster && to === site);
  const [delayIn, delayOut] = [(peer ?? figures)?.lag?.p50Ms, (out ?? figures)?.lag?.p50Ms];
  const copiesIn = peer?.copies ?? figures?.foreignInstances;
  const copiesOut = isOwn ? figures?.exportedInstances : out?.instances;
  const samples = Array.from({ length: dayMs / stepMs + 1 }, (_, index): SiteSample => {
    const timeMs = nowMs - dayMs + index * stepMs;
    const word = spans.find(({ toMs }) => toMs >= timeMs)?.state;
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
  return { nowMs, stepMs, spans, samples };
}

export function fakeRetire(
  rows: readonly InstanceRow[],
  { cluster, action }: CloseSiteRequest,
): CloseSiteResponse {
  const copies = rows.filter(({ originCluster }) => originCluster === cluster);
  const services = [...Map.groupBy(copies, ({ key }) => key.name).values()].map((group) => ({
    key: group[0]?.key,
    copies: group.length,
    removed: true,
  }));
  return { services, copies: copies.length, closed: action === 'close' };
}
