// The sites in the tray's menu: a few with one line each, or else problems by name and the rest folded.

import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { formatDuration, renderText, textArgument } from '../../proto/status/health.ts';
import { worstFirst, type SiteState } from '../../proto/status/site-state.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { routeOfAction } from '../../proto/status/actions.ts';
import { item, submenu, type TrayEntry } from './tray-entry.ts';

const maxLines = 6;
/** A longer submenu would not fit on a small screen. */
const maxFolded = 20;

export function siteEntries(
  sites: readonly SiteState[],
  t: Translate,
  nowMs: number,
): readonly TrayEntry[] {
  const entryOf = (site: SiteState): TrayEntry => ({
    ...item(t('desktop.tray.site', { site: site.name, state: stateOf(site, t, nowMs) }), {
      do: 'open',
      page: routeOfAction({ do: 'site', site: site.name }),
    }),
    icon: `sign-${site.tone}`,
    isMeasured: site.tone === 'good',
  });
  return foldedEntries(worstFirst(sites), entryOf, 'clusters', t);
}

/** `page` lists all of the sites. */
export function foldedEntries<Site extends Pick<SiteState, 'tone'>>(
  sites: readonly Site[],
  entryOf: (site: Site) => TrayEntry,
  page: string,
  t: Translate,
): readonly TrayEntry[] {
  const listed = (some: readonly Site[], limit: number): readonly TrayEntry[] => {
    const count = some.length - limit;
    const more = item(t('desktop.tray.more', { count }), { do: 'open', page });
    return [...some.slice(0, limit).map(entryOf), ...(count > 0 ? [more] : [])];
  };
  if (sites.length <= maxLines) return sites.map(entryOf);
  const good = sites.filter(({ tone }) => tone === 'good');
  const folded = submenu(
    t('desktop.tray.in-sync', { count: good.length }),
    listed(good, maxFolded),
  );
  return [
    ...listed(
      sites.filter(({ tone }) => tone !== 'good'),
      maxLines,
    ),
    ...(good.length === 0 ? [] : [{ ...folded, icon: 'sign-good' as const }]),
  ];
}

/** Returns a text as it stands after a name. The name of a site or service at its beginning keeps its spelling. */
export function midSentence(text: Text, t: Translate, nowMs: number): string {
  const said = renderText(text, t, nowMs);
  const name = textArgument(text, 'site') ?? textArgument(text, 'service');
  if (name !== undefined && said.startsWith(name)) return said;
  return said.charAt(0).toLowerCase() + said.slice(1);
}

/** It has no length of time, because an open menu flickers whenever it changes. */
function stateOf({ tone, word, text, inward }: SiteState, t: Translate, nowMs: number): string {
  if (tone === 'good' && inward.delayMs !== undefined) return formatDuration(inward.delayMs, t);
  const counts = text.arguments.some(({ value }) => value?.$case === 'elapsedSinceMs');
  return midSentence(counts ? word : text, t, nowMs);
}
