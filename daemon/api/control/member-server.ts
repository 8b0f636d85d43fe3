// The control API on the RPC port: for managers, and the part that the other replicas of this site may read.

import type { UntypedServiceImplementation } from '@grpc/grpc-js';
import { callerOf } from '../../../proto/control/caller.ts';
import { requests, type ControlMethod } from '../../../proto/control/requests.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { ControlServiceService } from '../../../proto/gen/syncer/control/v1/control.ts';
import { sleep } from '../../support/clock.ts';
import type { Access } from '../auth/auth.ts';
import { createHandlers } from './handlers/index.ts';
import type { ControlBackend } from './ports.ts';
import type { RequestScheduler } from './scheduler.ts';
import { createServe, type Asked } from './serve.ts';

type Callback = (...result: unknown[]) => void;
type Handlers = Record<ControlMethod, (call: Asked, callback: Callback) => void>;

/** A command may end this daemon, and a tunnel that closes drops what is still on its way. So its answer gets this head start. */
const deliveryMs = 700;

export function serveMembers(
  backend: ControlBackend,
  scheduler: RequestScheduler,
  closing: AbortSignal,
): void {
  const { replicaCalls, fleet, clock } = backend;
  const port = replicaCalls ?? fleet?.channels;
  if (port === undefined) return;
  const handlersOf = (used: ControlBackend, identify: (call: Asked) => Access) =>
    createHandlers(used, createServe(used, scheduler, closing, identify)) as unknown as Handlers;

  // Without `replicaCalls`, so that no request is passed on twice.
  const forReplicas = handlersOf({ ...backend, replicaCalls: undefined }, ({ metadata }) => {
    const caller = callerOf(metadata);
    if (!(caller && 'token' in caller && replicaCalls?.admits(caller.token) === true))
      throw new SyncerError('access.token');
    return { person: { name: 'replica', via: 'token', role: 'viewer' }, isLive: () => true };
  });
  const forManagers =
    fleet &&
    handlersOf(backend, (call) =>
      fleet.managers.accessOf(fleet.channels.rootAt(call.getPeer()), callerOf(call.metadata)),
    );

  let answeredMs = -Infinity;
  const handlers: UntypedServiceImplementation = {};
  for (const method of Object.keys(requests) as ControlMethod[]) {
    const withToken = 'replicas' in requests[method] ? forReplicas : forManagers;
    if (withToken === undefined) continue;
    handlers[method] = (call: Asked, callback?: Callback): void => {
      const hasToken = call.metadata.get('authorization').length > 0;
      (hasToken ? withToken : (forManagers ?? withToken))[method](call, (error, ...answer) => {
        if (error === null && requests[method].role !== 'viewer') answeredMs = clock.monotonicMs();
        callback?.(error, ...answer);
      });
    };
  }
  port.serve({
    members: (server) => server.addService(ControlServiceService, handlers),
    async drain() {
      const leftMs = answeredMs + deliveryMs - clock.monotonicMs();
      if (leftMs > 0) await sleep(clock, leftMs);
    },
  });
}
