// The control API on its socket. Only the user that runs the daemon can open it, and counts as an
// administrator, because this user can read its store and stop it anyway. The system service also admits its operators.

import { rm } from 'node:fs/promises';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { ControlServiceService } from '../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { grpcTarget, type ControlAddress } from '../../../proto/control/address.ts';
import { createHandlers } from './handlers/index.ts';
import { openToOperators, type Bind } from './operator-server.ts';
import type { ControlBackend } from './ports.ts';
import { serveMembers } from './member-server.ts';
import { RequestScheduler } from './scheduler.ts';
import { createServe } from './serve.ts';
import { closeToOthers, preparePipe, prepareSocket, removeSocket } from './socket.ts';

/**
 * The largest request. A higher value lets a client use more of our memory. Rules are the largest.
 */
const largestRequestBytes = 4 * 1024 * 1024;
/** How long open calls may take when the server stops. */
const stopTimeoutMs = 1_000;

export interface ControlServer {
  readonly address: ControlAddress;
  stop(): Promise<void>;
}

/**
 * Serves `backend` at `address`. Rejects with `data-dir.unusable`, `listen.in-use` (another daemon
 * answers there) or `control.not-listening`.
 */
export async function startControlServer(
  address: ControlAddress,
  backend: ControlBackend,
): Promise<ControlServer> {
  if (address.kind === 'socket') await prepareSocket(address);
  else await preparePipe(address);
  const closing = new AbortController();
  const server = new Server({ 'grpc.max_receive_message_length': largestRequestBytes });
  const scheduler = new RequestScheduler(backend.clock);
  serveMembers(backend, scheduler, closing.signal);
  server.addService(
    ControlServiceService,
    createHandlers(backend, createServe(backend, scheduler, closing.signal)),
  );
  const bind = binder(server);
  await bind(grpcTarget(address.path));
  if (address.kind === 'socket') await closeToOthers(address);
  const { operators } = address;
  if (operators !== undefined) {
    // Syncing matters more, and administrators can still connect.
    await openToOperators(operators, bind).catch((error: unknown) => {
      backend.logger.warn({ error: String(error) }, 'operators cannot reach the control API');
    });
  }

  let stopped: Promise<void> | undefined;
  return {
    address,
    stop() {
      stopped ??= shutDown(server, backend, closing).then(async () => {
        if (address.kind === 'socket') await removeSocket(address);
        if (operators !== undefined) await rm(operators.path).catch(() => undefined);
      });
      return stopped;
    },
  };
}

function binder(server: Server): Bind {
  return (target, credentials = ServerCredentials.createInsecure()) =>
    new Promise((resolve, reject) => {
      server.bindAsync(target, credentials, (cause, port) => {
        if (cause === null) resolve(port);
        else {
          const parameters = { address: target.replace(/^unix:/, ''), reason: cause.message };
          reject(new SyncerError('control.not-listening', parameters, cause));
        }
      });
    });
}

/** Ends streams, waits a moment for other calls, and then closes them. */
function shutDown(
  server: Server,
  { clock }: ControlBackend,
  closing: AbortController,
): Promise<void> {
  closing.abort();
  return new Promise((resolve) => {
    const timer = clock.after(stopTimeoutMs, () => {
      server.forceShutdown();
      resolve();
    });
    server.tryShutdown(() => {
      timer.cancel();
      resolve();
    });
  });
}
