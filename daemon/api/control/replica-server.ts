// The part of the control API that the other replicas of this site may read, on the RPC port.

import type { ServiceDefinition } from '@grpc/grpc-js';
import { requests, type ControlMethod } from '../../../proto/control/requests.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { ControlServiceService } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Auth } from '../auth/auth.ts';
import { createHandlers } from './handlers/index.ts';
import type { ControlBackend } from './ports.ts';
import type { RequestScheduler } from './scheduler.ts';
import { createServe } from './serve.ts';

const siteMethods: ServiceDefinition = Object.fromEntries(
  Object.entries(ControlServiceService).filter(
    ([name]) => 'replicas' in requests[name as ControlMethod],
  ),
);

export function serveReplicas(
  { replicaCalls, ...rest }: ControlBackend,
  scheduler: RequestScheduler,
  closing: AbortSignal,
): void {
  if (replicaCalls === undefined) return;
  const accessOf: Auth['accessOf'] = (caller) => {
    if (!('token' in caller && replicaCalls.admits(caller.token)))
      throw new SyncerError('access.token');
    return { person: { name: 'replica', via: 'token', role: 'viewer' }, isLive: () => true };
  };
  // Without `replicaCalls`, so that no request is passed on twice.
  const backend = { ...rest, auth: { ...rest.auth, accessOf } };
  const handlers = createHandlers(backend, createServe(backend, scheduler, closing));
  replicaCalls.serve({ members: (server) => server.addService(siteMethods, handlers) });
}
