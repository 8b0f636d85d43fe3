import type { Tone } from '../components/tone.ts';
import { stateLabel } from '../lib/labels.ts';

const states: Partial<Record<Tone, string>> = {
  good: 'ok',
  busy: 'connecting',
  warn: 'warning',
  bad: 'failed',
  off: 'skipped',
};

/** The sign of a check as a word, for screen readers. */
export function toneLabel(tone: Tone): string {
  return stateLabel(states[tone] ?? 'unknown');
}
