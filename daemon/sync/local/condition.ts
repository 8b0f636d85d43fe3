// What the condition of a registry means for the engine. Pure.

import type { RegistryCondition, UnknownReason } from '../../registry/driver.ts';

const contentReasons: ReadonlySet<string> = new Set<UnknownReason>([
  'waiting-for-owners',
  'suspicious-loss',
  'differing-nodes',
]);

/** Whether a registry in this unknown state responds, and only its content is in question. */
export function isResponding(reason: string): boolean {
  return contentReasons.has(reason);
}

/** Whether the registry answers, and may lack what applications have registered. */
export function mayHaveLostData(condition: RegistryCondition): boolean {
  return condition.state === 'unknown' && isLoss(condition.reason);
}

/** The same by the reason alone, which is what other sites report. */
export function isLoss(reason: string): boolean {
  return reason === 'waiting-for-owners' || reason === 'suspicious-loss';
}

/** Whether applications may have lost their registrations, or cannot renew them. */
export function mayHaveEndedLeases(condition: RegistryCondition): boolean {
  if (condition.state === 'answering') return false;
  const { reason } = condition;
  return isLoss(reason) || reason === 'unreachable' || reason === 'server-error';
}

/** Whether the registry gives no usable answer at all. */
export function isAway(condition: RegistryCondition): boolean {
  return condition.state === 'unknown' && !isResponding(condition.reason);
}

/** Whether the registry may have lost our copies: it answers again, or suddenly looks emptier. */
export function mayHaveLost(before: RegistryCondition, after: RegistryCondition): boolean {
  if (isAway(after)) return false;
  return isAway(before) || (isSuspicious(after) && !isSuspicious(before));
}

function isSuspicious(condition: RegistryCondition): boolean {
  return condition.state === 'unknown' && condition.reason === 'suspicious-loss';
}
