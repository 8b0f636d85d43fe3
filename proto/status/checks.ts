// The ids and titles of self-checks, for the command line and the page.

import type { MessageKey, Translate } from '../text/translate.ts';

/** The check whether any other site answers. It includes the checks of the single sites. */
export const peersCheckId = 'peers';
const peerPrefix = 'peer:';

export function peerCheckId(site: string): string {
  return peerPrefix + site;
}

/** Whether a check is about other sites. Those are shown first. */
export function isPeerCheck(id: string): boolean {
  return id === peersCheckId || id.startsWith(peerPrefix);
}

export function siteOfCheck(id: string): string | undefined {
  return id.startsWith(peerPrefix) ? id.slice(peerPrefix.length) : undefined;
}

/** A check of a newer daemon is shown by its id. */
export function checkTitle(id: string, translate: Translate): string {
  const site = siteOfCheck(id);
  if (site !== undefined) return translate('doctor.title.peer', { cluster: site });
  const key = `doctor.title.${id}` as MessageKey;
  const title = translate(key);
  return title === `%${key}%` ? id : title;
}
