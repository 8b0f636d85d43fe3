// Names what an alert is about, in the same way at every site that sees it. Pure.

import { factsOf, isAbsence } from '../../../proto/status/conditions.ts';
import type { Alert } from './alerts.ts';

/** Conditions whose subject means the same at every site. */
const ofPool: ReadonlySet<string> = new Set([
  'service-down',
  'more-services-down',
  'peer-too-old',
  'name-shared',
  'member-cloned',
  'peers-same-registry',
]);

/** Returns `undefined` for an alert that only concerns `site`, which has it, and that no other site reports. */
export function matterOf(alert: Alert, site: string): string | undefined {
  const { code, subject } = alert;
  if (isAbsence(alert) || code === 'unknown-copies' || code === 'pool-failure')
    return `absent ${subject}`;
  if (code === 'peer-origin-unknown') return `registry ${subject}`;
  if (code === 'held-there') return `held ${subject}`;
  return ofPool.has(code) ? `${code} ${subject}` : ownMatterOf(alert, site);
}

/** The same for a problem of `site` itself, of which it knows more than the others that report it. */
export function ownMatterOf(alert: Alert, site: string): string | undefined {
  if (factsOf(alert).area === 'registry') return `registry ${site}`;
  return alert.code === 'held-removals' ? `held ${site}` : undefined;
}
