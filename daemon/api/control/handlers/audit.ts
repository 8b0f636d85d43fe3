// Records the commands that the sync engine does not record itself.

import { SyncerError } from '../../../../proto/errors.ts';
import type { Person } from '../../../model/person.ts';
import type { Reason } from '../../../model/reason.ts';
import type { ControlBackend } from '../ports.ts';

export function audit(
  backend: Pick<ControlBackend, 'audit' | 'clock'>,
  by: Person,
  action: string,
  reason: Reason,
): void {
  const timeMs = backend.clock.nowMs();
  backend.audit.append({ timeMs, action, cluster: '', service: '', instance: '', reason, by });
}

/** Applies a restriction and records it. A restriction is in force, and so recorded, even if it could not be stored. */
export async function auditRestriction<Result>(
  backend: Pick<ControlBackend, 'audit' | 'clock'>,
  by: Person,
  action: string,
  reason: Reason,
  restrict: () => Result | Promise<Result>,
): Promise<Result> {
  try {
    const result = await restrict();
    audit(backend, by, action, reason);
    return result;
  } catch (error) {
    if (error instanceof SyncerError && error.code === 'store.not-durable')
      audit(backend, by, action, reason);
    throw error;
  }
}
