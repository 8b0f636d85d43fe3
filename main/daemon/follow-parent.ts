// Preloaded into a daemon that runs on plain Node. The desktop program controls its standard input: the first line is
// the key to the sealed secrets, and when the input ends, the desktop program is gone and the daemon stops
// gracefully. It emits the signal itself, because on Windows a signal from outside runs no handlers.

import { isMainThread } from 'node:worker_threads';
import { leaveSealingKey } from '../../proto/sealing-key.ts';
import { connectToDesktop } from './messages.ts';

// The daemon's workers load this file as well, but have no such input.
if (isMainThread) {
  leaveSealingKey(await firstLine());
  process.stdin.on('end', () => process.emit('SIGTERM')).on('error', () => process.emit('SIGTERM'));
  process.stdin.resume();
  // The pipe alone must not keep the process alive.
  process.stdin.unref();
  process.on(
    'message',
    connectToDesktop((question) => process.send?.(question, () => undefined)),
  );
  process.channel?.unref();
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
