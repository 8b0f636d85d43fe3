// Says why no application here finds a service, and which import rules change that. Pure.

import type { InvisibleServices, LookupScope } from '../../model/consumer-view.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Rules, ServiceRename } from '../../model/rules.ts';
import type { ServiceKey } from '../../model/service.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { matchedName, partOf } from '../rules/rules.ts';
import { narrowed, ruleLine } from '../rules/sharing.ts';
import type { Contribution } from './desired.ts';

/** More rules than this are offered after these have been applied. */
const maxRules = 10;
/** A rule matches the app, and as few of the other fields as it needs. */
const fields = ['app', 'environment', 'project', 'domain', 'service', 'version'] as const;

/** The applications here that share a scope. */
export interface Callers {
  readonly scope: LookupScope;
  readonly example: ServiceKey;
}

export interface Obstacle {
  readonly part: 'app' | 'environment';
  readonly reason: Reason;
  /** Puts a service where most applications here find it. */
  readonly rename: ServiceRename;
}

/** `callers` begins with the most. Without any in the tenant, it is unknown who asks, and so there is no obstacle. */
export function obstacleOf(scope: LookupScope, callers: readonly Callers[]): Obstacle | undefined {
  const fitsApp = (each: Callers): boolean =>
    scope.otherApps === 'allowed' || each.scope.app === scope.app;
  const inTenant = callers.filter((each) => each.scope.tenant === scope.tenant);
  const inEnvironment = inTenant.filter((each) => each.scope.environment === scope.environment);
  if (inEnvironment.some(fitsApp)) return undefined;
  const nearest = inTenant.find(fitsApp) ?? inEnvironment[0] ?? inTenant[0];
  if (nearest === undefined) return undefined;
  const { app, environment } = nearest.example;
  if (inEnvironment.includes(nearest)) {
    const code = scope.otherApps === 'by-name' ? 'view-other-group' : 'view-other-app';
    const reason = because(code, { own: scope.app, used: nearest.scope.app });
    return { part: 'app', reason, rename: { app } };
  }
  const values = { own: scope.environment || 'none', used: nearest.scope.environment || 'none' };
  const rename = { environment, ...(!fitsApp(nearest) && { app }) };
  return { part: 'environment', reason: because('view-other-environment', values), rename };
}

/** Describes the hidden services of one site. Its `others` must keep their names, because they may have callers. */
export function describeInvisible(
  hidden: readonly (readonly [Contribution, Obstacle])[],
  others: readonly Contribution[],
  rules: Rules,
): Omit<InvisibleServices, 'cluster' | 'sinceMs'> | undefined {
  const sorted = hidden.toSorted(([one], [other]) =>
    compareStrings(one.service.name, other.service.name),
  );
  if (sorted[0] === undefined) return undefined;
  const [{ verdict }, { reason }] = sorted[0];
  const position = verdict.position ?? rules.import.length;
  const deciding = rules.import[position] ?? { match: {}, action: 'include' };
  const obstacles = new Map(sorted);
  const affected = [...obstacles.keys(), ...others].filter(
    (each) => each.verdict.position === verdict.position,
  );
  const lines: string[] = [];
  /** Adds one rule for all these services if they need the same, and otherwise tells them apart by the next field. */
  const cover = (some: readonly Contribution[], target: object, depth: number): void => {
    const [first] = some;
    const rename = first && obstacles.get(first)?.rename;
    if (first === undefined || rename === undefined || lines.length >= maxRules) return;
    const field = fields[depth];
    if (
      field === undefined ||
      (depth > 0 && some.every((each) => obstacles.get(each)?.rename === rename))
    ) {
      const rule = narrowed(deciding, { cluster: first.peer.cluster, ...target }, (each) =>
        matchedName(each, first.exported),
      );
      lines.push(ruleLine({ ...rule, rename: { ...rule.rename, ...rename } }));
      return;
    }
    const parts = Map.groupBy(some, ({ exported }) => exported[partOf[field]]);
    for (const [value, part] of parts) {
      cover(
        part,
        depth > 0 && parts.size === 1 ? target : { ...target, [field]: value },
        depth + 1,
      );
    }
  };
  cover(affected, {}, 0);
  const names = [...new Set(sorted.map(([{ service }]) => service.name))];
  // Directly before the rule that decides now, so that all earlier ones keep their effect.
  return { names, reason, rule: lines.join(', '), position: position + 1 };
}
