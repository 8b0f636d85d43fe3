// Sends requests to a managed site, through the daemon of its manager. Each is wrapped in `Forward`, because a daemon
// that ignored a header would carry out the request at its own site.

import { SyncerError } from '../errors.ts';
import { ControlServiceService } from '../gen/syncer/control/v1/control.ts';
import type { Caller } from './caller.ts';
import type { Target, Transport } from './transport.ts';

const { forward } = ControlServiceService;
/** The manager's daemon may have to try three syncers before it can send a request. */
const connectingMs = 60_000;

export function forwardTransport(manager: Transport, { site, node = '' }: Target): Transport {
  async function* stream(
    path: string,
    request: Buffer,
    caller: Caller,
    signal: AbortSignal,
    timeoutMs = 0,
  ): AsyncIterable<Buffer> {
    const wrapped = forward.requestSerialize({ site, node, path, request, timeoutMs });
    for await (const answer of manager.stream(forward.path, wrapped, caller, signal)) {
      yield Buffer.from(forward.responseDeserialize(answer).response);
    }
  }

  return {
    address: site,
    close: () => manager.close(),
    stream,
    async call(path, request, caller, timeoutMs) {
      // The manager's daemon reports a site that is late. This timeout is for that daemon itself.
      const waitMs = Math.ceil(timeoutMs) + connectingMs;
      const timeout = AbortSignal.timeout(waitMs);
      for await (const answer of stream(path, request, caller, timeout, timeoutMs)) return answer;
      const place = { address: manager.address, seconds: waitMs / 1_000 };
      throw new SyncerError(timeout.aborted ? 'control.no-answer' : 'control.not-running', place);
    },
  };
}
