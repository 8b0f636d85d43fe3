// What the picture and its table say about a site.

import { renderText } from '../../proto/status/health.ts';
import type { Direction, SiteState } from '../../proto/status/site-state.ts';
import { clock } from '../lib/daemon-state.svelte.ts';
import { formatBriefly, formatDelay } from '../lib/format.ts';
import { registryLabel } from '../lib/labels.ts';
import { countedHere } from '../lib/counted-here.ts';
import { language } from '../lib/language.svelte.ts';
import { formatRoute } from '../lib/router.svelte.ts';

export function siteHref(name: string): string {
  return formatRoute({ page: 'site', query: { name } });
}

/** Reads the clock only for a text with a time in it, so that other sites are not drawn every second. */
export function stateText({ text }: Pick<SiteState, 'text'>): string {
  const hasTime = text.arguments.some(({ value }) => value?.$case === 'elapsedSinceMs');
  return renderText(text, language.t, hasTime ? clock.daemonMs : clock.todayMs);
}

export function registryText(kind = ''): string {
  return kind === '' ? language.t('ui.topology.kind-unknown') : registryLabel(kind);
}

/** `Nacos · 638 copies` */
export function summaryText({ peer }: SiteState): string {
  const registry = registryText(peer?.registryKind);
  const count = countedHere(peer?.copies);
  if (count === undefined || (peer?.registryKind === '' && count === 0)) return registry;
  return `${registry} · ${language.t('ui.topology.copies', { count })}`;
}

/** `12 min ago` */
export function ageText(atMs: number): string {
  return language.t('ui.time.ago', { duration: formatBriefly(clock.daemonMs - atMs, language.t) });
}

export function delayText({ isPaused, lastDelay, delayMs = lastDelay?.ms }: Direction): string {
  if (isPaused) return language.t('ui.topology.paused');
  return delayMs === undefined ? '–' : formatDelay(delayMs, language.locale);
}
