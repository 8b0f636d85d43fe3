// Consul rejects most requests with status 500 and a message, whether the request is wrong or the
// server has a problem (consul.md, "Errors"). Only the message tells them apart.

import type { RegistryError } from '../../result.ts';
import { conflict, failedAs, failedBy, tooLarge, type Failed } from '../../write-failure.ts';

/** Consul's messages are truncated to this length, because they repeat what was sent. */
const maxMessageLength = 300;

const kinds: readonly (readonly [pattern: RegExp, code: 'invalid' | 'rights' | 'server-error'])[] =
  [
    [/permission denied|ACL not found|lacks permission/i, 'rights'],
    [
      /no cluster leader|no path to|rpc error|rate limit|leadership lost|shutdown|timed? ?out/i,
      'server-error',
    ],
    [/missing node registration/i, 'server-error'],
    [/invalid|must provide|must specify|cannot|couldn't|unknown|is reserved|conflict/i, 'invalid'],
  ];

/** Returns the meaning of a rejected operation's message. `overtaken`: somebody else wrote first. */
export function rejectionOf(message: string, action: string): Failed | 'overtaken' {
  return /index is stale/i.test(message) ? 'overtaken' : failedByMessage(message, action);
}

/** Converts an error to the failure of a write. For status 409 and 500, the message decides. */
export function consulFailure(error: RegistryError, action: string): Failed {
  if (error.kind === 'failed') return failedBy(error, action);
  const { status, message } = error;
  if (status === 413) return tooLarge(`${action}: ${truncate(message)}`);
  if (status === 409 && message === '') return conflict(`${action}: refused without a word`);
  if (status === 409 || status === 500) return failedByMessage(message, action);
  return failedBy({ ...error, message: truncate(message) }, action);
}

function failedByMessage(message: string, action: string): Failed {
  const code = kinds.find(([pattern]) => pattern.test(message))?.[1] ?? 'server-error';
  return failedAs(code, `${action}: ${truncate(message)}`);
}

function truncate(message: string): string {
  return message.length <= maxMessageLength ? message : `${message.slice(0, maxMessageLength)}…`;
}
