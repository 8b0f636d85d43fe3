// Finds the incident that belongs to a condition.

import type { HealthCode } from '../../../proto/status/health.ts';
import type { Incident, IncidentKind } from '../../model/incident.ts';

const kinds: Readonly<Partial<Record<HealthCode, readonly IncidentKind[]>>> = {
  'peer-silent': ['silent', 'away'],
  'peer-left': ['away', 'silent'],
  'peer-stopped': ['away', 'silent'],
  'peer-away': ['away'],
  'peer-overdue': ['away', 'silent'],
  'peer-paused': ['paused'],
  'paused-all': ['paused'],
  withdrawn: ['closed'],
  'held-removals': ['held'],
};

/** Returns the latest incident that belongs to a condition. `incidents` begin with the newest. */
export function incidentOf(
  { code, subject }: { readonly code: HealthCode; readonly subject: string },
  incidents: readonly Incident[],
): Incident | undefined {
  const isOfRegistry = code.startsWith('registry-');
  const wanted = isOfRegistry ? ['registry'] : kinds[code];
  // Held removals are one condition for all sites.
  const sites = isOfRegistry ? [''] : subject.split(', ');
  return wanted === undefined
    ? undefined
    : incidents.find(({ kind, cluster }) => wanted.includes(kind) && sites.includes(cluster));
}
