// The words of the daemon (states, actions, codes) in the reader's language, and the tone that each
// is shown in. A word that this version does not know is shown as it is.

import type { Activity, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText, textArgument } from '../../proto/status/health.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';
import { language } from './language.svelte.ts';

const tones: Readonly<Record<string, Tone>> = {
  // The whole.
  starting: 'busy',
  'in-sync': 'good',
  'catching-up': 'busy',
  degraded: 'warn',
  holding: 'held',
  paused: 'paused',
  alone: 'off',
  // Instances.
  native: 'good',
  pending: 'busy',
  kept: 'warn',
  held: 'held',
  quarantined: 'warn',
  'left-out': 'off',
  refused: 'bad',
  'dead-copy': 'warn',
  unreachable: 'warn',
  unreadable: 'warn',
  unusable: 'bad',
  changed: 'warn',
  merged: 'warn',
  invisible: 'warn',
  incomplete: 'off',
  unexported: 'warn',
  renamed: 'off',
  'inside-only': 'off',
  excluded: 'off',
  conflict: 'off',
  // Links and members.
  connected: 'good',
  connecting: 'busy',
  silent: 'silent',
  left: 'off',
  alive: 'good',
  leaving: 'busy',
  failed: 'bad',
  answering: 'good',
  // Self-checks and conditions.
  ok: 'good',
  warn: 'warn',
  fail: 'bad',
  skipped: 'off',
  info: 'unknown',
  warning: 'warn',
  error: 'bad',
  // Held removals.
  waiting: 'held',
  keep: 'off',
  approved: 'off',
  // The daemon's process.
  running: 'good',
  attached: 'good',
  stopped: 'off',
  stopping: 'busy',
};

export function toneOf(word: string): Tone {
  return tones[word] ?? 'unknown';
}

/** The word of a state, in the reader's language. */
export function stateLabel(word: string): string {
  return known(`ui.state.${word}` as MessageKey) ?? word;
}

/** A kind of registry by its product's name; a driver from outside by its own. */
export function registryLabel(kind: string): string {
  return known(`ui.registry-kind.${kind}` as MessageKey) ?? kind;
}

/** What was done, of the audit log or a plan. */
export function actionLabel(action: string): string {
  return known(`ui.action.${action}` as MessageKey) ?? action;
}

/** The step of an explanation. */
export function stepLabel(code: string): string {
  return known(`ui.step.${code}` as MessageKey) ?? known(`ui.state.${code}` as MessageKey) ?? code;
}

/** Returns the text of a reason, or an empty text. Reasons contain no relative times. */
export function reasonText(reason: Text | undefined): string {
  return reason === undefined ? '' : renderText(reason, language.t, 0);
}

/** Returns the address of the instance, because people know addresses rather than ids. */
export function addressOf({ reason, instance }: Activity): string {
  return textArgument(reason, 'endpoint') ?? instance;
}

function known(key: MessageKey): string | undefined {
  const said = language.t(key);
  return said === `%${key}%` ? undefined : said;
}
