// The effects of rules in words, for the page and for `syncer plan`.

import type {
  RuleEffects,
  RuleWarning,
  ServiceChanges,
  SiteEffect,
} from '../gen/syncer/control/v1/rules.ts';
import type { Translate } from '../text/translate.ts';
import { renamedServices, withoutRenames } from './renames.ts';

export interface PlanLine {
  readonly name: string;
  readonly title: string;
  readonly before: string;
  readonly after: string;
  readonly isBad: boolean;
}

export interface PlanPart {
  readonly kind: 'loss' | 'gain' | 'change';
  readonly title: string;
  readonly aside: string;
  /** Names the sites if the title only counts them, and says whether later sites are affected. */
  readonly note: string;
  readonly lines: readonly PlanLine[];
  /** How many lines there would be without the limit of the daemon. */
  readonly total: number;
}

/** More sites are counted instead of named. */
const maxNamed = 3;

/** Returns losses first, then gains, then other changes. */
export function planParts({ changes }: RuleEffects, t: Translate): readonly PlanPart[] {
  const list = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));
  const common = ({ sites, laterSites }: SiteEffect) => ({
    who:
      sites.length === 0
        ? t('ui.rules.plan.later-sites')
        : sites.length > maxNamed
          ? t('ui.rules.plan.many-sites', { count: sites.length })
          : list(sites),
    note: [
      sites.length > maxNamed ? list(sites) : '',
      laterSites && sites.length > 0 ? t('ui.rules.plan.also-later') : '',
    ]
      .filter(Boolean)
      .join(' · '),
  });
  const services = (
    kind: 'loss' | 'gain',
    effect: SiteEffect,
    changed: ServiceChanges | undefined,
  ): PlanPart[] => {
    if (changed === undefined || changed.serviceCount === 0) return [];
    const { who, note } = common(effect);
    const isWhole = changed.services.every(
      (each) => each[kind === 'loss' ? 'after' : 'before'] === 0,
    );
    const titles =
      kind === 'loss'
        ? (['ui.rules.plan.loses-some', 'ui.rules.plan.loses'] as const)
        : (['ui.rules.plan.gains-some', 'ui.rules.plan.gains'] as const);
    const sameName = Map.groupBy(changed.services, ({ name }) => name);
    const isRenamed = (name: string): boolean =>
      [effect.losses, effect.gains].every((each) =>
        each?.services.some((service) => service.name === name),
      );
    const sites = effect.sites.length;
    const othersRemain = changed.services.some(({ after, noneLeft }) => after === 0 && !noneLeft);
    return [
      {
        kind,
        title: t(titles[isWhole ? 1 : 0], { who, sites, count: changed.serviceCount }),
        aside: t('ui.rules.plan.instances', { count: changed.instanceCount, sites }),
        note: othersRemain ? `${t('ui.rules.plan.others-remain')} ${note}`.trim() : note,
        total: changed.serviceCount,
        lines: changed.services.map(({ name, title, before, after, noneLeft }) => ({
          name: sameName.get(name)?.length === 1 && !isRenamed(name) ? name : title,
          title,
          before: String(before),
          after: noneLeft ? t('ui.rules.plan.none-left') : String(after),
          isBad: noneLeft,
        })),
      },
    ];
  };
  const renames = (effect: SiteEffect): PlanPart[] => {
    if (effect.renames === undefined) return [];
    const { serviceCount: count, instanceCount, visibleCount } = effect.renames;
    const { who, note } = common(effect);
    return [
      {
        kind: 'change',
        title: t('ui.rules.plan.renames', { who, count }),
        aside: t('ui.rules.plan.instances', { count: instanceCount, sites: effect.sites.length }),
        note: `${t('ui.rules.plan.old-names', { visible: visibleCount > 0 })} ${note}`.trim(),
        total: count,
        lines: renamedServices(effect).map(({ name, before, after }) => ({
          name,
          title: name,
          before,
          after,
          isBad: false,
        })),
      },
    ];
  };
  const addresses = (effect: SiteEffect): PlanPart[] => {
    const { here, addressCount: count } = effect;
    if (count === 0) return [];
    const { who, note } = common(effect);
    const origins = [...new Set(effect.addresses.map(({ origin }) => origin))];
    return [
      {
        kind: 'change',
        title: t(here ? 'ui.rules.plan.addresses-here' : 'ui.rules.plan.addresses', { count, who }),
        aside:
          here && origins.length <= maxNamed
            ? t('ui.rules.plan.from', { sites: list(origins) })
            : '',
        note,
        total: count,
        lines: effect.addresses.map(({ name, before, after }) => ({
          name,
          title: name,
          before: hostsOf(before, after),
          // A copy gets its port for calls through the pool only when the rule applies.
          after: /:0(?:[/?]|$)/.test(after[0] ?? '')
            ? t('ui.rules.plan.own-port')
            : hostsOf(after, before),
          isBad: false,
        })),
      },
    ];
  };
  const calls = (effect: SiteEffect): PlanPart[] =>
    [effect.callsRevoked, effect.callsAllowed].flatMap((called) => {
      if (called === undefined) return [];
      const { who, note } = common(effect);
      const allowed = called === effect.callsAllowed;
      const before = t('ui.rules.plan.call-state', { allowed: !allowed });
      const after = t('ui.rules.plan.call-state', { allowed });
      return {
        kind: 'change',
        title: t('ui.rules.plan.calls', { who, allowed, count: called.count }),
        aside: '',
        note,
        total: called.count,
        lines: called.names.map((name) => ({ name, title: name, before, after, isBad: false })),
      };
    });
  const marks = (
    key: 'ui.rules.plan.marked' | 'ui.rules.plan.unmarked',
    count: number,
  ): PlanPart[] =>
    count === 0
      ? []
      : [{ kind: 'change', title: t(key, { count }), aside: '', note: '', lines: [], total: 0 }];
  return [
    ...changes.flatMap((effect) => services('loss', effect, withoutRenames(effect, 'losses'))),
    ...changes.flatMap((effect) => services('gain', effect, withoutRenames(effect, 'gains'))),
    ...changes.flatMap(renames),
    ...changes.flatMap(calls),
    ...changes.flatMap(addresses),
    ...changes.flatMap(({ marked, unmarked }) => [
      ...marks('ui.rules.plan.marked', marked),
      ...marks('ui.rules.plan.unmarked', unmarked),
    ]),
  ];
}

/** Returns the endpoints that `others` lacks, without their schemes, which no rule changes. */
function hostsOf(endpoints: readonly string[], others: readonly string[]): string {
  const differing = endpoints.filter((endpoint) => !others.includes(endpoint));
  return (differing.length > 0 ? differing : endpoints)
    .map((endpoint) => endpoint.replace(/^[\w+.-]+:\/\//, ''))
    .join(', ');
}

/** With fewer, the button is confirmation enough, unless a service loses its last instance. */
const manyCopies = 10;

/** A removal of copies is always confirmed by typing their number. Other sites may have fewer than they are offered. */
export function typedCount(
  count: number,
  endsService: boolean,
  t: Translate,
  bound: 'exact' | 'in_all' | 'per_site' = 'exact',
): { readonly word: string; readonly label: string } | undefined {
  if (count === 0 || (count < manyCopies && !endsService)) return undefined;
  const word = String(count);
  return { word, label: t('ui.rules.plan.confirm', { count, word, bound }) };
}

/** Returns what a person has to type. Where the number of copies is not known, that is the name of this site. */
export function confirmationOf(
  { changes, unknownSites }: RuleEffects,
  { site, changesImport }: { readonly site: string; readonly changesImport: boolean },
  t: Translate,
): { readonly word: string; readonly label: string } | undefined {
  const total = (countOf: (effect: SiteEffect) => number | undefined): number =>
    changes.reduce((sum, effect) => sum + (countOf(effect) ?? 0) * effect.sites.length, 0);
  const count = total((effect) => withoutRenames(effect, 'losses')?.instanceCount);
  const endsService = changes.some(({ losses }) => losses?.services.some((one) => one.noneLeft));
  const isElsewhere = changes.some(({ here, losses }) => !here && losses?.instanceCount);
  const typed = typedCount(count, endsService, t, isElsewhere ? 'in_all' : 'exact');
  if (typed !== undefined) return typed;
  if (total(({ renames }) => renames?.visibleCount) > 0)
    return { word: site, label: t('ui.rules.plan.confirm-rename', { word: site }) };
  const isUnknown = unknownSites.some((each) => each === site || changesImport);
  return isUnknown
    ? { word: site, label: t('ui.rules.plan.confirm-unknown', { word: site }) }
    : undefined;
}

export function warningText(
  { kind, field, value, earlier = 0 }: RuleWarning,
  t: Translate,
): string {
  if (kind === 'shadowed') return t('ui.rules.warning.shadowed', { earlier: earlier + 1 });
  if (kind === 'wider') return t('ui.rules.warning.wider', { earlier: earlier + 1, value });
  if (kind === 'own') return t('ui.rules.warning.own', { value });
  if (kind !== 'name') return t('ui.rules.warning.idle');
  if (/[*?]/.test(value)) return t('ui.rules.warning.pattern', { value });
  if (field === 'environment' && value === '') return t('ui.rules.warning.no-environment');
  const isSite = ['to', 'except', 'calls', 'cluster'].includes(field);
  return t(isSite ? 'ui.rules.warning.site' : 'ui.rules.warning.name', { field, value });
}
