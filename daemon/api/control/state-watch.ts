// Streams the state: everything at first, and then changed sections, at most as often as requested.

import type { State, WatchStateRequest } from '../../../proto/gen/syncer/control/v1/control.ts';
import { sleep } from '../../support/clock.ts';
import { viewSiteState } from './follower-state.ts';
import type { ControlBackend } from './ports.ts';
import type { InTurn } from './scheduler.ts';

const defaultIntervalMs = 250;
/**
 * How long to wait for an event before checking again. A missing heartbeat, for example, is no
 * event.
 */
const recheckMs = 1_000;

/**
 * How often the registry's timings are sent if nothing else has changed. They change several times
 * a second, so a lower value would keep every page busy.
 */
const roundTimesMs = 10_000;
const timings = new Set(['roundMs', 'intervalMs', 'readShare', 'readDelayMs']);

type Section = Exclude<keyof State, 'nowMs'>;
const sections = [
  'identity',
  'summary',
  'registry',
  'figures',
  'peers',
  'links',
  'members',
  'pool',
  'demo',
] as const satisfies readonly Section[];

/** Yields states until `signal` aborts. Unchanged sections are `undefined`. */
export async function* watchState(
  backend: ControlBackend,
  { minIntervalMs }: WatchStateRequest,
  signal: AbortSignal,
  inTurn: InTurn,
): AsyncGenerator<State> {
  const gapMs = minIntervalMs > 0 ? minIntervalMs : defaultIntervalMs;
  const hints = computeHints(backend);
  const sent = new Map<Section, string>();
  let roundTimesSentMs = -Infinity;
  try {
    while (!signal.aborted) {
      const nowMs = backend.clock.monotonicMs();
      const areTimesDue = nowMs - roundTimesSentMs >= roundTimesMs;
      const state = await inTurn(() => viewSiteState(backend));
      const changed = await inTurn(() => changedSections(state, sent, areTimesDue));
      if (changed?.registry !== undefined) roundTimesSentMs = nowMs;
      if (changed !== undefined) yield changed;
      if (!(await pause(backend, gapMs, signal))) return;
      await hints.next(backend, Math.max(0, recheckMs - gapMs), signal);
    }
  } catch (error) {
    if (error !== signal.reason) throw error;
  } finally {
    hints.stop();
  }
}

function changedSections(
  state: State,
  sent: Map<Section, string>,
  areTimesDue: boolean,
): State | undefined {
  const changed: State = {
    nowMs: state.nowMs,
    identity: undefined,
    summary: undefined,
    registry: undefined,
    figures: undefined,
    peers: undefined,
    links: undefined,
    members: undefined,
    pool: undefined,
  };
  let any = false;
  for (const section of sections) {
    const text = JSON.stringify(state[section], section === 'registry' ? withoutTimes : undefined);
    if (sent.get(section) === text && !(section === 'registry' && areTimesDue)) continue;
    sent.set(section, text);
    Object.assign(changed, { [section]: state[section] });
    any = true;
  }
  return any ? changed : undefined;
}

function withoutTimes(name: string, value: unknown): unknown {
  return timings.has(name) ? undefined : value;
}

interface Hints {
  /**
   * Resolves at a hint, including one since the last call, or after `timeoutMs`, or when aborted.
   */
  next(backend: ControlBackend, timeoutMs: number, signal: AbortSignal): Promise<void>;
  stop(): void;
}

function computeHints(backend: ControlBackend): Hints {
  let pending = false;
  let waiting: (() => void) | undefined;
  const hint = (): void => {
    pending = true;
    waiting?.();
  };
  const stops = [backend.engine.onChange(hint), backend.onChange(hint)];
  return {
    async next({ clock }, timeoutMs, signal) {
      if (!pending && !signal.aborted) {
        const woken = Promise.withResolvers<undefined>();
        const wake = (): void => woken.resolve(undefined);
        waiting = wake;
        const timer = clock.after(timeoutMs, wake);
        signal.addEventListener('abort', wake);
        await woken.promise;
        timer.cancel();
        // A page may stay open for months.
        signal.removeEventListener('abort', wake);
      }
      waiting = undefined;
      pending = false;
    },
    stop: () => stops.forEach((end) => end()),
  };
}

/** Returns false if the signal was aborted. */
async function pause({ clock }: ControlBackend, ms: number, signal: AbortSignal): Promise<boolean> {
  try {
    await sleep(clock, ms, signal);
    return true;
  } catch {
    return false;
  }
}
