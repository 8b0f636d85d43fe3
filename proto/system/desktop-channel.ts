// The messages between the desktop program and the process of its daemon, and the daemon's side of them.

import { stopGracefully } from './stop-gracefully.ts';
import { offerSystemProxy } from './system-proxy.ts';

/** From the daemon: which proxy does the system use for this address? */
export interface ProxyQuery {
  readonly id: number;
  readonly url: string;
}

export type MessageToDaemon =
  | { readonly type: 'proxy'; readonly id: number; readonly proxies: readonly string[] }
  | { readonly type: 'terminate' };

/** The channel keeps the process alive only while a query is open: a command may have nothing else to wait for. */
export function connectToDesktop(): void {
  const waiting = new Map<number, (proxies: readonly string[]) => void>();
  let lastId = 0;
  offerSystemProxy(
    (url) =>
      new Promise((resolve) => {
        lastId += 1;
        waiting.set(lastId, resolve);
        process.channel?.ref();
        process.send?.({ id: lastId, url } satisfies ProxyQuery, () => undefined);
      }),
  );
  process.on('message', (message: MessageToDaemon) => {
    if (message.type === 'terminate') stopGracefully();
    else {
      waiting.get(message.id)?.(message.proxies);
      waiting.delete(message.id);
    }
    if (waiting.size === 0) process.channel?.unref();
  });
  process.channel?.unref();
}
