// The policy's notifications on the system's desktop.

import { app, dialog, Notification } from 'electron';
import type { ManagedSite, State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { Settings } from '../../proto/ipc/settings.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { createAwakeClock, readIntervalMs } from './awake-clock.ts';
import { routeOf, chooseWords } from './notice-text.ts';
import { causesOf, createNoticePolicy, type Cause } from './notice-policy.ts';

export interface NotifierPorts {
  readonly process: () => DaemonProcess;
  readonly state: () => State | undefined;
  readonly managed: () => readonly ManagedSite[];
  readonly wanted: () => Settings['notifications'];
  readonly isLookedAt: () => boolean;
  readonly t: () => Translate;
  readonly open: (page: string) => void;
}

export interface Notifier {
  /** Evaluates the current state. */
  update(): void;
  /** Says something at once, whatever the settings. */
  t(title: string, body: string, page?: string): void;
  /** Like `t`, for the failure of a command: uses a dialog if the system shows no notification. */
  alert(title: string, body: string): void;
  /** The system refused the last one, as macOS does for programs without a signature. */
  readonly isRefused: boolean;
  close(): void;
}

/**
 * On Windows, the first use of `Notification` makes a Start menu entry for the running file. That of a checkout would
 * start a bare Electron, under the id of the installed program.
 */
function isSupported(): boolean {
  return (process.platform !== 'win32' || app.isPackaged) && Notification.isSupported();
}

export function createNotifier(ports: NotifierPorts): Notifier {
  const policy = createNoticePolicy();
  const shown = new Map<string, Notification | undefined>();
  let timer: NodeJS.Timeout | undefined;
  const awakeMs = createAwakeClock();
  // Windows is not asked before it is needed, so that the check of a package leaves no such entry.
  let isRefused = process.platform === 'win32' ? !app.isPackaged : !isSupported();

  const post = (
    options: Electron.NotificationConstructorOptions,
    page: string,
    onFailure?: () => void,
  ): Notification | undefined => {
    if (!isSupported()) {
      onFailure?.();
      return undefined;
    }
    const notification = new Notification(options);
    notification.on('click', () => ports.open(page));
    notification.on('show', () => (isRefused = false));
    notification.on('failed', () => {
      isRefused = true;
      onFailure?.();
    });
    notification.show();
    return notification;
  };

  const update = (): void => {
    clearTimeout(timer);
    const causes = causesOf(ports.process(), ports.state(), ports.managed());
    // Neither a night of sleep nor a corrected clock makes a problem last.
    const notices = policy.update(causes, ports.wanted(), ports.isLookedAt(), awakeMs());
    for (const key of notices.close) {
      shown.get(key)?.close();
      shown.delete(key);
    }
    for (const cause of notices.show) show(cause, Date.now());
    if (notices.retryIntervalMs !== undefined) {
      timer = setTimeout(update, Math.min(notices.retryIntervalMs, readIntervalMs));
    }
  };

  const show = (cause: Cause, nowMs: number): void => {
    const known = { process: ports.process(), state: ports.state() };
    shown.set(
      cause.key,
      post(chooseWords(cause, known, ports.t(), nowMs), routeOf(cause, ports.managed().length > 0)),
    );
  };

  return {
    update,
    t: (title, body, page = '') => void post({ title, body }, page),
    alert(title, body) {
      post({ title, body }, '', () => {
        void dialog.showMessageBox({ type: 'warning', message: title, detail: body });
      });
    },
    get isRefused() {
      return isRefused;
    },
    close() {
      clearTimeout(timer);
      for (const notification of shown.values()) notification?.close();
      shown.clear();
    },
  };
}
