// Who gave a command, as the control API identifies them (daemon/api/auth).

import type { Person as PersonMessage } from '../../proto/gen/syncer/control/v1/control.ts';

export type Person = Readonly<PersonMessage>;
