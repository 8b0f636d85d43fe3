// A change of rules or settings in a few words, for the history and for the note after a change.

import type { RecordedChange } from '../gen/syncer/control/v1/changes.ts';
import type { Text } from '../gen/syncer/control/v1/control.ts';
import type { RuleEffects, SiteEffect } from '../gen/syncer/control/v1/rules.ts';
import { textOf } from '../status/health.ts';
import { renamedServices, withoutRenames } from './renames.ts';

/** More services, sites or keys are counted instead of named. */
const maxNamed = 3;
const maxClauses = 4;
const maxValueLength = 60;

/** Returns who has made a change or, without a name, where it was found. */
export function authorText(name: string, source: string): Text {
  return textOf('change.who', { name, source: name === '' ? source : 'person' });
}

/** Returns the parts of a sentence for `renderSentence`. */
export function changeClauses({ values, effects }: RecordedChange): readonly Text[] {
  const settings = values.filter(
    ({ beforeIndex, afterIndex }) => (beforeIndex ?? afterIndex) === undefined,
  );
  return [
    ...(effects === undefined ? [] : effectClauses(effects)),
    ...limited(
      settings.map(({ key, secret, beforeJson = '–', afterJson = '–' }) =>
        secret || beforeJson.length + afterJson.length > maxValueLength
          ? textOf('change.key', { key })
          : textOf('change.value', {
              key,
              before: beforeJson.replaceAll('"', ''),
              after: afterJson.replaceAll('"', ''),
            }),
      ),
    ),
  ];
}

/** Returns what rules have done to copies, in the same form. */
export function effectClauses({ changes, unknownSites, heldBack }: RuleEffects): readonly Text[] {
  const clauses = [
    ...limited(
      changes
        .filter(({ sites }) => sites.length > 0)
        .flatMap((effect) => buildClauses(effect, heldBack?.sites ?? [])),
    ),
    ...(heldBack ? [textOf('change.held-back', { sites: sitesOf(heldBack.sites) })] : []),
  ];
  if (unknownSites.length > 0)
    return [...clauses, textOf('change.unknown', { sites: sitesOf(unknownSites) })];
  return clauses.length > 0 ? clauses : [textOf('change.nothing')];
}

function buildClauses(effect: SiteEffect, heldBack: readonly string[]): readonly Text[] {
  const { sites, here, addressCount, marked, unmarked } = effect;
  const where = { sites: sitesOf(sites), here: String(here) };
  const services = (kind: 'losses' | 'gains'): readonly Text[] => {
    const changed = withoutRenames(effect, kind);
    if (changed === undefined || changed.serviceCount === 0) return [];
    // A rule may change only the app or the version.
    const others = new Set(
      effect[kind === 'losses' ? 'gains' : 'losses']?.services.map(({ name }) => name),
    );
    const names = new Set(
      changed.services.map(({ name, title }) => (others.has(name) ? title : name)),
    );
    const count =
      changed.services.length < changed.serviceCount ? changed.serviceCount : names.size;
    const isWhole = changed.services.every(
      (each) => each[kind === 'losses' ? 'after' : 'before'] === 0,
    );
    return [
      textOf(`change.${kind}`, {
        ...where,
        services: count > maxNamed ? textOf('change.services', { count }) : [...names].join(', '),
        count,
        whole: String(isWhole),
        copies: changed.instanceCount * sites.length,
        // What was registered during a pause or an absence has never reached that site.
        atMost: String(!here && sites.some((site) => heldBack.includes(site))),
      }),
    ];
  };
  const calls = (called: SiteEffect['callsAllowed'], allowed: string): readonly Text[] =>
    called === undefined
      ? []
      : [textOf('ui.rules.plan.calls', { who: where.sites, allowed, count: called.count })];
  const renames = (): readonly Text[] => {
    const count = effect.renames?.serviceCount ?? 0;
    const named = renamedServices(effect);
    if (count > maxNamed || count > named.length)
      return [textOf('ui.rules.plan.renames', { who: where.sites, count })];
    return named.map(({ before, after }) => textOf('change.renamed', { ...where, before, after }));
  };
  return [
    ...services('losses'),
    ...services('gains'),
    ...renames(),
    ...calls(effect.callsRevoked, 'false'),
    ...calls(effect.callsAllowed, 'true'),
    ...(addressCount > 0 ? [textOf('change.addresses', { ...where, count: addressCount })] : []),
    ...(marked > 0 ? [textOf('ui.rules.plan.marked', { count: marked })] : []),
    ...(unmarked > 0 ? [textOf('ui.rules.plan.unmarked', { count: unmarked })] : []),
  ];
}

function sitesOf(sites: readonly string[]): string | Text {
  return sites.length > maxNamed
    ? textOf('ui.rules.plan.many-sites', { count: sites.length })
    : sites.join(', ');
}

function limited(clauses: readonly Text[]): readonly Text[] {
  const count = clauses.length - maxClauses;
  return count > 0
    ? [...clauses.slice(0, maxClauses), textOf('ui.rules.plan.more', { count })]
    : clauses;
}
