// For a daemon that another of our processes has started, which controls its standard input: the first line is the key
// to the sealed secrets, and when the input ends, the parent is gone and the daemon stops gracefully.

import { leaveSealingKey } from './sealing-key.ts';

/** Set in the environment of a daemon that has to call `followParent` itself. */
export const followParentVariable = 'FOLLOW_SYNCER_PARENT';

/** Resolves once the key has arrived. */
export async function followParent(): Promise<void> {
  // The signal is emitted here, because on Windows a signal from outside runs no handlers.
  const stop = (): void => {
    // Without a handler, the program has not started yet.
    if (!process.emit('SIGTERM')) process.exit();
  };
  process.stdin.on('end', stop).on('error', stop);
  leaveSealingKey(await firstLine());
  process.stdin.resume();
  // The pipe alone must not keep the process alive.
  process.stdin.unref();
}

function firstLine(): Promise<string> {
  return new Promise((resolve) => {
    let text = '';
    const read = (part: string): void => {
      text += part;
      if (!text.includes('\n')) return;
      process.stdin.off('data', read);
      resolve(text.trim());
    };
    process.stdin.setEncoding('utf8').on('data', read);
  });
}
