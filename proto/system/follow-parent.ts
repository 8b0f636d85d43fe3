// For a daemon that another of our processes has started, which controls its standard input: the first line is the key
// to the sealed secrets, and when the input ends, the parent is gone and the daemon stops gracefully.

import { connectToDesktop } from './desktop-channel.ts';
import { leaveSealingKey } from './sealing-key.ts';
import { stopGracefully } from './stop-gracefully.ts';

/** Set by such a parent. The desktop program sets it to `desktop`, and also has a message channel. */
export const followParentVariable = 'FOLLOW_SYNCER_PARENT';

/** Resolves once the key has arrived, or at once without such a parent. */
export async function followParent(): Promise<void> {
  const parent = process.env[followParentVariable];
  if (parent === undefined) return;
  // Our own children would wait for a key, too.
  Reflect.deleteProperty(process.env, followParentVariable);
  if (parent === 'desktop') connectToDesktop();
  process.stdin.on('end', stopGracefully).on('error', stopGracefully);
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
