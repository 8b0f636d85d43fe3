// What a member states about its own site. Each function returns nothing if the pool knows that already.

import type { Roster } from './roster.ts';
import type { SiteKey } from './site-key.ts';
import { admission, successionText, type Statement } from './statement.ts';

/** States that the member with `next` takes the place of the site of `own`. */
export function appointment(
  roster: Roster,
  own: SiteKey,
  next: SiteKey,
  atMs: number,
): Statement | undefined {
  const admitted = roster.admissionOf(next.id);
  if (admitted === undefined || roster.siteOf(next.id) === undefined) return undefined;
  const { site, node, consent } = admitted;
  if (roster.successions().has(site)) return undefined;
  const succession = next.sign(successionText(own.id));
  return admission(own, { site, node, root: next.root, consent, succession, atMs });
}

/** States whether the member with `own` is a workstation. */
export function declaration(
  roster: Roster,
  own: SiteKey,
  isWorkstation: boolean,
  nowMs: number,
): Statement | undefined {
  const admitted = roster.admissionOf(own.id);
  if (admitted === undefined || roster.siteOf(own.id) === undefined) return undefined;
  const { site, node, consent } = admitted;
  if (roster.workstations.includes(site) === isWorkstation) return undefined;
  const atMs = Math.max(nowMs, roster.lastDeclaredMs(site) + 1);
  return admission(own, { site, node, root: own.root, consent, isWorkstation, atMs });
}
