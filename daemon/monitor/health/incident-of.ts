// Finds the incident that belongs to a condition.

import { factsOf, type Coded } from '../../../proto/status/conditions.ts';
import type { Incident, IncidentKind } from '../../model/incident.ts';

/** Returns the latest incident that belongs to a condition. `incidents` begin with the newest. */
export function incidentOf(condition: Coded, incidents: readonly Incident[]): Incident | undefined {
  const { incident } = factsOf(condition);
  if (incident === undefined) return undefined;
  const kinds: readonly IncidentKind[] = incident === 'absence' ? ['silent', 'away'] : [incident];
  // Held removals are one condition for all sites.
  const sites = incident === 'registry' ? [''] : condition.subject.split(', ');
  return incidents.find(({ kind, cluster }) => kinds.includes(kind) && sites.includes(cluster));
}
