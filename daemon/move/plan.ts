// What starting, finishing and going back will do, and whether a person has to insist. Pure.

import { SyncerError } from '../../proto/errors.ts';
import type { MoveReport, MoveStep } from '../../proto/gen/syncer/control/v1/move.ts';
import type { MessageParameters } from '../../proto/text/translate.ts';

export function step(code: string, values: MessageParameters): MoveStep {
  const made: MoveStep = { code, texts: {}, numbers: {} };
  for (const [name, value] of Object.entries(values)) {
    if (typeof value === 'number') made.numbers[name] = value;
    else made.texts[name] = String(value);
  }
  return made;
}

/** A refusal as it travels with a plan. */
export function stepOf({ code, parameters }: SyncerError): MoveStep {
  return step(code, parameters);
}

export interface FinishFacts {
  readonly from: string;
  readonly to: string;
  /** The site of this daemon. */
  readonly own: string;
  readonly report: Pick<MoveReport, 'verdict' | 'obstacles' | 'counts' | 'from' | 'to'>;
  /** Where the old site will be saved, if this daemon runs that of the new site. */
  readonly backup: string | undefined;
  /** Whether the syncer of the other side of the move is connected to this one. */
  readonly isOtherConnected: boolean;
  /** The copies in the registry of this daemon; `undefined` if it does not answer. */
  readonly copiesHere: number | undefined;
  /** Whether nothing answers at the address of the old registry. Only the old site can know that. */
  readonly isOldOff: boolean;
  /** The copies from the old site in the new registry. */
  readonly copiesAtNew: number;
  /** The rules of the old site that withhold something, and that its successor lacks. */
  readonly lostRules?: readonly string[];
  /** The open calls through the pool that may be cut; `undefined` if the site has no part in calls. */
  readonly openCalls?: number | undefined;
  /** The other connected sites, and those of them that the new site does not hear. */
  readonly thirdSites: readonly string[];
  readonly unreached: readonly string[];
}

export interface Plan {
  readonly steps: MoveStep[];
  /** Thrown unless a person insists. */
  readonly refusal: SyncerError | undefined;
}

/** Throws `move.elsewhere` if this daemon cannot finish the move. */
export function finishPlan(facts: FinishFacts): Plan {
  const { from, to, own, report, backup, copiesHere, thirdSites } = facts;
  // Only the old site can withdraw its copies. Once its syncer is gone, the new site does the rest.
  if (own !== from && (own !== to || facts.isOtherConnected)) {
    throw new SyncerError('move.elsewhere', { site: from, command: 'finish' });
  }
  const isOldAway = report.from?.state !== 'current';
  // A syncer that has started without its registry knows none of its instances, but their copies are still there.
  const lost = Math.max(report.counts?.onlyOld ?? 0, isOldAway ? facts.copiesAtNew : 0);
  const withdrawal =
    copiesHere === undefined
      ? step('away', { site: from })
      : step('withdraw', { site: from, count: copiesHere });
  const steps = [
    ...(lost > 0 ? [step('lose', { site: from, count: lost })] : []),
    ...(own === from ? [withdrawal] : []),
    step('retire', { site: from }),
    ...(thirdSites.length > 0 ? [step('third-sites', { site: from })] : []),
    ...(own === from ? callSteps(facts.openCalls) : []),
    ...(backup !== undefined ? [step('switch', { from, to, backup })] : []),
    ...(backup === undefined && own === from ? [step('stop', { from })] : []),
  ];
  return { steps, refusal: findRefusal(facts, lost) };
}

function callSteps(count: number | undefined): MoveStep[] {
  return count === undefined ? [] : [step('calls', { count })];
}

function findRefusal(facts: FinishFacts, lost: number): SyncerError | undefined {
  const { from, to, report, unreached, lostRules = [] } = facts;
  if (lostRules.length > 0) {
    return new SyncerError('move.rules-differ', { to, rules: lostRules.slice(0, 5).join('; ') });
  }
  if (lost === 0 && report.to?.state === 'current' && unreached.length > 0) {
    return new SyncerError('move.unreached', { to, sites: unreached.join(', ') });
  }
  if (lost > 0 || report.verdict === 'no') return new SyncerError('move.not-ready', { from });
  // Nobody can ask a registry that is off, so doubts about it no longer count. One whose syncer is silent, or that has
  // lost its data, may well be in use.
  const isOff =
    facts.isOldOff &&
    report.to?.state === 'current' &&
    report.obstacles.every(({ site }) => site !== to);
  return report.verdict === 'yes' || isOff
    ? undefined
    : new SyncerError('move.not-known', { from });
}

export interface CancelFacts {
  readonly from: string;
  readonly to: string;
  /** The data directory of the second daemon, if there is one. */
  readonly directory: string | undefined;
  /** The copies in the new registry; `undefined` if it or its daemon does not answer. */
  readonly copiesAtNew: number | undefined;
  /** Instances that register only at the new registry. */
  readonly onlyNew: number;
  /** The open calls through the pool that may be cut; `undefined` if the site has no part in calls. */
  readonly openCalls?: number | undefined;
  readonly hasThirdSites: boolean;
}

export function cancelPlan(facts: CancelFacts): Plan {
  const { from, to, directory, copiesAtNew, onlyNew } = facts;
  if (directory === undefined) return { steps: [step('forget', { from, to })], refusal: undefined };
  const steps = [
    ...(onlyNew > 0 ? [step('lose', { site: to, count: onlyNew })] : []),
    copiesAtNew === undefined
      ? step('away', { site: to })
      : step('withdraw', { site: to, count: copiesAtNew }),
    ...callSteps(facts.openCalls),
    step('remove-second', { to, directory }),
    step('retire', { site: to }),
    ...(facts.hasThirdSites ? [step('third-sites', { site: to })] : []),
  ];
  const refusal = new SyncerError('move.only-new', { from, to, count: onlyNew });
  return { steps, refusal: onlyNew > 0 ? refusal : undefined };
}
