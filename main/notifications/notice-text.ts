// What a notification says, in one sentence, and the page that it opens.

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText, timeOfDay } from '../../proto/health.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Translate } from '../../proto/translate.ts';
import { wholeSentence } from '../tray/tray-view.ts';
import type { Cause } from './notice-policy.ts';

interface Known {
  readonly process: () => DaemonProcess;
  readonly state: () => State | undefined;
}

/** Returns the sentence without a countdown, because a notification is not updated. */
export function titleOf({ condition }: Cause, known: Known, t: Translate, nowMs: number): string {
  if (condition?.text === undefined) {
    return wholeSentence({ process: known.process(), state: known.state() }, t, nowMs);
  }
  const { code, subject, sinceMs = nowMs, text } = condition;
  const time = timeOfDay(sinceMs, t, nowMs);
  if (code === 'peer-silent' || code === 'peer-connecting') {
    return t('desktop.notice.silent', { subject, time });
  }
  if (code.startsWith('registry-')) return t('desktop.notice.registry', { time });
  const [first = ''] = renderText(text, t, nowMs).split(/(?<=[.。])\s*(?=\p{Lu}|\p{Lo})/u);
  return first;
}

/** Returns the page that explains the problem and offers a solution. */
export function routeOf({ category, condition }: Cause): string {
  switch (category) {
    case 'held':
      return 'held';
    case 'peers':
      return condition?.code.startsWith('peer-') === true
        ? `clusters?cluster=${encodeURIComponent(condition.subject)}`
        : 'clusters';
    case 'registry':
      return 'diagnostics';
    case 'daemon':
      return 'settings';
  }
}
