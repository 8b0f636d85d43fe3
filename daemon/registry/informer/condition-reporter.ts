// Reports a condition only when it changes.

import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { RegistryCondition } from '../driver.ts';

/**
 * Returns a function that passes a condition to `report` when its text or its end changes, and logs it only when its
 * reason changes: the text of some drivers is a countdown. `silentForMs` counts from the last `answering`, not from the
 * call that timed out.
 */
export function createConditionReporter(
  report: (condition: RegistryCondition) => void,
  address: () => string,
  logger: Logger,
  clock: Clock,
): (condition: RegistryCondition) => void {
  let lastReason = '';
  let lastText = '';
  let lastUntilMs = 0;
  let answeredMs: number | undefined;
  return (condition) => {
    const { state } = condition;
    if (state === 'answering') answeredMs = clock.monotonicMs();
    const reason = state === 'answering' ? state : condition.reason;
    const text = state === 'answering' ? state : `${reason}: ${condition.detail}`;
    const untilMs = state === 'answering' ? 0 : (condition.missing?.untilMs ?? 0);
    // The two clocks that it is computed from differ a little each time.
    if (text === lastText && Math.abs(untilMs - lastUntilMs) < 1_000) return;
    if (reason !== lastReason) {
      const level = needsAttention(reason) ? 'warn' : 'info';
      logger[level]({ condition: reason, address: address() }, `registry ${text}`);
    }
    lastReason = reason;
    lastText = text;
    lastUntilMs = untilMs;
    if (state === 'answering' || answeredMs === undefined) report(condition);
    else report({ ...condition, silentForMs: Math.round(clock.monotonicMs() - answeredMs) });
  };
}

/** A start and a wait for owners end by themselves. */
function needsAttention(reason: string): boolean {
  return !['answering', 'starting', 'waiting-for-owners'].includes(reason);
}
