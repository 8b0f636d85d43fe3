// Preloaded into a daemon that runs on plain Node. The desktop program controls its standard input: the first line is
// the key to the sealed secrets, and when the input ends, the desktop program is gone and the daemon stops
// gracefully. It emits the signal itself, because on Windows a signal from outside runs no handlers.

import { isMainThread } from 'node:worker_threads';
import { leaveSealingKey } from '../../proto/sealing-key.ts';
import { connectToDesktop, type MessageToDaemon } from './messages.ts';

// The daemon's workers load this file as well, but have no such input.
if (isMainThread) {
  leaveSealingKey(await firstLine());
  process.stdin.on('end', () => process.emit('SIGTERM')).on('error', () => process.emit('SIGTERM'));
  process.stdin.resume();
  // The pipe alone must not keep the process alive.
  process.stdin.unref();
  // The channel keeps the process alive only while a question is open: a command may have nothing else to wait for.
  let openQuestions = 0;
  const receive = connectToDesktop((question) => {
    openQuestions += 1;
    process.channel?.ref();
    process.send?.(question, () => undefined);
  });
  process.on('message', (message: MessageToDaemon) => {
    if (message.type === 'proxy') openQuestions -= 1;
    if (openQuestions === 0) process.channel?.unref();
    receive(message);
  });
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
