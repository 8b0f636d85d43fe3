// What the answer to a lookup leaves open, on the command line and on the page.

import type { QueryResponse } from '../gen/syncer/control/v1/control.ts';
import type { Translate } from './translate.ts';

/** Returns a sentence for the sites that were not asked, one for those that did not answer, and one for each whose answer may be outdated. */
export function unansweredNotes(
  { silent, unasked, lastKnown }: QueryResponse,
  t: Translate,
): string[] {
  const separator = t('ui.app.list-separator');
  const others = silent.filter((site) => !unasked.includes(site));
  return [
    unasked.length > 0 && t('cli.say.query-unasked', { clusters: unasked.join(separator) }),
    others.length > 0 && t('cli.say.query-silent', { clusters: others.join(separator) }),
    ...lastKnown.map(({ cluster, cause }) => t('cli.say.query-last-known', { cluster, cause })),
  ].filter((note) => note !== false);
}
