// The sites, pages and settings that the search leads to.

import type { Translate } from '../../proto/text/translate.ts';
import { formatRoute, pages, type Route } from '../lib/router.svelte.ts';
import { findSettings } from '../settings/search.ts';

export interface Place {
  readonly label: string;
  readonly hint?: string;
  readonly route: Route;
}

export interface PlaceGroup {
  readonly kind: 'sites' | 'pages' | 'settings';
  readonly places: readonly Place[];
}

/**
 * Whether the text means this place rather than a service. Suggestions arrive later and play no part, so that Enter
 * does the same however fast somebody types.
 */
export function isMeant({ label, hint, route }: Place, typed: string): boolean {
  const isSetting = hint !== undefined;
  const text = typed.toLowerCase();
  if ([label, route.query.key].some((name) => name?.toLowerCase() === text)) return true;
  return !isSetting && text.length >= 3 && label.toLowerCase().startsWith(text);
}

/** Returns what tells a place from the other results. */
export function idOf({ label, route }: Place): string {
  return `${formatRoute(route)} ${label}`;
}

/** More would push the other groups out of view. */
const maxInGroup = 5;

/** Returns the groups that have a match. Without a text, that is all pages. */
export function findPlaces(
  typed: string,
  known: { readonly sites: readonly string[]; readonly isDesktop: boolean },
  t: Translate,
): readonly PlaceGroup[] {
  const text = typed.trim().toLowerCase();
  const allPages = pages.map((page) => ({
    label: t(`ui.page.${page}`),
    route: { page, query: {} },
  }));
  if (text === '') return [{ kind: 'pages', places: allPages }];

  const position = ({ label }: Place): number => label.toLowerCase().indexOf(text);
  const matching = (places: readonly Place[]): readonly Place[] =>
    places.filter((place) => position(place) >= 0).sort((a, b) => position(a) - position(b));
  const sites = known.sites.map((name): Place => ({
    label: name,
    route: { page: 'site', query: { name } },
  }));
  const settings = findSettings(typed, t, known).map(({ section, ...place }) => ({
    ...place,
    hint: section,
  }));
  const groups: readonly PlaceGroup[] = [
    { kind: 'sites', places: matching(sites) },
    { kind: 'pages', places: matching(allPages) },
    { kind: 'settings', places: settings },
  ];
  return groups
    .map(({ kind, places }) => ({ kind, places: places.slice(0, maxInGroup) }))
    .filter(({ places }) => places.length > 0);
}
