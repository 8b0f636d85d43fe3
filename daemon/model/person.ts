// Who gave a command, as the control API identifies them (daemon/api/auth).

import type { Person as PersonMessage } from '../../proto/gen/syncer/control/v1/control.ts';

export type Person = Readonly<PersonMessage>;

/** Whether a request has come from another site that manages this one. */
export function isManager(by: Person | undefined): by is Person & { readonly via: 'manager' } {
  return by?.via === 'manager';
}
