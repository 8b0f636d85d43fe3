// Gives the command line on other machines access to the control API. Passes gRPC-Web requests with a
// token on to the control socket, which checks the permissions.

import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import type { ControlClient } from '../../../proto/control/client.ts';
import { toServiceError } from '../../../proto/control/error-transport.ts';
import {
  endFrame,
  firstMessage,
  messageFrame,
  webContentType,
} from '../../../proto/control/web-frames.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { ControlServiceService } from '../../../proto/gen/syncer/control/v1/control.ts';
import { begin } from './responses.ts';

const paths: ReadonlySet<string> = new Set(
  Object.values(ControlServiceService).map(({ path }) => path),
);

/** Returns whether the path is a method of the control API. */
export function isProxied(path: string): boolean {
  return paths.has(path);
}

/**
 * Passes on a request, and its answers until they end or `signal` aborts. Rejects if the request is
 * invalid. Later errors are part of the answer.
 */
export async function proxy(
  client: ControlClient,
  path: string,
  body: Buffer,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  const request = firstMessage(body);
  if (request === undefined) {
    throw wrongArgument('body', `${body.length} bytes`, webContentType);
  }
  begin(response, 200, { 'content-type': webContentType });
  response.flushHeaders();
  try {
    for await (const answer of client.proxy(path, request, signal)) {
      if (!response.write(messageFrame(answer))) await once(response, 'drain', { signal });
    }
    response.end(
      endFrame(signal.aborted ? toServiceError(new SyncerError('access.token')) : undefined),
    );
  } catch (error) {
    response.end(endFrame(toServiceError(error)));
  }
}
