// Converts ZooKeeper's errors, and missing answers, to the results of reads and writes.

import { classifyError } from '../../http/call-failure.ts';
import type { ReadError, Written } from '../../assemble.ts';
import type { WriteResult } from '../../driver.ts';
import type { Failed } from '../../write-failure.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import { SaslRefused } from './client/sasl.ts';

export type ReadFailure = Extract<ReadError, { interrupts: boolean }>;

/** Returns why a read failed. */
export function readErrorOf(error: unknown, permissionsHelp: string): ReadFailure {
  if (error instanceof ZooKeeperError) {
    const other = error.code === errors.noNode ? 'bad-answer' : 'server-error';
    return {
      reason: isDenied(error) ? 'refused-rights' : other,
      detail: isDenied(error) ? denialOf(error, permissionsHelp) : error.message,
      interrupts: false,
    };
  }
  const { code, detail, interrupts } = classifyError(error);
  return { reason: code === 'bad-answer' ? 'bad-answer' : 'unreachable', detail, interrupts };
}

interface Help {
  readonly permissionsHelp: string;
}

/** Returns the errors of the ensemble, and missing answers, as failures. Rejects only for bugs and aborted calls. */
export async function tryRead<T>(
  { permissionsHelp }: Help,
  signal: AbortSignal,
  read: () => Promise<T>,
): Promise<WriteResult<T>> {
  try {
    return { ok: true, value: await read() };
  } catch (error) {
    if (signal.aborted || error instanceof TypeError) throw error;
    return failureOf(error, permissionsHelp);
  }
}

/** Like `tryRead`, but returns `overtaken` if a node has changed since it was read. */
export async function tryWrite<T>(
  { permissionsHelp }: Help,
  signal: AbortSignal,
  write: () => Promise<Written<T>>,
): Promise<Written<T>> {
  try {
    return await write();
  } catch (error) {
    if (signal.aborted || error instanceof TypeError) throw error;
    return isOutdated(error) ? 'overtaken' : failureOf(error, permissionsHelp);
  }
}

function failureOf(error: unknown, permissionsHelp: string): Failed {
  const failed = (failure: Failed['failure']): Failed => ({ ok: false, failure });
  if (error instanceof ZooKeeperError) {
    const detail = error.message;
    if (isDenied(error))
      return failed({ code: 'rights', retry: true, detail: denialOf(error, permissionsHelp) });
    const code = error.code === errors.quota ? 'quota' : 'server-error';
    return failed({ code, retry: true, detail });
  }
  const { code, detail } = classifyError(error);
  return failed({ code: code === 'bad-answer' ? 'server-error' : code, retry: true, detail });
}

function denialOf(error: ZooKeeperError, permissionsHelp: string): string {
  return error instanceof SaslRefused
    ? `${error.message}; check registry.credentials and registry.options.authScheme`
    : `${permissionsHelp}: ${error.message}`;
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
 * another read.
 */
export function isOutdated(error: unknown): boolean {
  return (
    error instanceof ZooKeeperError &&
    [errors.noNode, errors.nodeExists, errors.badVersion, errors.notEmpty].some(
      (code) => code === error.code,
    )
  );
}
