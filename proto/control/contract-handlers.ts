// Answers the `daemon` group of the contract (proto/ipc/contract.ts) through the control API. Both the desktop
// program and the daemon's web server use it.

import { SyncerError } from '../errors.ts';
import type { Person } from '../gen/syncer/control/v1/control.ts';
import type { Addressed, DaemonHandlers } from '../ipc/contract.ts';
import { collectBundle } from '../support-bundle/collect.ts';
import type { ControlClient } from './client.ts';
import type { ControlLink } from './link.ts';
import { routes, type ControlMethod, type RequestOf } from './requests.ts';
import { pageTimeoutMs, timeoutMsOf } from './timeouts.ts';
import type { Target } from './transport.ts';

/** The client without the types of the single methods, which requests.ts has already checked. */
interface UntypedClient {
  call(method: ControlMethod, request: unknown, timeoutMs: number): Promise<unknown>;
  stream(method: ControlMethod, request: unknown, signal: AbortSignal): AsyncIterable<unknown>;
}

/**
 * Returns handlers that use the daemon behind `link`. `version` is the caller's own. The requests are made on behalf of
 * `person`, or of the user of this process.
 */
export function contractHandlers(
  link: ControlLink,
  version: string,
  person?: Person,
): DaemonHandlers {
  const connected = async (at: Target | undefined): Promise<ControlClient> => {
    const own = await link.client();
    const client = at === undefined ? own : own.at(at);
    return person === undefined ? client : client.as({ person });
  };
  // A timeout keeps the connection: a busy daemon would be just as slow to accept a new one.
  const dropIfBroken = (error: unknown, at: Target | undefined): void => {
    // The error of a managed site must not end the requests to all others.
    if (at !== undefined) return;
    if (error instanceof SyncerError && error.code === 'control.not-running') link.drop();
  };
  const forwarded = routes.map(({ name, method, route, isStream }) => {
    const requestOf = (body: unknown): unknown => route.toRequest?.(body, version) ?? body;
    async function call({ at, ...body }: Addressed): Promise<unknown> {
      try {
        const client = (await connected(at)) as UntypedClient;
        const request = requestOf(body) as RequestOf<ControlMethod>;
        const timeoutMs = Math.max(pageTimeoutMs, timeoutMsOf(method, request));
        const response = await client.call(method, request, timeoutMs);
        return route.toResponse === undefined ? response : route.toResponse(response);
      } catch (error) {
        dropIfBroken(error, at);
        throw error;
      }
    }
    async function* stream(
      { at, ...body }: Addressed,
      signal: AbortSignal,
    ): AsyncIterable<unknown> {
      try {
        const client = (await connected(at)) as UntypedClient;
        yield* client.stream(method, requestOf(body), signal);
      } catch (error) {
        dropIfBroken(error, at);
        throw error;
      }
    }
    return [name, isStream ? stream : call];
  });
  return {
    ...(Object.fromEntries(forwarded) as Omit<DaemonHandlers, 'bundle'>),
    async *bundle({ at }) {
      yield* await collectBundle(version, () => connected(at));
    },
  };
}
