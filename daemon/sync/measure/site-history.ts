// Records the history of every site: its states for a month, and its delays and copies for a day. Only the leader
// records. Time in which nobody did is a gap, which says nothing about any site. Only after a stop is the gap known to be
// one of this site.

import { offeredPrefix, untilKey, type LeaderValues } from '../../store/leader-values.ts';
import { every, type Clock } from '../../support/clock.ts';
import {
  decodeSample,
  encodeSamples,
  withOutward,
  type Sample,
  type SiteFigures,
} from './site-samples.ts';
import {
  change,
  clip,
  decodeTrack,
  emptyTrack,
  encodeTrack,
  fill,
  type Span,
  type Track,
} from './state-track.ts';

const trackPrefix = 'states/';
const samplePrefix = 'samples/';
/** Followers add the figures that other sites report to them. */
const outwardPrefix = 'outward/';
const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const tickMs = 5_000;
/** A longer step of the clock is a gap: the machine slept, or its clock was set. */
const longestStepMs = 30_000;
/** How long streams may take to come up after a gap. If they take longer, they were silent from its end. */
const connectMs = 30_000;
/** A crash loses this much. */
const saveMs = 60_000;
const sampleStepMs = 300_000;
/** A day, and a little more to compare the present with. */
const keptSamples = 292;
/** A day more than is shown, because the reader's days may begin at any hour. */
const keptMs = 31 * dayMs;
/** How long a clock that was set far must keep its time before anything is deleted because of it. */
const trustAfterMs = hourMs;

export interface ObservedSite extends SiteFigures {
  readonly site: string;
  /** `undefined` while it cannot be told, which leaves the last state in place. */
  readonly state: string | undefined;
  /** When the state began, if that was before it could be noticed. */
  readonly sinceMs?: number | undefined;
}

export interface Observation {
  /** This site and all others. */
  readonly sites: readonly ObservedSite[];
  readonly retired: readonly string[];
}

/** Without `withFigures`, only the states are used. In a large pool, the figures cost more than the states. */
type Observe = (withFigures: boolean) => Observation;

export interface SiteCourse {
  readonly spans: readonly Span[];
  readonly samples: readonly Sample[];
  readonly stepMs: number;
}

/** A time of recording without a gap. */
interface Run {
  readonly fromMs: number;
  toMs: number;
  savedMs: number;
  /** Monotonic. */
  readonly trustedFromMs: number;
  readonly tracks: Map<string, Track>;
  readonly changed: Set<string>;
  observation: Observation;
}

export class SiteHistory {
  readonly #store: LeaderValues;
  readonly #clock: Clock;
  readonly #own: string;
  #observe: Observe | undefined;
  #run: Run | undefined;
  #contributedSlot = 0;
  /** Since when the clock shows a time that is already recorded; monotonic. */
  #behindSinceMs: number | undefined;

  constructor(store: LeaderValues, clock: Clock, own: string) {
    this.#store = store;
    this.#clock = clock;
    this.#own = own;
  }

  /** Records what `observe` returns. Returns the function that saves and stops. */
  start(observe: Observe): () => void {
    this.#observe = observe;
    const timer = every(this.#clock, tickMs, () => this.#tick());
    const saveNow = (): void => {
      this.#tick();
      this.#save();
    };
    const unsubscribe = this.#store.onHandOver(saveNow);
    this.#tick();
    return () => {
      timer.cancel();
      unsubscribe();
      this.#tick();
      const run = this.#run;
      const own = run?.tracks.get(this.#own);
      if (run && own) setTrack(run, this.#own, change(own, 'away', seconds(run.toMs)));
      this.#save();
      this.#observe = undefined;
    };
  }

  /** Returns the history up to now, or at a follower up to the leader's last save. */
  read(site: string): SiteCourse {
    this.#tick(true);
    const [run, nowMs] = [this.#run, this.#clock.nowMs()];
    const track = run?.tracks.get(site) ?? decodeTrack(this.#store.all.get(trackPrefix + site));
    const ended = change(track, undefined, seconds(run?.toMs ?? this.#untilMs()));
    const spans = clip(ended.spans, seconds(nowMs - keptMs), seconds(nowMs));
    // The samples of a retired site remain until they are a day old.
    const fromMs = Math.max(nowMs - dayMs, (spans[0]?.from ?? Infinity) * 1_000);
    const samplesUnder = (prefix: string): Sample[] =>
      this.#entries(prefix).flatMap(([, text]) => decodeSample(text, site) ?? []);
    const stored = withOutward(samplesUnder(samplePrefix), samplesUnder(outwardPrefix));
    const present = run && decodeSample(encodeSamples(nowMs, run.observation.sites), site);
    const samples = stored
      .filter(({ timeMs }) => timeMs >= fromMs && timeMs < nowMs)
      .sort((one, other) => one.timeMs - other.timeMs);
    return { spans, samples: samples.concat(present ?? []), stepMs: sampleStepMs };
  }

  /** Returns how many copies this registry had 24 hours ago, if that was recorded. */
  copiesDayAgo(): number | undefined {
    const slot = slotOf(this.#clock.nowMs() - dayMs);
    const texts = [slot, slot - 1, slot + 1].map((near) =>
      this.#store.all.get(`${samplePrefix}${near}`),
    );
    return decodeSample(texts.find((text) => text !== undefined) ?? '', this.#own)?.copiesIn;
  }

  #tick(withFigures = false): void {
    if (!this.#store.isOpen || this.#observe === undefined) {
      this.#run = undefined;
      this.#contribute();
      return;
    }
    const nowMs = this.#clock.nowMs();
    const stepMs = nowMs - (this.#run?.toMs ?? nowMs);
    if (Math.abs(stepMs) > longestStepMs) {
      this.#save();
      this.#run = undefined;
    } else if (stepMs < 0) return;
    const run = (this.#run ??= this.#begin(nowMs));
    if (run === undefined) return;
    const isSaveDue = nowMs - run.savedMs >= saveMs;
    run.observation = this.#observe(withFigures || isSaveDue);
    this.#record(run, nowMs);
    run.toMs = nowMs;
    if (isSaveDue) {
      this.#sample(run);
      this.#save();
    }
  }

  /** At a follower, completes the leader's newest sample. */
  #contribute(): void {
    const slot = slotOf(this.#clock.nowMs());
    const text = this.#store.all.get(`${samplePrefix}${slot}`);
    if (text === undefined || slot === this.#contributedSlot) return;
    this.#contributedSlot = slot;
    const sites = (this.#observe?.(true).sites ?? [])
      .filter(({ site, copiesOut }) => site !== this.#own && copiesOut !== undefined)
      .map((figures) => ({ ...figures, delayInMs: undefined, copiesIn: undefined }));
    if (sites[0] === undefined) return;
    const value = encodeSamples(Number.parseInt(text, 10), sites);
    this.#store.contribute(`${outwardPrefix}${slot}/${sites[0].site}`, value);
  }

  /** Ends the states of the last run where it ended, and a stop of this site now. Returns `undefined` while the clock is behind that time. */
  #begin(nowMs: number): Run | undefined {
    const [untilMs, monotonicMs] = [this.#untilMs(), this.#clock.monotonicMs()];
    if (nowMs < untilMs && monotonicMs - (this.#behindSinceMs ??= monotonicMs) < trustAfterMs) {
      return undefined;
    }
    this.#behindSinceMs = undefined;
    const tracks = new Map<string, Track>();
    for (const [site, text] of this.#entries(trackPrefix)) {
      const track = decodeTrack(text);
      const wasStopped = site === this.#own && track.open?.state === 'away';
      const { spans } = change(track, undefined, seconds(wasStopped ? nowMs : untilMs));
      const ended = { spans: clip(spans, 0, seconds(nowMs)) };
      tracks.set(site, ended);
      // Otherwise a crash before the first save would prolong the stop.
      if (wasStopped) this.#store.put(trackPrefix + site, encodeTrack(ended));
    }
    for (const [slot] of this.#entries(samplePrefix)) {
      if (Number(slot) > slotOf(nowMs)) this.#store.put(`${samplePrefix}${slot}`, undefined);
    }
    return {
      fromMs: nowMs,
      toMs: nowMs,
      savedMs: nowMs,
      trustedFromMs: monotonicMs + (nowMs - untilMs > hourMs ? trustAfterMs : 0),
      tracks,
      changed: new Set(tracks.keys()),
      observation: { sites: [], retired: [] },
    };
  }

  #record(run: Run, nowMs: number): void {
    const { sites, retired } = run.observation;
    const gone = new Set(run.tracks.keys());
    for (const { site, state, sinceMs = nowMs } of sites) {
      gone.delete(site);
      const track = run.tracks.get(site) ?? emptyTrack;
      if (state === undefined || state === track.open?.state) continue;
      const isStarting = track.open === undefined && nowMs - run.fromMs < connectMs;
      if (isStarting && (state === 'silent' || state.endsWith('registry'))) continue;
      const earliest = Math.max(
        seconds(run.fromMs),
        track.open?.from ?? track.spans.at(-1)?.to ?? 0,
      );
      const at = Math.max(earliest, seconds(Math.min(sinceMs, nowMs)));
      setTrack(run, site, change(track, state, at));
    }
    for (const site of gone) {
      const track = run.tracks.get(site) ?? emptyTrack;
      if (retired.includes(site)) setTrack(run, site, emptyTrack);
      else if (track.open !== undefined)
        setTrack(run, site, change(track, undefined, seconds(nowMs)));
    }
  }

  /** Takes a sample if one is due, and then drops what is too old. */
  #sample(run: Run): void {
    const slot = slotOf(run.toMs);
    if (this.#store.all.has(`${samplePrefix}${slot}`)) return;
    this.#store.put(`${samplePrefix}${slot}`, encodeSamples(run.toMs, run.observation.sites));
    const isTrusted = this.#clock.monotonicMs() >= run.trustedFromMs;
    const slots = this.#entries(samplePrefix).map(([name]) => Number(name));
    for (const [rank, old] of slots.sort((one, other) => other - one).entries()) {
      if (rank >= keptSamples || (isTrusted && old <= slot - keptSamples)) {
        this.#store.put(`${samplePrefix}${old}`, undefined);
      }
    }
    for (const [key] of this.#entries(outwardPrefix)) {
      const isKept = this.#store.all.has(`${samplePrefix}${Number.parseInt(key, 10)}`);
      if (!isKept) this.#store.put(outwardPrefix + key, undefined);
    }
    if (!isTrusted) return;
    for (const [site, track] of run.tracks) {
      const spans = track.spans.filter(({ to }) => to > seconds(run.toMs - keptMs));
      if (spans.length < track.spans.length) setTrack(run, site, { ...track, spans });
    }
  }

  #save(): void {
    const run = this.#run;
    if (run === undefined) return;
    this.#takeOffered(run);
    for (const site of run.changed) {
      const text = encodeTrack(run.tracks.get(site) ?? emptyTrack);
      if (text === '') run.tracks.delete(site);
      this.#store.put(trackPrefix + site, text === '' ? undefined : text);
    }
    run.changed.clear();
    run.savedMs = run.toMs;
    this.#store.put(untilKey, String(run.toMs));
  }

  /** Merges the history that a replica has brought from its time as a single syncer, or from an etcd that was lost. */
  #takeOffered(run: Run): void {
    if (!this.#store.all.has(offeredPrefix + untilKey)) return;
    const until = seconds(Math.min(run.toMs, this.#untilMs(offeredPrefix)));
    for (const [key, text] of this.#entries(offeredPrefix)) {
      if (key.startsWith(trackPrefix)) {
        const site = key.slice(trackPrefix.length);
        const { spans } = change(decodeTrack(text), undefined, until);
        setTrack(run, site, fill(run.tracks.get(site) ?? emptyTrack, spans));
      } else if (key.startsWith(samplePrefix) && !this.#store.all.has(key))
        this.#store.put(key, text);
      this.#store.put(offeredPrefix + key, undefined);
    }
  }

  #untilMs(prefix = ''): number {
    return Number(this.#store.all.get(prefix + untilKey)) || 0;
  }

  /** Returns the values under a prefix, by the rest of their keys. */
  #entries(prefix: string): (readonly [string, string])[] {
    return [...this.#store.all]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value]);
  }
}

function setTrack(run: Run, site: string, track: Track): void {
  run.tracks.set(site, track);
  run.changed.add(site);
}

function seconds(ms: number): number {
  return Math.floor(ms / 1_000);
}

function slotOf(timeMs: number): number {
  return Math.floor(timeMs / sampleStepMs);
}
