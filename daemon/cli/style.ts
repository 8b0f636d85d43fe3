// Colours, which appear only on a terminal. Every state also has a mark and a word, so nothing
// depends on colour.

import type { CliIo } from './io.ts';

export type Tone = 'good' | 'warning' | 'bad' | 'quiet' | 'strong' | 'plain';

export interface Style {
  readonly colours: boolean;
  paint(text: string, tone: Tone): string;
}

/** SGR parameters (ECMA-48 §8.3.117) of the terminal's own palette, so they match its theme. */
const codes: Readonly<Record<Exclude<Tone, 'plain'>, string>> = {
  good: '32',
  warning: '33',
  bad: '31',
  quiet: '2',
  strong: '1',
};

/** Returns the style of an output: colours on a terminal, unless NO_COLOR (no-color.org) is set. */
export function createStyle(io: Pick<CliIo, 'isTerminal' | 'environment'>): Style {
  const { NO_COLOR: noColour, TERM: terminal } = io.environment;
  const colours = io.isTerminal && (noColour ?? '') === '' && terminal !== 'dumb';
  return {
    colours,
    paint: (text, tone) =>
      colours && tone !== 'plain' && text !== '' ? `\u001B[${codes[tone]}m${text}\u001B[0m` : text,
  };
}

/** Mark and tone of every state. Unknown states get the neutral mark. */
const marks: Readonly<Record<string, readonly [string, Tone]>> = {
  'in-sync': ['●', 'good'],
  'catching-up': ['◐', 'warning'],
  degraded: ['▲', 'bad'],
  holding: ['◆', 'warning'],
  paused: ['‖', 'warning'],
  alone: ['○', 'quiet'],
  starting: ['○', 'quiet'],
  unknown: ['?', 'warning'],
  connected: ['●', 'good'],
  connecting: ['◌', 'warning'],
  silent: ['?', 'warning'],
  refused: ['✗', 'bad'],
  left: ['○', 'quiet'],
  alive: ['●', 'good'],
  leaving: ['○', 'quiet'],
  failed: ['✗', 'bad'],
  native: ['■', 'plain'],
  pending: ['◐', 'warning'],
  kept: ['?', 'warning'],
  held: ['◆', 'warning'],
  quarantined: ['▽', 'warning'],
  'left-out': ['○', 'quiet'],
  equal: ['●', 'good'],
  different: ['▲', 'warning'],
  unreachable: ['▲', 'warning'],
  unusable: ['✗', 'bad'],
  changed: ['▲', 'warning'],
  merged: ['▲', 'warning'],
  invisible: ['▲', 'warning'],
  answering: ['●', 'good'],
  ok: ['✓', 'good'],
  warn: ['!', 'warning'],
  fail: ['✗', 'bad'],
  skipped: ['–', 'quiet'],
  info: ['i', 'quiet'],
  warning: ['!', 'warning'],
  error: ['✗', 'bad'],
};

export function markOf(state: string): { readonly mark: string; readonly tone: Tone } {
  const [mark, tone] = marks[state] ?? ['·', 'plain'];
  return { mark, tone };
}
