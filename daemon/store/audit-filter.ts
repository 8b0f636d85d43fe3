// The filter of the audit log, for entries in memory. sqlite/rows.ts has the same in SQL.

import type { AuditEntry, AuditFilter } from './ports.ts';

export function matchesFilter(entry: AuditEntry, filter: AuditFilter): boolean {
  return (
    (filter.cluster === undefined || filter.cluster === entry.cluster) &&
    (filter.service === undefined ||
      filter.service === entry.service ||
      entry.services?.includes(filter.service) === true) &&
    (filter.ofSite === undefined || entry.following === undefined) &&
    (filter.instance === undefined || filter.instance === entry.instance) &&
    (filter.action === undefined || filter.action === entry.action) &&
    (filter.beforeMs === undefined || entry.timeMs < filter.beforeMs)
  );
}
