// Looks up what a condition means. The daemon may be newer than its reader, so a code need not be in the table.

import type { Condition, Text } from '../gen/syncer/control/v1/control.ts';
import type { ConditionFacts, Severity } from './condition-facts.ts';
import { conditionTable, type HealthCode } from './condition-table.ts';
import { textArgument, textOf } from './health.ts';

export type Coded = Pick<Condition, 'code' | 'severity' | 'subject'>;

export function factsOf(condition: Coded): ConditionFacts {
  return isKnown(condition.code) ? conditionTable[condition.code] : bySeverity(condition);
}

function isKnown(code: string): code is HealthCode {
  return Object.hasOwn(conditionTable, code);
}

/** Returns the severity that the daemon has sent. An unknown one counts as a warning. */
export function severityOf({ severity }: Coded): Severity {
  return severity === 'info' || severity === 'error' ? severity : 'warning';
}

function bySeverity(condition: Coded): ConditionFacts {
  const severity = severityOf(condition);
  const isNote = severity === 'info';
  return {
    area: undefined,
    severity,
    effect: undefined,
    siteState: isNote || condition.subject === '' ? undefined : severity,
    incident: undefined,
    clause: undefined,
    actions: isNote ? [] : ['diagnose'],
  };
}

/** Returns a test for conditions whose `fact` is one of `values`: `conditions.filter(having('area', 'calls'))`. */
export function having<Fact extends keyof ConditionFacts>(
  fact: Fact,
  ...values: readonly ConditionFacts[Fact][]
): (condition: Coded) => boolean {
  return (condition) => values.includes(factsOf(condition)[fact]);
}

/** Whether no site is in sync while the condition lasts. */
export const preventsSync = having('effect', 'stops', 'doubts');

/** Whether the `siteState` of the condition applies to that site. */
export function concerns({ subject }: Coded, site: string): boolean {
  return subject === site || subject === '';
}

/** Whether the condition says that its subject is silent or stopped. */
export function isAbsence(condition: Coded): boolean {
  const { cause, siteState } = factsOf(condition);
  return cause === 'outage' || siteState === 'stopped';
}

export function faultHeadline(condition: Coded): Text {
  return textOf('health.verdict.fault', { topic: factsOf(condition).headline ?? 'other' });
}

/** Whether a condition says that its site has left because a move has retired it. */
export function isRetirement(condition: Condition | undefined): boolean {
  return textArgument(condition?.text, 'retired') === 'true';
}
