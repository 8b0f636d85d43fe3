// Conditions of webhooks that do not get their messages.

import { condition, type Condition } from './condition.ts';

export interface FailingWebhook {
  /** Shows nothing secret. */
  readonly name: string;
  /** Its path in the configuration. */
  readonly key: string;
  readonly why: string;
  /** It refuses the messages, as opposed to being busy or away. */
  readonly isRefused: boolean;
  readonly sinceMs: number;
  /** The number of messages that wait. */
  readonly waiting: number;
}

export function notifyConditions(webhooks: readonly FailingWebhook[]): readonly Condition[] {
  return webhooks.map(({ name, key, why, isRefused, sinceMs, waiting }) => {
    // The translator has words for the system's code.
    const detail = why === 'timeout' ? 'ETIMEDOUT' : why;
    const values = { key, detail, count: waiting, refused: isRefused ? 'yes' : 'no' };
    return condition('notify-failing', { subject: name, sinceMs, values });
  });
}
