// The conditions of a move. Its second daemon has no page and no notifications, so the first daemon reports for it.

import type { Condition as ToldCondition } from '../../../proto/gen/syncer/control/v1/control.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { AwaitedGrant } from '../../model/move.ts';
import { condition, type Condition } from './condition.ts';

export interface SecondDaemonHealth {
  readonly site: string;
  readonly directory: string;
  /** Why it does not run or does not answer. */
  readonly problem: string | undefined;
  /** Its own worst warning or error. */
  readonly worstCondition: ToldCondition | undefined;
}

export function secondDaemonConditions(health: SecondDaemonHealth | undefined): Condition[] {
  if (health === undefined) return [];
  const { site: subject, problem, worstCondition } = health;
  const directory = shellWord(health.directory);
  if (problem !== undefined) {
    return [condition('second-daemon-down', { subject, values: { detail: problem, directory } })];
  }
  if (worstCondition?.text === undefined) return [];
  const values = { detail: worstCondition.text, directory };
  return [condition('second-daemon-trouble', { subject, sinceMs: worstCondition.sinceMs, values })];
}

export function grantConditions(
  code: 'successor-not-granted' | 'successor-cannot-call' | 'successor-without-rules',
  grants: readonly AwaitedGrant[] = [],
): Condition[] {
  return grants.map(({ site: subject, predecessor, rules: count }) =>
    condition(code, { subject, values: { predecessor, count } }),
  );
}
