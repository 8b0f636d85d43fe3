// Starts the desktop program at login: with a system call on Windows and macOS, and with an XDG autostart file
// elsewhere.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { App } from 'electron';

export interface LoginItem {
  set(wanted: boolean): void;
  /** Asks the system, which may ignore `set`, and lets the user switch the entry off. */
  isOn(): boolean;
  /** Makes the entry start the program where it is now, unless the user has switched it off in the system. */
  renew(wasRegistered: boolean): void;
}

export interface LoginItemSettings {
  readonly app: Pick<App, 'getLoginItemSettings' | 'setLoginItemSettings' | 'getPath'>;
  readonly platform: NodeJS.Platform;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** What is to be started, with its arguments. */
  readonly command: readonly string[];
}

export function createLoginItem(settings: LoginItemSettings): LoginItem {
  const { app, platform, environment, command } = settings;
  if (platform === 'win32' || platform === 'darwin') {
    const [program = '', ...args] = command;
    // On Windows, Electron reads the path as a command line, and would end it at its first space.
    const file = platform === 'win32' ? `"${program}"` : program;
    const set = (openAtLogin: boolean): void =>
      app.setLoginItemSettings({ openAtLogin, path: file, args });
    const read = () => app.getLoginItemSettings({ path: file, args });
    const isDisabled = (): boolean =>
      platform === 'darwin'
        ? read().status === 'requires-approval'
        : read().launchItems.some(({ enabled }) => !enabled);
    return {
      set,
      isOn: () => read().openAtLogin && !isDisabled(),
      renew(wasRegistered) {
        // On macOS people remove an entry. The Task Manager only disables it, so there a missing one was lost.
        const isRemoved = platform === 'darwin' && wasRegistered;
        if (!read().openAtLogin && !isDisabled() && !isRemoved) set(true);
      },
    };
  }
  return xdgAutostart(path.join(configHome(app, environment), 'autostart'), command);
}

interface LoginSetting {
  readonly wanted: boolean;
  /** What the system was last told; `undefined` if that is not known. */
  readonly applied: boolean | undefined;
  /** By an administrator's policy. */
  readonly isLocked: boolean;
}

/** At a start of the program. Only a changed or locked setting overrides the user's switch in the system. */
export function restoreLoginItem(
  item: LoginItem,
  { wanted, applied, isLocked }: LoginSetting,
): void {
  if (isLocked || applied === !wanted) item.set(wanted);
  else if (wanted) item.renew(applied === true);
  else if (applied === undefined) item.set(false);
}

const fileName = 'servicecenter-syncer.desktop';

/** An entry in a folder of `.desktop` files. */
export function xdgAutostart(folder: string, command: readonly string[]): LoginItem {
  const file = path.join(folder, fileName);
  const exec = `Exec=${command.map(quoted).join(' ')}`;
  const write = (text: string): void => {
    if (textOf(file) === text) return;
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, text);
  };
  return {
    set(wanted) {
      if (wanted) write(desktopEntry(exec));
      else rmSync(file, { force: true });
    },
    renew(wasRegistered) {
      // Some desktops add a line to switch an entry off, and others delete the file.
      const text = textOf(file);
      if (text !== '') write(text.replace(/^Exec *=.*$/m, () => exec));
      else if (!wasRegistered) write(desktopEntry(exec));
    },
    isOn() {
      const text = textOf(file);
      return (
        text !== '' && !/^(?:Hidden *= *true|X-\w+-Autostart-enabled *= *false) *$/m.test(text)
      );
    },
  };
}

function desktopEntry(exec: string): string {
  return [
    '[Desktop Entry]',
    'Type=Application',
    'Name=ServiceCenter Syncer',
    exec,
    'Terminal=false',
    'X-GNOME-Autostart-enabled=true',
    '',
  ].join('\n');
}

/** Quoting of the Desktop Entry specification: first of the argument, then of the value. */
function quoted(argument: string): string {
  if (/^[\w@:./=+-]+$/.test(argument)) return argument;
  const inner = argument.replaceAll(/["`$\\]/g, String.raw`\$&`).replaceAll('\\', '\\\\');
  return `"${inner.replaceAll('%', '%%')}"`;
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

function configHome(
  app: LoginItemSettings['app'],
  environment: LoginItemSettings['environment'],
): string {
  const named = environment.XDG_CONFIG_HOME;
  return named?.startsWith('/') === true ? named : path.join(app.getPath('home'), '.config');
}
