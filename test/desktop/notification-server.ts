// The desktop's side of notifications on the session bus (org.freedesktop.Notifications): the test sees what
// a person would be shown, and clicks on it.

import { Message, sessionBus } from '@jellybrick/dbus-next';
import { poll } from '../support/poll.ts';

export interface Notification {
  readonly id: number;
  readonly title: string;
  readonly body: string;
}

export interface NotificationServer {
  /** What is shown now. */
  readonly shown: readonly Notification[];
  /** Waits until one with this title is shown. */
  waitFor(title: RegExp): Promise<Notification>;
  /** Waits until none with this title is shown any more. */
  waitUntilGone(title: RegExp): Promise<void>;
  click(notification: Notification): void;
  close(): void;
}

const name = 'org.freedesktop.Notifications';
const path = '/org/freedesktop/Notifications';
/** A site is silent after some seconds, and a notification tells of what lasts; a busy machine takes longer. */
const timeoutMs = 90_000;

/** Takes the name on a bus, before the shell looks for it. */
export async function startNotificationServer(busAddress: string): Promise<NotificationServer> {
  const bus = sessionBus({ busAddress });
  let shown: readonly Notification[] = [];
  let lastId = 0;
  bus.addMethodHandler((message) => {
    const answer = (signature: string, body: unknown[]): true => {
      bus.send(Message.newMethodReturn(message, signature, body));
      return true;
    };
    if (message.interface !== name) return false;
    switch (message.member) {
      case 'GetServerInformation':
        return answer('ssss', ['test', 'test', '1', '1.2']);
      case 'GetCapabilities':
        return answer('as', [['actions', 'body']]);
      case 'Notify': {
        const [, replaced, , title, body] = message.body as [
          string,
          number,
          string,
          string,
          string,
        ];
        const id = replaced === 0 ? (lastId += 1) : replaced;
        shown = [...shown.filter((one) => one.id !== id), { id, title, body }];
        return answer('u', [id]);
      }
      case 'CloseNotification': {
        const [id] = message.body as [number];
        shown = shown.filter((one) => one.id !== id);
        return answer('', []);
      }
      default:
        return false;
    }
  });
  await bus.requestName(name, 0);
  const find = (title: RegExp) => shown.find((one) => title.test(one.title));
  return {
    get shown() {
      return shown;
    },
    waitFor: (title) =>
      poll(() => {
        const found = find(title);
        if (found !== undefined) return found;
        throw new Error(`no notification ${String(title)}: ${JSON.stringify(shown)}`);
      }, timeoutMs),
    waitUntilGone: async (title) => {
      await poll(() => (find(title) === undefined ? true : undefined), timeoutMs);
    },
    click: ({ id }) =>
      bus.send(Message.newSignal(path, name, 'ActionInvoked', 'us', [id, 'default'])),
    close: () => bus.disconnect(),
  };
}
