// A grant belongs to a key, but commands and scripts name a member, and a name can pass to another key.

import { SyncerError } from '../errors.ts';
import type { Manager } from '../gen/syncer/control/v1/control.ts';

/** Returns the manager that had this name before it was renamed, moved or expelled. */
export function earlierManager(managers: readonly Manager[], name: string): Manager | undefined {
  return managers.find(({ site, inPool, formerNames }) =>
    site === name ? !inPool : formerNames.includes(name),
  );
}

/** Returns the error if a planned grant would give a member more than it has, under the name of another manager. */
export function namesakeError(
  managers: readonly Manager[],
  { site, key, role }: Pick<Manager, 'site' | 'key' | 'role'>,
): SyncerError | undefined {
  const isGranted = managers.some((one) => one.site === site && one.inPool && one.role === role);
  return isGranted || earlierManager(managers, site) === undefined
    ? undefined
    : new SyncerError('manage.name-reused', { site, key, role });
}
