// What a change of settings or rules does to copies, for the plans of the actions that make one.

import { listOf } from '../control/held-facts.ts';
import type { ConfigProblem, RuleLoss } from '../gen/syncer/control/v1/control.ts';
import type { RuleEffects, SiteEffect } from '../gen/syncer/control/v1/rules.ts';
import { countOf } from '../rules/losses.ts';
import { confirmationOf, planParts, typedCount } from '../rules/plan-text.ts';
import { describeConfigProblem } from '../text/config-problem.ts';
import type { Translate } from '../text/translate.ts';
import type { Effects, Summary } from './action.ts';

export interface Consequences {
  readonly site: string;
  /** Without the copies that only get another name. */
  readonly losses: readonly RuleLoss[];
  /** Known for a change of rules. */
  readonly effects?: RuleEffects | undefined;
  /** Whether the copies at this site may change. */
  readonly changesImport?: boolean;
}

/** Says who loses and who gains which services. */
export function describeConsequences(
  { site, losses, effects, changesImport = true }: Consequences,
  t: Translate,
): Summary & Required<Pick<Summary, 'warnings' | 'removes'>> {
  const sum = (amountOf: (effect: SiteEffect) => number | undefined): number =>
    (effects?.changes ?? []).reduce((all, one) => all + (amountOf(one) ?? 0) * one.sites.length, 0);
  const renamed = sum(({ renames }) => renames?.instanceCount);
  const lost = sum((one) => one.losses?.instanceCount) - renamed;
  // The effects lack what a policy for silent sites removes.
  const listed = lost > 0 ? [] : losses;
  const count = countOf(listed);
  // These losses do not say which services would end.
  const isElsewhere = listed.some(({ cluster }) => cluster === '');
  const typed = typedCount(count, true, t, isElsewhere ? 'per_site' : 'exact');
  // Only the offer is known here. A pause, an absence or their own rules may have kept a part of it from other sites.
  const byKey = Map.groupBy(listed, ({ cluster }) =>
    cluster === '' ? ('ui.many.stops-offering' as const) : ('ui.many.removes' as const),
  );
  const warnings = Array.from(byKey, ([key, some]) => {
    const services = listOf([...new Set(some.map(({ service }) => service))], t);
    return t(key, { count: countOf(some), services });
  });
  const removes = Math.max(lost, count);
  if (effects === undefined) return { lines: [], warnings, removes, typed };
  const parts = planParts(effects, t).map(({ kind, title, lines }) => {
    const names = listOf([...new Set(lines.map(({ name }) => name))], t);
    return {
      kind,
      text: names === '' ? title : t('action.labelled', { label: title, text: names }),
    };
  });
  const { unknownSites } = effects;
  const sites = listOf(unknownSites, t);
  return {
    lines: [
      ...parts.flatMap(({ kind, text }) => (kind === 'change' ? text : [])),
      ...(unknownSites.length > 0 ? [t('ui.rules.plan.unknown', { sites })] : []),
      ...(parts.length + unknownSites.length + warnings.length === 0
        ? [t('ui.rules.plan.nothing')]
        : []),
    ],
    warnings: [...warnings, ...parts.flatMap(({ kind, text }) => (kind === 'change' ? [] : text))],
    removes,
    typed: typed ?? confirmationOf(effects, { site, changesImport }, t),
  };
}

/** A service that becomes visible counts once, however many instances it has by then. */
export function amountsOf({ losses, effects }: Omit<Consequences, 'site'>): Effects {
  return [
    ...losses.map(({ cluster, service, count }) => [`- ${cluster} ${service}`, count] as const),
    ...(effects?.changes ?? []).flatMap(({ sites, losses: lost, gains }) =>
      sites.flatMap((at): Effects => [
        ...(lost?.services ?? []).map(
          ({ title, before, after }) => [`${at} loses ${title}`, before - after] as const,
        ),
        ...(gains?.services ?? []).map(({ title }) => [`${at} gains ${title}`, 1] as const),
      ]),
    ),
  ];
}

export function problemLines(problems: readonly ConfigProblem[], t: Translate): string[] {
  return problems.map((problem) =>
    Object.values(describeConfigProblem(problem, t, Date.now())).join(' '),
  );
}
