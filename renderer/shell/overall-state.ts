// The overall state in one word. Without a connection, the state of the connection is used instead.

import type { Overall } from '../../proto/status/health.ts';
import { overallByTone } from '../../proto/status/status.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { Tone } from '../components/tone.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { describeFailure, isSessionOver, type Failure } from '../lib/failure.ts';
import { formatTime } from '../lib/format.ts';
import { stateLabel, toneOf } from '../lib/labels.ts';
import { language } from '../lib/language.svelte.ts';
import { processState } from '../lib/process-state.svelte.ts';
import { status } from '../lib/status.svelte.ts';
import { target } from '../lib/target.ts';
import { describeSilence } from '../manage/silence.ts';

/** A state of the whole, or of the daemon's process where that says more. */
export type OverallState =
  | Overall
  | 'connecting'
  | 'stopped'
  | 'failed'
  | 'stopping'
  | 'session-ended';

/** Reads reactive state: call it from markup or `$derived`. */
export function overallState(): OverallState {
  if (daemonState.connection.state === 'connected') {
    return (daemonState.state?.summary?.overall ?? 'unknown') as Overall;
  }
  const process = processState.process?.state;
  if (process === 'stopped' || process === 'failed' || process === 'stopping') return process;
  if (process === 'starting') return 'starting';
  if (daemonState.connection.state === 'connecting') return 'connecting';
  return isSessionOver(daemonState.connection.error) ? 'session-ended' : 'unknown';
}

/** Returns the verdict of the overview in a word or two. Reads reactive state, too. */
export function briefVerdict(t: Translate): { readonly tone: Tone; readonly word: string } {
  const overall = overallState();
  const { state, connection } = daemonState;
  if (status.current === undefined || connection.state !== 'connected') {
    return { tone: toneOf(overall), word: stateLabel(overall) };
  }
  const { tone } = status.current.own;
  if (tone === 'off' && isWorkstation(state)) return { tone, word: t('ui.manage.workstation') };
  if (tone === 'held' || tone === 'silent') return { tone, word: t('ui.app.needs-you') };
  if (tone === 'unknown') return { tone, word: stateLabel(tone) };
  const isSaid = tone === 'busy' ? overall === 'starting' : tone === 'off' && overall === 'alone';
  return { tone, word: stateLabel(isSaid ? overall : (overallByTone[tone] ?? 'degraded')) };
}

/**
 * Returns why nothing can be loaded, and what to do; undefined while the daemon answers or is first asked.
 * Reads reactive state, too.
 */
export function silenceNow(t: Translate): Failure | undefined {
  const { connection, heardMs } = daemonState;
  if (connection.state === 'connected') return undefined;
  const whole = overallState();
  if (whole === 'stopped' || whole === 'failed') {
    return { text: t('ui.process.stopped'), remedy: t('ui.process.down-remedy') };
  }
  if (whole === 'stopping') return { text: t('ui.process.stopping'), remedy: '' };
  if (whole === 'starting') return { text: t('ui.process.started'), remedy: '' };
  if (connection.state === 'connecting') return undefined;
  if (target !== undefined) return describeSilence(connection.error, target, t);
  const failure = describeFailure(connection.error, t);
  if (whole === 'session-ended') return failure;
  const sinceMs = heardMs === 0 ? connection.sinceMs : heardMs;
  const time = formatTime(sinceMs, Date.now(), language.locale);
  return {
    text: t('ui.overview.unknown-since', { time }),
    remedy: failure.remedy === '' ? t('ui.connection.retrying') : failure.remedy,
  };
}
