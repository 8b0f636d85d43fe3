// The states of one site over time, in a bounded size. Times are whole seconds since 1970.

export interface Span {
  readonly state: string;
  readonly from: number;
  readonly to: number;
  /** The time in that state. Less than `to - from` if spans were merged. */
  readonly seconds: number;
  /** How often the state began. 0 if it continues after a time that was not recorded. */
  readonly count: number;
}

export interface Track {
  /** By `from`. Time that none covers was not recorded. */
  readonly spans: readonly Span[];
  /** The present state. It lasts as long as the whole history, so a steady site is never written again. */
  readonly open?: Pick<Span, 'state' | 'from'> | undefined;
}

export const emptyTrack: Track = { spans: [] };
const maxSpans = 120;

/** Ends the present state at `at`, and begins `state` if there is one. */
export function change({ spans, open }: Track, state: string | undefined, at: number): Track {
  const next = state === undefined ? undefined : { state, from: at };
  if (open === undefined || at <= open.from) return { spans, open: next };
  const end = Math.max(...spans.map(({ to }) => to));
  const count = spans.some((span) => span.to === end && span.state === open.state) ? 0 : 1;
  return {
    spans: bounded([...spans, { ...open, to: at, seconds: at - open.from, count }]),
    open: next,
  };
}

/** Returns the part between two times. A merged span that is cut loses time in proportion. */
export function clip(spans: readonly Span[], from: number, to: number): readonly Span[] {
  return spans.flatMap((span) => {
    const part = { from: Math.max(from, span.from), to: Math.min(to, span.to) };
    if (part.to <= part.from) return [];
    const share = (part.to - part.from) / (span.to - span.from);
    const count = Math.ceil(span.count * share);
    return { state: span.state, ...part, seconds: Math.ceil(span.seconds * share), count };
  });
}

/** Adds the spans of another syncer's history for the times that `track` does not cover. */
export function fill(track: Track, others: readonly Span[]): Track {
  const missing = clip(others, 0, track.open?.from ?? Infinity).filter(
    ({ from, to }) => clip(track.spans, from, to).length === 0,
  );
  const spans = [...track.spans, ...missing].sort((one, other) => one.from - other.from);
  return { ...track, spans: bounded(spans) };
}

/**
 * Merges spans of the same state until few enough are left, which keeps the total time and the count of each state.
 * Those go first that are closest for their age, so the last hours keep their detail longest.
 */
function bounded(spans: readonly Span[]): readonly Span[] {
  const kept = [...spans];
  const now = kept.at(-1)?.from ?? 0;
  while (kept.length > maxSpans) {
    let best: { readonly cost: number; readonly first: Span; readonly second: Span } | undefined;
    const previous = new Map<string, Span>();
    for (const second of kept) {
      const first = previous.get(second.state);
      previous.set(second.state, second);
      if (first === undefined) continue;
      const blurred = second.to - first.from - first.seconds - second.seconds;
      const cost = blurred / (Math.max(0, now - second.to) + 3_600);
      if (best === undefined || cost < best.cost) best = { cost, first, second };
    }
    if (best === undefined) return kept.slice(-maxSpans);
    const { first, second } = best;
    kept[kept.indexOf(first)] = {
      ...first,
      to: second.to,
      seconds: first.seconds + second.seconds,
      count: first.count + second.count,
    };
    kept.splice(kept.indexOf(second), 1);
  }
  return kept;
}

/** One line per span: `state from length seconds count`. The present state has only the first two. */
export function encodeTrack({ spans, open }: Track): string {
  const lines = spans.map(({ state, from, to, seconds, count }) =>
    [state, from, to - from, seconds, count].join(' '),
  );
  return [...lines, ...(open === undefined ? [] : [`${open.state} ${open.from}`])].join('\n');
}

/** Leaves out lines that it cannot read. */
export function decodeTrack(text: string | undefined): Track {
  const spans: Span[] = [];
  let open: Track['open'];
  for (const line of text?.split('\n') ?? []) {
    const [, state, ...figures] = /^([a-z-]+) (\d+)(?: (\d+) (\d+) (\d+))?$/.exec(line) ?? [];
    if (state === undefined) continue;
    const [from = 0, length = NaN, seconds = 0, count = 0] = figures.map(Number);
    if (Number.isNaN(length)) open = { state, from };
    else spans.push({ state, from, to: from + length, seconds, count });
  }
  return { spans, open };
}
