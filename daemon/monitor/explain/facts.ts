// What an answer is based on: the engine's facts about the subject, and what other sites have reported. Plain data:
// api/control/why.ts gathers it, tests write it down.

import type { Facts, SiteFacts } from '../../sync/views/facts.ts';
import type { Question } from './question.ts';

export interface Site extends SiteFacts {
  /** It was asked just now: it has the service, and an export rule there withholds it. */
  readonly withholds?: boolean;
}

/** Without an instance that fits the question, `instances` are those at its host. */
export interface WhyFacts extends Facts {
  readonly question: Question;
  readonly sites: readonly Site[];
  /** Sites where a person has paused the import from here. */
  readonly pausedThere: readonly { readonly cluster: string; readonly sinceMs?: number }[];
  /** Sites that have too little memory for our export. */
  readonly refusedThere: readonly string[];
}
