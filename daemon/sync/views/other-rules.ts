// What the registry should contain under other rules, and which of its services that can change.

import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '../../support/steps.ts';
import type { DesiredState } from '../plan/desired-state.ts';
import type { Unwanted } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import { firstIdOf } from '../rules/copy.ts';
import { roughName } from '../rules/dubbo-names.ts';
import type { CompiledRules } from '../rules/rules.ts';
import { contentOf } from '../rules/verdict.ts';

export interface UnderRules {
  readonly desired: DesiredState;
  /** The keys of the services whose wanted copies may be others than now. */
  readonly touched: ReadonlySet<string>;
}

/** Takes one step per service of a peer, and reads no instance. */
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
      if (!isMoving && contentOf(before.verdict) === contentOf(after.verdict)) continue;
      for (const { service } of [before, after]) names.add(roughName(service));
    }
  }
  return { desired, touched: namesakesIn([present, desired], names) };
}

/** A service may take its name from another version, spelling or environment, or give it back. */
export function namesakesIn(states: readonly DesiredState[], names: Iterable<string>): Set<string> {
  return new Set(
    [...names].flatMap((name) => states.flatMap(({ bars }) => [...bars.namesakes(name)])),
  );
}

/** Returns the test whether a copy that waits for its replacement will go, because that will be written or withheld. */
export function replacedUnder(
  { view }: SyncState,
  under: DesiredState,
): (unwanted: Unwanted) => boolean {
  /** By service, because thousands of services may be renamed to the same one. */
  const refused = new Map<string, ReadonlySet<string>>();
  const refusedIn = (keyText: string): ReadonlySet<string> => {
    const ids = under
      .desired(keyText, view)
      .leftOut.flatMap(({ code, copyId }) => (code === 'fallback' ? [] : firstIdOf(copyId)));
    return new Set(ids);
  };
  return ({ copy, cause }) => {
    if (cause.kind !== 'unproven' || cause.awaitedKey === undefined) return false;
    const ids = refused.get(cause.awaitedKey) ?? refusedIn(cause.awaitedKey);
    refused.set(cause.awaitedKey, ids);
    return !ids.has(firstIdOf(copy.instance.instanceId));
  };
}
