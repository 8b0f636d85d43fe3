// The words for what would happen if a site failed, shared by the page and the command line.

import { listOf } from '../control/held-facts.ts';
import type { Impact, ImpactedService } from '../gen/syncer/control/v1/impact.ts';
import type { Translate } from './translate.ts';

/** Returns the worst consequence, and whether there is one. */
export function impactVerdict(
  { own, current, lost, uncertain, versionsLost }: Impact,
  t: Translate,
): { readonly state: 'ok' | 'warn' | 'unknown'; readonly text: string } {
  const place = own ? 'own' : 'other';
  if (!current) return { state: 'unknown', text: t('impact.not-current') };
  if (lost > 0) return { state: 'warn', text: t('impact.lost', { count: lost, place }) };
  if (uncertain > 0) return { state: 'unknown', text: t('impact.uncertain', { count: uncertain }) };
  if (versionsLost > 0) {
    return { state: 'warn', text: t('impact.versions-lost', { count: versionsLost }) };
  }
  return { state: 'ok', text: t('impact.none') };
}

/** Returns what would be left of a service. */
export function remainderText(service: ImpactedService, t: Translate): string {
  if (service.outcome === 'lost') return t('impact.left.none');
  return service.outcome === 'uncertain'
    ? t('impact.left.uncertain', { sites: listOf(service.remainingAt, t) })
    : t('impact.left.versions', { versions: listOf(service.versions, t) });
}

/** An empty list does not prove that nobody calls the service: registries know only some kinds of callers. */
export function callersText({ callers }: ImpactedService, t: Translate): string {
  if (callers === undefined) return t('impact.callers.unknown');
  if (callers.names.length === 0) return t('impact.callers.none');
  return t('impact.callers.named', { names: callers.names.join(t('ui.app.list-separator')) });
}

/** Returns the sentence about the services that are not listed. */
export function unaffectedText(impact: Impact, t: Translate): string {
  const { unaffected: count, services } = impact;
  if (services.length > 0) return count === 0 ? '' : t('impact.others', { count });
  return t('impact.all-elsewhere', { count });
}
