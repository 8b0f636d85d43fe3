// The filter of the audit log, for entries in memory. sqlite/rows.ts has the same in SQL.

import { shownAction } from '../../proto/text/shown-action.ts';
import type { AuditEntry, AuditFilter } from './ports.ts';

export function matchesFilter(entry: AuditEntry, filter: AuditFilter): boolean {
  return (
    (filter.cluster === undefined || filter.cluster === entry.cluster) &&
    (filter.service === undefined ||
      filter.service === entry.service ||
      entry.services?.includes(filter.service) === true) &&
    (filter.ofSite === undefined || entry.following === undefined) &&
    (filter.instance === undefined || filter.instance === entry.instance) &&
    (filter.action === undefined || [entry.action, shownAction(entry)].includes(filter.action)) &&
    (filter.beforeMs === undefined || entry.timeMs < filter.beforeMs)
  );
}
