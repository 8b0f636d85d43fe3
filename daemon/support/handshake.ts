// Tells a failed TLS handshake from a port that cannot be reached, because their remedies have nothing in common.
// Reasons travel as texts, so the reason itself says it.

import { errorMessage } from '../../proto/error-message.ts';
import { withoutOpenSslFrame } from '../../proto/text/openssl-reason.ts';

const failed = 'the TLS handshake failed';

/** The errors of OpenSSL and BoringSSL, and those of Node about the other side's certificate. */
const ofTls =
  /:SSL routines:|self[- ]signed certificate|unable to (?:verify the first|get (?:local )?issuer) certificate|certificate (?:has expired|is not yet valid|signature failure)|does not match certificate's altnames/;

/** The reason if TCP has connected, and TLS has then failed with `error`. */
export function handshakeFailure(error: unknown): string {
  return `${failed}: ${withoutOpenSslFrame(errorMessage(error))}`;
}

/** For an error of gRPC, which does not say how far it got. A mere hang-up may also be a tunnel that has ended. */
export function withHandshakeNamed(reason: string): string {
  return ofTls.test(reason) ? handshakeFailure(reason) : reason;
}

/** A closed port refuses. One that resets has accepted, even if the reset arrives before Node has seen that. */
export function isHandshakeFailure(reason: string): boolean {
  return reason.includes(failed) || reason.includes('connect ECONNRESET');
}
