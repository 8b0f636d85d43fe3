// Turns plain functions into gRPC handlers with errors, cancellation and back-pressure.

import type {
  handleServerStreamingCall,
  handleUnaryCall,
  Metadata,
  ServerWritableStream,
} from '@grpc/grpc-js';
import { once } from 'node:events';
import type { UnaryMethod } from '../../../proto/control/client.ts';
import { requests, type ControlMethod } from '../../../proto/control/requests.ts';
import { asSyncerError, SyncerError } from '../../../proto/errors.ts';
import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import { callerOf, thisAccount } from '../../../proto/control/caller.ts';
import { suffices, type Role } from '../../../proto/control/roles.ts';
import { isManager } from '../../model/person.ts';
import type { Access } from '../auth/auth.ts';
import { toServiceError } from '../../../proto/control/error-transport.ts';
import type { RequestSpec } from '../../../proto/control/request-spec.ts';
import { isAllowedInDemo } from './demo.ts';
import { checkDuringUpgrade } from './handlers/during-upgrade.ts';
import { checkDuringMove, type MovingBackend } from '../../move/report/during-move.ts';
import type { ControlBackend } from './ports.ts';
import type { InTurn, RequestScheduler } from './scheduler.ts';

/** The longest name or search text in a read-only request. Only the rules of a plan may be longer. */
const maxTextLength = 4_096;
/** The longest list in a read-only request. */
const maxListLength = 1_000;

/**
 * Makes handlers that check the role (proto/control/requests.ts) and log our own bugs. Errors of the caller
 * are only reported to the caller.
 */
export interface Serve {
  unary<Request, Response>(
    answer: (
      request: Request,
      signal: AbortSignal,
      by: Person,
      inTurn: InTurn,
    ) => Response | Promise<Response>,
  ): handleUnaryCall<Request, Response>;
  stream<Request, Response>(
    answer: (
      request: Request,
      signal: AbortSignal,
      inTurn: InTurn,
      by: Person,
    ) => AsyncIterable<Response>,
  ): handleServerStreamingCall<Request, Response>;
}

/** Returns the functions that make handlers. `closing` ends streams when the server stops. By default, callers are those of the socket. */
export function createServe(
  backend: MovingBackend &
    Pick<
      ControlBackend,
      'logger' | 'auth' | 'identity' | 'engine' | 'replicaCalls' | 'demo' | 'upgrades'
    >,
  scheduler: RequestScheduler,
  closing: AbortSignal,
  identify = (call: Asked): Access =>
    backend.auth.accessOf(callerOf(call.metadata) ?? thisAccount()),
): Serve {
  const { logger, auth, identity, engine, replicaCalls } = backend;
  const turnOf =
    ({ name }: Person, signal: AbortSignal): InTurn =>
    (work) =>
      scheduler.run(name, signal, work);

  const failure = (thrown: unknown): ReturnType<typeof toServiceError> => {
    const isCancelled = thrown instanceof Error && thrown.name === 'AbortError';
    const error = isCancelled ? new SyncerError('request.cancelled') : asSyncerError(thrown);
    if (error.code === 'internal.bug') {
      logger.error({ err: thrown }, 'a request of the control API failed');
    }
    return toServiceError(error);
  };

  const admit = (call: Asked): Access => {
    const access = identify(call);
    const { role: needed, allowsManagers } = requests[methodOf(call)];
    if (isManager(access.person) && !allowsManagers) {
      throw new SyncerError('manage.local-only', { site: identity.cluster });
    }
    if (!suffices(access.person.role, needed)) throw refusal(access.person, needed, identity.node);
    if (backend.demo !== undefined && !isAllowedInDemo(methodOf(call), call.request)) {
      throw new SyncerError('demo.refused');
    }
    if (isReadOnly(call)) checkSize(call.request);
    else checkDuringUpgrade(backend, methodOf(call));
    engine.asked();
    return access;
  };

  /** Returns the leader's answer, or `undefined` if this syncer is to answer. The state says when a follower has to. */
  const forward = (call: Asked): Promise<unknown> | undefined => {
    const method = methodOf(call) as UnaryMethod;
    const { replicas }: Pick<RequestSpec, 'role' | 'replicas'> = requests[method];
    const leader = replicas === 'leader' ? replicaCalls?.otherLeader() : undefined;
    if (leader === undefined) return undefined;
    return replicaCalls?.call(leader, method, call.request as never).catch(() => undefined);
  };

  return {
    unary: (answer) => (call, callback) => {
      const cancelled = new AbortController();
      call.on('cancelled', () => cancelled.abort());
      void (async () => {
        const { person } = admit(call);
        const inTurn = turnOf(person, cancelled.signal);
        const work = () => answer(call.request, cancelled.signal, person, inTurn);
        // A command never waits for read-only requests.
        if (!isReadOnly(call))
          return checkDuringMove(backend, methodOf(call), call.request).then(work);
        return (
          ((await forward(call)) as Awaited<ReturnType<typeof work>> | undefined) ?? inTurn(work)
        );
      })().then(
        // Encoding a long list costs as much as making it.
        (response) => scheduler.charge(() => callback(null, response)),
        (thrown: unknown) => callback(failure(thrown)),
      );
    },
    stream: (answer) => (call) => {
      const cancelled = new AbortController();
      call.on('cancelled', () => cancelled.abort());
      void (async () => {
        const { isLive, person, refusal: ended } = admit(call);
        const watch = auth.revoker.open(isLive);
        const signal = AbortSignal.any([cancelled.signal, closing, watch.signal]);
        try {
          await pump(call, answer(call.request, signal, turnOf(person, signal), person), signal);
        } finally {
          watch.end();
        }
        if (watch.signal.aborted) throw ended?.() ?? new SyncerError('access.token');
      })().then(
        () => call.end(),
        (thrown: unknown) => call.emit('error', failure(thrown)),
      );
    },
  };
}

/** Returns an error with the missing role and the node, whose administrators can grant it. */
export function refusal({ name, role }: Person, needed: Role, node: string): SyncerError {
  return new SyncerError('access.role', { name, role, needed, node });
}

export interface Asked {
  readonly metadata: Metadata;
  readonly request: unknown;
  getPath(): string;
  getPeer(): string;
}

/** Returns `listHeld` for `/syncer.control.v1.ControlService/ListHeld`. */
export function methodAt(path: string): ControlMethod {
  const name = path.split('/').at(-1) ?? '';
  const method = name.charAt(0).toLowerCase() + name.slice(1);
  if (Object.hasOwn(requests, method)) return method as ControlMethod;
  throw new SyncerError('request.not-found', { kind: 'method', name });
}

function methodOf(call: Asked): ControlMethod {
  return methodAt(call.getPath());
}

function isReadOnly(call: Asked): boolean {
  return requests[methodOf(call)].role === 'viewer';
}

/** Throws for texts and lists that are too long to search for. */
function checkSize(message: unknown): void {
  for (const [field, value] of Object.entries(message as Record<string, unknown>)) {
    if (field === 'rules' || value === undefined || value === null) continue;
    const limit = typeof value === 'string' ? maxTextLength : maxListLength;
    if ((typeof value === 'string' || Array.isArray(value)) && value.length > limit) {
      throw new SyncerError('request.too-long', { field, length: value.length, limit });
    }
    if (typeof value === 'object' && !ArrayBuffer.isView(value)) checkSize(value);
  }
}

async function pump<Request, Response>(
  call: ServerWritableStream<Request, Response>,
  source: AsyncIterable<Response>,
  signal: AbortSignal,
): Promise<void> {
  for await (const message of source) {
    if (signal.aborted) return;
    if (call.write(message)) continue;
    // A reader that has left never drains.
    await once(call, 'drain', { signal }).catch(() => undefined);
  }
}
