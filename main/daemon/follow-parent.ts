// Preloaded into a daemon that runs on plain Node, so that it ends with the desktop program and can ask it for proxies.

import { isMainThread } from 'node:worker_threads';
import { followParent } from '../../proto/system/follow-parent.ts';
import { connectToDesktop, type MessageToDaemon } from './messages.ts';

// The daemon's workers load this file as well, but have no such input.
if (isMainThread) {
  await followParent();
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
