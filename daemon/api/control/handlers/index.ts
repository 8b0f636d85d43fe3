// The handlers of all requests of the control API. proto/control/requests.ts declares the requests.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { accessHandlers } from './access.ts';
import { daemonHandlers } from './daemon.ts';
import { fleetHandlers } from './fleet.ts';
import { heldHandlers } from './held.ts';
import { invitationHandlers } from './invitations.ts';
import { moveHandlers } from './move.ts';
import { poolHandlers } from './pool.ts';
import { recoveryHandlers } from './recovery.ts';
import { siteHandlers } from './site.ts';
import { rulesHandlers } from './rules.ts';
import { stateHandlers } from './state.ts';
import { syncHandlers } from './sync.ts';
import { upgradeHandlers } from './upgrade.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';

export function createHandlers(backend: ControlBackend, serve: Serve): ControlServiceServer {
  return {
    ...stateHandlers(backend, serve),
    ...siteHandlers(backend, serve),
    ...rulesHandlers(backend, serve),
    ...syncHandlers(backend, serve),
    ...heldHandlers(backend, serve),
    ...moveHandlers(backend, serve),
    ...invitationHandlers(backend, serve),
    ...poolHandlers(backend, serve),
    ...recoveryHandlers(backend, serve),
    ...accessHandlers(backend, serve),
    ...fleetHandlers(backend, serve),
    ...upgradeHandlers(backend, serve),
    ...daemonHandlers(backend, serve),
  };
}
