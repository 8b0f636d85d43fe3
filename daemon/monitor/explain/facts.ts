// What an answer is based on: the engine's facts about the subject, and what other sites have reported. Plain data:
// api/control/why.ts gathers it, tests write it down.

import type { SiteWay } from '../../../proto/status/site-state.ts';
import { decodeHealthReason } from '../../model/health-reason.ts';
import type { ToolCopy } from '../../registry/other-writers.ts';
import { isLoss, isResponding } from '../../sync/local/condition.ts';
import type { InstanceRow, Rewritten, Trace } from '../../sync/types.ts';
import type { SubjectFacts, SiteFacts } from '../../sync/views/facts.ts';
import type { Question } from './question.ts';

export interface Site extends SiteFacts {
  /** It was asked just now: it has the service, and an export rule there withholds it. */
  readonly withholds?: boolean;
  /** It has not connected, and the time in which it usually would has passed. */
  readonly isOverdue?: boolean;
  readonly route?: SiteWay | undefined;
  /** Networks of its copies that only exist at that site, as far as is known. */
  readonly privateNetworks?: readonly string[] | undefined;
}

/** Without an instance that fits the question, `instances` are those at its host. */
export interface WhyFacts extends SubjectFacts {
  readonly question: Question;
  readonly sites: readonly Site[];
  /** For those of `instances` that have one. */
  readonly traces: ReadonlyMap<InstanceRow, Trace>;
  /** The endpoint that has the address of the question only at the other end of a rule. */
  readonly rewritten: Rewritten | undefined;
  /** All that other sync tools have written here. */
  readonly toolCopies?: readonly ToolCopy[];
  /** Sites where a person has paused the import from here. */
  readonly pausedThere: readonly { readonly cluster: string; readonly sinceMs?: number }[];
  /** Sites that have too little memory for our export. */
  readonly refusedThere: readonly string[];
}

/** Returns why a connected site cannot vouch for what its registry has, if it cannot. */
export function registryProblem(site: Site | undefined): 'lost' | 'away' | 'paused' | undefined {
  if (site?.link !== 'connected' || site.originHealth !== 'unknown') return undefined;
  const { code = '' } = decodeHealthReason(site.originReason);
  if (code === 'paused') return code;
  if (isLoss(code)) return 'lost';
  return isResponding(code) || site.isWhole === false ? undefined : 'away';
}
