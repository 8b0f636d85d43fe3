// The messages between the desktop program and the process of its daemon, and the daemon's side of them.

import { offerSystemProxy } from '../../proto/system/system-proxy.ts';

/** From the daemon: which proxy does the system use for this address? */
export interface ProxyQuery {
  readonly id: number;
  readonly url: string;
}

export type MessageToDaemon =
  | { readonly type: 'proxy'; readonly id: number; readonly proxies: readonly string[] }
  | { readonly type: 'terminate' };

/** Runs in the daemon's process. Returns the listener for the messages of the desktop program. */
export function connectToDesktop(
  send: (question: ProxyQuery) => void,
): (message: MessageToDaemon) => void {
  const waiting = new Map<number, (proxies: readonly string[]) => void>();
  let lastId = 0;
  offerSystemProxy(
    (url) =>
      new Promise((resolve) => {
        lastId += 1;
        waiting.set(lastId, resolve);
        send({ id: lastId, url });
      }),
  );
  return (message) => {
    // Emitted here, because on Windows a signal from outside runs no handlers.
    if (message.type === 'terminate') process.emit('SIGTERM');
    else {
      waiting.get(message.id)?.(message.proxies);
      waiting.delete(message.id);
    }
  };
}

/** Returns the HTTP proxies of Chromium's answer (`PROXY a:3128; PROXY b:3128; DIRECT`), in order. */
export function proxyUrlsOf(choices: string): readonly string[] {
  return [...choices.matchAll(/\b(PROXY|HTTPS) ([^\s;]+)/g)].map(
    ([, kind, address]) => `${kind === 'HTTPS' ? 'https' : 'http'}://${address}`,
  );
}
