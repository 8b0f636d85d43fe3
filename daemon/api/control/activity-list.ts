// The decisions that `syncer activity` lists.

import type { AuditEntry, AuditFilter, AuditLog } from '../../store/ports.ts';

/** Returns the newest first. A large import logs the copies that it has created as `imported`, so `created` includes that. */
export async function readActivity(
  audit: Pick<AuditLog, 'read'>,
  filter: AuditFilter,
): Promise<readonly AuditEntry[]> {
  const entries = await audit.read(filter);
  if (filter.action !== 'created') return entries;
  const imports = await audit.read({ ...filter, action: 'imported' });
  return [...entries, ...imports].sort((a, b) => b.timeMs - a.timeMs).slice(0, filter.limit);
}
