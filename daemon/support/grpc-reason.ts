// Extracts the reason for people when a gRPC call got no answer: gRPC adds words of its own, and the time of each
// attempt.

import { errorMessage } from '../../proto/error-message.ts';
import { withHandshakeNamed } from './handshake.ts';

const wrapped =
  /^(?:\d+ [A-Z_]+: )?(?:No connection established\. Last error: )?(?:Error: )?(.*?)(?: \(\d{4}-[^)]*Z\))?\.?(?: Resolution note: .*)?$/s;

/** How long gRPC waited, and for what, which differs with each attempt. */
const waitedFor = /^(Deadline exceeded) after .*$/s;

/** Returns only the reason, so that the same problem always gives the same text. */
export function grpcReason(error: unknown): string {
  // gRPC has no last error while its first attempt runs.
  const text = errorMessage(error).replace(' Last error: null.', '');
  const reason = (wrapped.exec(text)?.[1] ?? '').replace(waitedFor, '$1');
  return withHandshakeNamed(reason === '' ? text : reason);
}
