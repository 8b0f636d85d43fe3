// Converts ZooKeeper's errors, and missing answers, to the results of reads and writes.

import { classifyError } from '../../http/call-failure.ts';
import type { ReadingTrouble } from '../../informer/snapshot-feed.ts';
import type { Failed } from '../../http/write-failure.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';

/** Returns why a read failed. */
export function troubleOf(error: unknown, rights: string): ReadingTrouble {
  if (error instanceof ZooKeeperError) {
    const other = error.code === errors.noNode ? 'bad-answer' : 'server-error';
    return {
      reason: isDenied(error) ? 'refused-rights' : other,
      detail: isDenied(error) ? `${rights}: ${error.message}` : error.message,
      interrupts: false,
    };
  }
  const { code, detail, interrupts } = classifyError(error);
  return { reason: code === 'bad-answer' ? 'bad-answer' : 'unreachable', detail, interrupts };
}

/** Returns why a write failed. */
export function failureOf(error: unknown, rights: string): Failed {
  const refused = (failure: Failed['failure']): Failed => ({ ok: false, failure });
  if (error instanceof ZooKeeperError) {
    const detail = error.message;
    if (isDenied(error))
      return refused({ code: 'rights', retry: true, detail: `${rights}: ${detail}` });
    const code = error.code === errors.quota ? 'quota' : 'server-error';
    return refused({ code, retry: true, detail });
  }
  const { code, detail } = classifyError(error);
  return refused({ code: code === 'bad-answer' ? 'server-error' : code, retry: true, detail });
}

/** Returns true if our user may not do this. */
export function isDenied(error: unknown): boolean {
  return (
    error instanceof ZooKeeperError &&
    [errors.noAuth, errors.authFailed, errors.loginRequired].some((code) => code === error.code)
  );
}

/**
 * Returns true if the nodes have changed since they were read. The same write may succeed after
 * another reading.
 */
export function isOutdated(error: unknown): boolean {
  return (
    error instanceof ZooKeeperError &&
    [errors.noNode, errors.nodeExists, errors.badVersion, errors.notEmpty].some(
      (code) => code === error.code,
    )
  );
}
