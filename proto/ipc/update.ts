// The state of the desktop program's own update, and what the tray and the window say about it.

import { timeOfDay } from '../status/health.ts';
import type { Translate } from '../text/translate.ts';
import type { RemoteFailure } from './verbs.ts';

/** Why an installation cannot replace itself. Each has a text in `desktop.update.manual`. */
export type ManualReason = 'package' | 'read-only' | 'unsigned';

/** `version` is the new one from `available` to `installing`, and otherwise the running one. */
export type UpdateState = { readonly version: string } & (
  | { readonly state: 'no-feed' | 'policy' | 'unchecked' | 'checking' | 'ready' | 'installing' }
  | { readonly state: 'current'; readonly checkedMs: number }
  | { readonly state: 'available'; readonly manual: ManualReason | undefined }
  | { readonly state: 'downloading'; readonly percent: number }
  | { readonly state: 'check-failed' | 'failed'; readonly failure: RemoteFailure }
);

export const updateSteps = ['check', 'download', 'install'] as const;
export type UpdateStep = (typeof updateSteps)[number];

/** Returns what the user can do next; `undefined` if updates are off or a step is running. */
export function nextUpdateStep({ state }: UpdateState): UpdateStep | undefined {
  switch (state) {
    case 'unchecked':
    case 'current':
    case 'check-failed':
    case 'failed':
      return 'check';
    case 'available':
      return 'download';
    case 'ready':
      return 'install';
    case 'no-feed':
    case 'policy':
    case 'checking':
    case 'downloading':
    case 'installing':
      return undefined;
  }
}

export function updateSentence(update: UpdateState, t: Translate, nowMs: number): string {
  return t(`desktop.update.${update.state}`, {
    version: update.version,
    ...(update.state === 'current' ? { time: timeOfDay(update.checkedMs, t, nowMs) } : {}),
    ...(update.state === 'downloading' ? { percent: update.percent } : {}),
  });
}
