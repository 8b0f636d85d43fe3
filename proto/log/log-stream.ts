// Sends the log to a reader: first the stored lines, then new ones. A reader that is too slow loses
// lines and is told how many, so that our memory does not grow.

import type { LogLine, StreamLogsRequest } from '../gen/syncer/control/v1/control.ts';
import { wrongArgument } from '../errors.ts';
import type { LogEntry, LogLevel, LogSource } from './log-ring.ts';

const levels: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];
const defaultTail = 200;
/** Lines that may wait for a slow reader. */
const bufferLimit = 2_000;

/** Yields lines until `signal` aborts, or only the stored ones if `follow` is not set. */
export async function* streamLogs(
  source: LogSource,
  request: StreamLogsRequest,
  signal: AbortSignal,
): AsyncGenerator<LogLine> {
  const wanted = filterOf(request);
  const waiting: LogEntry[] = [];
  let dropped = 0;
  let wake: (() => void) | undefined;
  const stop = source.onLine((entry) => {
    if (!wanted(entry)) return;
    if (waiting.length === bufferLimit) {
      waiting.shift();
      dropped += 1;
    }
    waiting.push(entry);
    wake?.();
  });
  const onAbort = (): void => wake?.();
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    const tail = request.tail ?? defaultTail;
    const kept = source.recent(request.previous).filter(wanted);
    for (const entry of tail === 0 ? [] : kept.slice(-tail)) yield lineOf(entry, 0);
    while (request.follow && !signal.aborted) {
      const entry = waiting.shift();
      if (entry === undefined) {
        await new Promise<void>((resolve) => (wake = resolve));
        wake = undefined;
        continue;
      }
      yield lineOf(entry, dropped);
      dropped = 0;
    }
  } finally {
    stop();
    signal.removeEventListener('abort', onAbort);
  }
}

function filterOf(request: StreamLogsRequest): (entry: LogEntry) => boolean {
  const lowest = levels.findIndex((level) => level === (request.level || 'info'));
  if (lowest < 0) {
    throw wrongArgument('level', request.level, levels.join(', '));
  }
  return (entry) =>
    levels.indexOf(entry.level) >= lowest && (request.part === '' || entry.part === request.part);
}

function lineOf(entry: LogEntry, dropped: number): LogLine {
  return {
    timeMs: entry.timeMs,
    level: entry.level,
    part: entry.part,
    message: entry.message,
    fields: JSON.stringify(entry.fields),
    dropped,
  };
}
