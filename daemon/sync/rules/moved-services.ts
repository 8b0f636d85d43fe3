// How a move changes the verdicts on the services that it moves: they are exported under their former names, and until it
// is finished, the callers at the old registry find them whatever the rules say. Pure.

import type { Service, ServiceKey } from '../../model/service.ts';
import type { MoveContext } from '../../model/succession.ts';
import { blankService } from './copy.ts';
import { keyOf, nameText, type FormerIndex } from './former-names.ts';
import type { RuleVerdict, Tagged } from './verdict.ts';

/** `registered` is the same service under the name that it has here. */
type ExportVerdicts = (service: Tagged, registered?: Tagged) => RuleVerdict;
type ImportVerdicts = (service: Tagged, site: string) => RuleVerdict;

export function exportingMoved(
  plain: ExportVerdicts,
  former: FormerIndex,
  moves: MoveContext | undefined,
): (service: Tagged) => RuleVerdict {
  if (moves?.formerNames === undefined) return (service) => plain(service);
  const { isSuccessor = false, predecessor } = moves;
  const renamed = variant(({ rename, ruleName }) => ({
    ruleName: ruleName || 'move',
    rename: (service, site) =>
      rename?.(isSuccessor ? former.known(service) : service, site) ?? former.known(service),
  }));
  const returned = variant(({ included, offeredTo }) => {
    if (predecessor === undefined) return {};
    return included
      ? { offeredTo: offeredTo && [...offeredTo, predecessor] }
      : { included: true, choose: undefined, offeredTo: [predecessor] };
  });
  return (service) => {
    if (former.versionsOf(service).length === 0) {
      // If it may be one of several, it stays as hidden as any of them.
      const verdicts = isSuccessor
        ? former.candidatesOf(service).map((one) => plain(one, service))
        : [];
      return (
        verdicts.find(({ included }) => !included) ??
        verdicts.find(({ offeredTo }) => offeredTo) ??
        plain(service)
      );
    }
    const known = former.known(service);
    if (known === service) return returned(plain(service));
    return returned(renamed(isSuccessor ? plain(known, service) : plain(service)));
  };
}

export function importingMoved(
  plain: ImportVerdicts,
  exported: ExportVerdicts,
  moves: MoveContext | undefined,
): ImportVerdicts {
  if (moves?.successor === undefined) return plain;
  const { site, services } = moves.successor;
  // The successor has the same export rules, which tell under which name each service comes back.
  const arriving = Map.groupBy(services, (former) =>
    nameText(exported(former).rename?.({ ...blankService, ...former }, '') ?? former),
  );
  const ownKeyOf = (service: ServiceKey): ServiceKey | undefined => {
    const keys =
      arriving.get(nameText(service))?.map((former) => former.registered ?? former) ?? [];
    return new Set(keys.map(nameText)).size === 1 ? keys[0] : undefined;
  };
  const rename = (service: Service): Service => ({
    ...service,
    ...keyOf(ownKeyOf(service) ?? service),
    version: service.version,
  });
  const whole = { included: true, choose: undefined, reserve: undefined };
  const [unchanged, renamed] = [
    variant(() => ({ ...whole, rename: undefined })),
    variant(() => ({ ...whole, rename })),
  ];
  return (service, siteName) => {
    const verdict = plain(service, siteName);
    const own = siteName === site ? ownKeyOf(service) : undefined;
    // A rule that names the successor was written for this move.
    if (own === undefined || verdict.sources.some(({ match }) => match.cluster === site))
      return verdict;
    return nameText(own) === nameText(service) ? unchanged(verdict) : renamed(verdict);
  };
}

/** The two sites of a move share one network, so a rule for all sites must not send their calls through the pool. */
export function directWithinMove(
  plain: ImportVerdicts,
  moves: MoveContext | undefined,
): ImportVerdicts {
  const other = moves?.successor?.site ?? moves?.predecessor;
  if (other === undefined) return plain;
  const direct = variant(() => ({ via: undefined }));
  return (service, site) => {
    const verdict = plain(service, site);
    if (site !== other || verdict.via === undefined) return verdict;
    return verdict.sources.some(({ match }) => match.cluster === other) ? verdict : direct(verdict);
  };
}

/** Returns a function that changes each verdict once, because verdicts are compared by identity. */
export function variant(changesOf: (verdict: RuleVerdict) => Partial<RuleVerdict>) {
  const made = new Map<RuleVerdict, RuleVerdict>();
  return (verdict: RuleVerdict): RuleVerdict => {
    const changed = made.get(verdict) ?? { ...verdict, ...changesOf(verdict) };
    made.set(verdict, changed);
    return changed;
  };
}
