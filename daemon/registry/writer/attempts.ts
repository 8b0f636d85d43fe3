// The steps that all parts of the writer take with the answers of a sink.

import { readInstanceStamp, type InstanceStamp } from '../../model/stamp.ts';
import type { WriteResult } from '../driver.ts';
import { done, failedAs, failedBy, type Failed } from '../write-failure.ts';
import type { Sink, SinkResult, Written } from './sink.ts';

/** A write that is overtaken this often in a row fails, and the engine retries it later. */
const maxAttempts = 5;

type ErrorCodes = Pick<Sink<never>, 'failedBy'>;

/** `action` is what was tried, such as `register 1234`. */
export function toFailure(
  sink: ErrorCodes,
  result: Exclude<SinkResult<unknown>, { ok: true }>,
  action: string,
): Failed {
  return 'failure' in result ? result : (sink.failedBy ?? failedBy)(result.error, action);
}

/** Drops the value of a successful write. */
export function toDone(
  sink: ErrorCodes,
  written: Written,
  action: string,
): WriteResult<void> | 'overtaken' {
  if (written === 'overtaken') return written;
  return written.ok ? done : toFailure(sink, written, action);
}

/** Repeats a read-check-write while it is overtaken. */
export async function retryOvertaken<T>(
  action: string,
  attempt: (isFirst: boolean) => Promise<WriteResult<T> | 'overtaken'>,
): Promise<WriteResult<T>> {
  for (let count = 0; count < maxAttempts; count += 1) {
    const result = await attempt(count === 0);
    if (result !== 'overtaken') return result;
  }
  return failedAs('server-error', `${action}: somebody else wrote it each time`);
}

export function stampIn<Raw>(
  sink: Pick<Sink<Raw>, 'stampOf' | 'decode'>,
  raw: Raw,
): InstanceStamp | undefined {
  if (sink.stampOf !== undefined) return sink.stampOf(raw);
  const instance = sink.decode(raw);
  return instance && readInstanceStamp(instance.properties);
}
