// Finds the error that a failed daemon has printed, which says more than its exit code.

import type { DaemonProcess } from './contract.ts';

/** Returns the printed error, or the last one in the log; `undefined` if there was none. */
export function exitErrorOf({
  reason,
  lastLines,
}: Pick<DaemonProcess, 'reason' | 'lastLines'>): string | undefined {
  if (!reason.startsWith('exit-')) return undefined;
  // An error is the last thing that is printed, followed by its remedy.
  const printed = lastLines.at(-2)?.replace(/^✗ /, '');
  const isLog = lastLines.at(-1)?.startsWith('{') === true;
  return (isLog ? lastLines.flatMap(loggedError).at(-1) : printed)?.replace(/[.。]$/, '');
}

function loggedError(line: string): readonly string[] {
  try {
    const { level, msg } = JSON.parse(line) as Readonly<Record<string, unknown>>;
    return (level === 'error' || level === 'fatal') && typeof msg === 'string' ? [msg] : [];
  } catch {
    // Cut off, or not of the log.
    return [];
  }
}
