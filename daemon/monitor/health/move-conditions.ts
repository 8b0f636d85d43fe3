// The condition of the second daemon of a move. It has no page and no notifications, so the first daemon reports for it.

import type { Condition as ToldCondition } from '../../../proto/gen/syncer/control/v1/control.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { condition, type Condition } from './condition.ts';

export interface SecondDaemonHealth {
  readonly site: string;
  readonly directory: string;
  /** Why it does not run or does not answer. */
  readonly problem: string | undefined;
  /** Its own worst warning or error. */
  readonly trouble: ToldCondition | undefined;
}

export function secondDaemonConditions(health: SecondDaemonHealth | undefined): Condition[] {
  if (health === undefined) return [];
  const { site: subject, problem, trouble } = health;
  const directory = shellWord(health.directory);
  if (problem !== undefined) {
    return [condition('second-daemon-down', { subject, values: { detail: problem, directory } })];
  }
  if (trouble?.text === undefined) return [];
  const values = { detail: trouble.text, directory };
  return [condition('second-daemon-trouble', { subject, sinceMs: trouble.sinceMs, values })];
}
