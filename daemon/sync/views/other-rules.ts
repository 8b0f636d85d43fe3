// What the registry should contain under other rules, and which of its services that can change.

import { isDeepStrictEqual } from 'node:util';
import type { Reason } from '../../model/reason.ts';
import { memoised } from '../../support/memoised.ts';
import type { Steps } from '../../support/steps.ts';
import { readableOriginals } from '../peers/peer-records.ts';
import type { DesiredState } from '../plan/desired-state.ts';
import type { Contribution, LeftOut } from '../plan/desired.ts';
import { isDispensable } from '../plan/guard.ts';
import type { Unwanted } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import { firstIdOf } from '../rules/copy.ts';
import { roughName } from '../rules/dubbo-names.ts';
import { choiceFor, isNamed, type CompiledRules } from '../rules/rules.ts';
import { contentOf, type RuleVerdict } from '../rules/verdict.ts';

export interface UnderRules {
  readonly desired: DesiredState;
  /** The keys of the services whose wanted copies may be others than now. */
  readonly touched: ReadonlySet<string>;
}

/** Takes one step per service of a peer, and reads its instances only for rules on single instances. */
export function* underRules(state: SyncState, rules: CompiledRules): Steps<UnderRules> {
  const present = state.desired;
  // In a move, export rules decide about imports too, and an instance has twins under other names.
  const isMoving = state.moves.isAnyKnown;
  const importing = ({ source }: CompiledRules) => (isMoving ? source : { ...source, export: [] });
  if (isDeepStrictEqual(importing(rules), importing(present.rules)))
    return { desired: present, touched: new Set() };
  const desired = state.previewDesired(rules);
  const names = new Set<string>();
  for (const peer of state.peers.all.values()) {
    for (const source of peer.services()) {
      desired.refresh(peer, source);
      const [before, after] = [present.contributionOf(source), desired.contributionOf(source)];
      yield;
      if (before === undefined || after === undefined) continue;
      if (!isMoving && decidesAlike(before, after)) continue;
      for (const { service } of [before, after]) names.add(roughName(service));
    }
  }
  return { desired, touched: namesakesIn([present, desired], names) };
}

function decidesAlike({ verdict: before }: Contribution, contribution: Contribution): boolean {
  const { verdict: after, source, exported } = contribution;
  if (contentOf(before) === contentOf(after)) return true;
  if (wholeContentOf(before) !== wholeContentOf(after)) return false;
  for (const each of readableOriginals(source)) {
    const isIncluded = choiceFor(after, each, exported).included;
    if (choiceFor(before, each, exported).included !== isIncluded) return false;
  }
  return true;
}

/** Like `contentOf`, but equal whichever instances the rules choose. */
const wholeContentOf = memoised((verdict: RuleVerdict) => {
  const sources = verdict.sources.filter(({ match }) => !(match.address ?? match.property));
  return [contentOf({ ...verdict, sources }), verdict.included, isNamed(verdict)].join();
});

/** A service may take its name from another version, spelling or environment, or give it back. */
export function namesakesIn(states: readonly DesiredState[], names: Iterable<string>): Set<string> {
  return new Set(
    [...names].flatMap((name) => states.flatMap(({ bars }) => [...bars.namesakes(name)])),
  );
}

/**
 * Returns a function that tells why a copy that waits for its replacement will go: because that will be written, or is
 * not needed. `undefined` if it stays.
 */
export function replacedUnder(
  { view }: SyncState,
  under: DesiredState,
): (unwanted: Unwanted) => Reason | undefined {
  /** By service, because thousands of services may be renamed to the same one. */
  const byService = new Map<string, ReadonlyMap<string, LeftOut>>();
  const leftOutIn = (keyText: string): ReadonlyMap<string, LeftOut> =>
    new Map(
      under.desired(keyText, view, true).leftOut.map((each) => [firstIdOf(each.copyId), each]),
    );
  return ({ copy, cause }) => {
    if (cause.kind !== 'unproven' || cause.awaitedKey === undefined) return undefined;
    const byId = byService.get(cause.awaitedKey) ?? leftOutIn(cause.awaitedKey);
    byService.set(cause.awaitedKey, byId);
    const leftOut = byId.get(firstIdOf(copy.instance.instanceId));
    if (leftOut === undefined) return cause.reason;
    return isDispensable(leftOut) ? leftOut.reason : undefined;
  };
}
