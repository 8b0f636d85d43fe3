// Sends errors over gRPC: the status for any client, and for ours the code and its parameters in the trailers, so
// that the reader gets the text in their own language.

import type { ServiceError } from '@grpc/grpc-js';
import { asSyncerError, errorTable, isErrorCode, SyncerError, type ErrorCode } from '../errors.ts';
import type { MessageParameters } from '../text/translate.ts';
import { Metadata, status } from './grpc-parts.ts';

const codeKey = 'syncer-error';
/** Binary, because header values are ASCII and parameters are any text. */
const parametersKey = 'syncer-error-parameters-bin';

/** Returns what grpc-js sends for a thrown value. */
export function toServiceError(thrown: unknown): ServiceError {
  const error = asSyncerError(thrown);
  const metadata = new Metadata();
  metadata.set(codeKey, error.code);
  metadata.set(parametersKey, Buffer.from(JSON.stringify(error.parameters)));
  return Object.assign(new Error(error.message), {
    code: status[errorTable[error.code].grpc],
    details: error.message,
    metadata,
  });
}

/** What a client was doing when a call failed, for the texts of the failure. */
export interface CallPlace {
  readonly address: string;
  readonly timeoutMs: number;
}

/** Returns the error behind a failed call. If the daemon did not send a code, it is derived from the gRPC status. */
export function fromServiceError(failure: ServiceError, place: CallPlace): SyncerError {
  const named = failure.metadata.get(codeKey)[0];
  if (typeof named === 'string' && isErrorCode(named)) {
    return new SyncerError(named, parametersOf(failure.metadata), failure);
  }
  return new SyncerError(codeOf(failure), parametersFor(failure, place), failure);
}

/** What grpc-js says about a message past the receiver's limit. */
const tooLarge = /larger than max \(\d+ vs (\d+)\)/;

function codeOf(failure: ServiceError): ErrorCode {
  switch (failure.code) {
    case status.UNIMPLEMENTED:
      return 'control.unsupported';
    case status.DEADLINE_EXCEEDED:
      return 'control.no-answer';
    case status.RESOURCE_EXHAUSTED:
      return tooLarge.test(failure.details) ? 'request.too-large' : 'internal.bug';
    case status.CANCELLED:
      return 'request.cancelled';
    case status.UNAVAILABLE:
      return /EACCES|EPERM/.test(failure.details) ? 'control.refused' : 'control.not-running';
    default:
      return 'internal.bug';
  }
}

function parametersFor(failure: ServiceError, place: CallPlace): MessageParameters {
  const limit = tooLarge.exec(failure.details)?.[1];
  return {
    address: place.address,
    seconds: place.timeoutMs / 1_000,
    detail: failure.details,
    ...(limit === undefined ? {} : { limit: Number(limit) }),
  };
}

function parametersOf(metadata: Metadata): MessageParameters {
  const bytes = metadata.get(parametersKey)[0];
  if (bytes === undefined) return {};
  try {
    return JSON.parse(bytes.toString()) as MessageParameters;
  } catch {
    // A message with unfilled placeholders is still better than none.
    return {};
  }
}
