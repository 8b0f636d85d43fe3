// The client of the control API. A request is a promise with a deadline, a stream an async iterable, and every
// failure a `SyncerError`.

import { ControlServiceService, type VersionResponse } from '../gen/syncer/control/v1/control.ts';
import { SyncerError } from '../errors.ts';
import type { ControlAddress } from './address.ts';
import { controlApi } from './api-version.ts';
import { thisAccount, type Caller } from './caller.ts';
import { forwardTransport } from './forward-transport.ts';
import { localTransport } from './local-transport.ts';
import type { ControlMethod, RequestOf, ResponseOf, StreamMethod } from './requests.ts';
import { timeoutMsOf } from './timeouts.ts';
import { defaultTimeoutMs, type Target, type Transport } from './transport.ts';

export type UnaryMethod = Exclude<ControlMethod, StreamMethod>;

export interface ControlClient {
  /** What the daemon said of itself. */
  readonly daemon: VersionResponse;
  /** One request and its answer, by default within the timeout of timeouts.ts. Rejects with `SyncerError`. */
  call<Name extends UnaryMethod>(
    name: Name,
    request: RequestOf<Name>,
    timeoutMs?: number,
  ): Promise<ResponseOf<Name>>;
  /** One request and its stream of answers, until it ends or `signal` aborts. */
  stream<Name extends StreamMethod>(
    name: Name,
    request: RequestOf<Name>,
    signal: AbortSignal,
  ): AsyncIterable<ResponseOf<Name>>;
  /** Passes on an encoded request, and its encoded answers. */
  proxy(path: string, request: Buffer, signal: AbortSignal): AsyncIterable<Buffer>;
  /** Returns a client on the same connection for another person. */
  as(caller: Caller): ControlClient;
  /**
   * Returns a client on the same connection for a site that this daemon manages. It saves the handshake, so `daemon` describes
   * the manager until `reconnect`. Its requests may also reject with `manage.…`.
   */
  at(target: Target): ControlClient;
  /** A new connection to the same daemon. Rejects as `connectControl`. */
  reconnect(): Promise<ControlClient>;
  close(): void;
}

/**
 * Connects and shakes hands. Rejects with `control.not-running`, `control.refused` (another user's
 * daemon), `control.no-answer`, or `control.version` when the two sides have no version in common.
 */
export async function connectControl(
  address: ControlAddress,
  own: { readonly version: string; readonly caller?: Caller },
  timeoutMs?: number,
): Promise<ControlClient> {
  const { version, caller = thisAccount() } = own;
  return connectOver(() => localTransport(address), { version, caller }, timeoutMs);
}

/** Opens a transport and shakes hands over it. Rejects as `connectControl`. */
export async function connectOver(
  open: () => Promise<Transport>,
  own: { readonly version: string; readonly caller: Caller },
  timeoutMs: number = defaultTimeoutMs,
): Promise<ControlClient> {
  const transport = await open();
  const call = callOn(transport, own.caller);
  try {
    const daemon = await call(
      'getVersion',
      { clientVersion: own.version, apiMin: controlApi.min, apiMax: controlApi.max },
      timeoutMs,
    );
    if (!daemon.compatible) {
      throw new SyncerError('control.version', {
        address: transport.address,
        daemon: daemon.version,
        daemonRange: rangeText(daemon.apiMin, daemon.apiMax),
        client: own.version,
        clientRange: rangeText(controlApi.min, controlApi.max),
      });
    }
    const clientFor = (caller: Caller, target?: Target): ControlClient => {
      const toTarget = (direct: Transport) => (target ? forwardTransport(direct, target) : direct);
      const used = toTarget(transport);
      return {
        daemon,
        call: callOn(used, caller),
        stream: streamOn(used, caller),
        proxy: (path, request, signal) => used.stream(path, request, caller, signal),
        as: (other) => clientFor(other, target),
        at: (other) => clientFor(caller, other),
        reconnect: () => connectOver(() => open().then(toTarget), { ...own, caller }, timeoutMs),
        close: () => transport.close(),
      };
    };
    return clientFor(own.caller);
  } catch (error) {
    transport.close();
    throw error;
  }
}

/** Returns a function that sends requests without a handshake. */
export function callOn(transport: Transport, caller: Caller): ControlClient['call'] {
  return async <Name extends UnaryMethod>(
    name: Name,
    request: RequestOf<Name>,
    timeoutMs = timeoutMsOf(name, request),
  ) => {
    const { path, requestSerialize, responseDeserialize } = codecOf(name);
    const answer = await transport.call(path, requestSerialize(request), caller, timeoutMs);
    return responseDeserialize(answer);
  };
}

function streamOn(transport: Transport, caller: Caller): ControlClient['stream'] {
  return async function* <Name extends StreamMethod>(
    name: Name,
    request: RequestOf<Name>,
    signal: AbortSignal,
  ) {
    const { path, requestSerialize, responseDeserialize } = codecOf(name);
    for await (const answer of transport.stream(path, requestSerialize(request), caller, signal)) {
      yield responseDeserialize(answer);
    }
  };
}

interface Codec<Name extends ControlMethod> {
  readonly path: string;
  readonly requestSerialize: (request: RequestOf<Name>) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => ResponseOf<Name>;
}

/** The generated definition of a method; one name has one request and one answer type. */
function codecOf<Name extends ControlMethod>(name: Name): Codec<Name> {
  return ControlServiceService[name] as unknown as Codec<Name>;
}

function rangeText(min: number, max: number): string {
  return min === max ? String(min) : `${min}–${max}`;
}
