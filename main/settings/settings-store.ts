// The effective settings: the user's file, overridden by what an administrator fixes.

import { Emitter } from '../../proto/system/emitter.ts';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { Settings, SettingsState, settingsPatch } from '../../proto/ipc/settings.ts';
import type { z } from 'zod';
import { remoteFailure } from '../../proto/ipc/failure.ts';
import type { Policy } from './policy-file.ts';
import { parseSettings, readSettings, writeSettings } from './settings-file.ts';

export type SettingsPatch = z.output<typeof settingsPatch>;

export interface SettingsStore {
  readonly state: SettingsState;
  /** Changes some and writes the file. Throws `settings.locked`, `settings.unwritable`. */
  change(patch: SettingsPatch): SettingsState;
  /** The file's text as it would be written. */
  exportText(): string;
  /**
   * Takes the settings of a text; what an administrator fixes stays in force. Throws
   * `settings.unreadable`, `settings.unwritable`.
   */
  importText(text: string, file: string): SettingsState;
  onChange(listener: (settings: Settings) => void): () => void;
}

export interface SettingsPaths {
  readonly file: string;
  /** Without one, nothing is locked. */
  readonly policy?: Policy;
  readonly nowMs: number;
}

const noPolicy: Policy = { file: '', values: {}, updateFeed: undefined, problems: [] };

export function openSettings({ file, policy = noPolicy, nowMs }: SettingsPaths): SettingsStore {
  const read = readSettings(file, nowMs);
  const locked = Object.fromEntries(Object.keys(policy.values).map((key) => [key, policy.file]));
  const policyProblems = policy.problems.map(remoteFailure);
  const { document, setAside } = read;
  let own = read.settings;
  const changes = new Emitter<[settings: Settings]>();
  const inForce = (): Settings => ({ ...own, ...policy.values });
  // Settings that could not be read may have held a decision.
  let isLoginDecided = document.has('startAtLogin') || 'startAtLogin' in locked || setAside !== '';
  const state = (): SettingsState => ({
    settings: inForce(),
    locked,
    policyProblems,
    setAside,
    proposesLogin: !inForce().wizardDone && !isLoginDecided,
  });

  const take = (next: Settings): SettingsState => {
    try {
      writeSettings(file, document, next);
    } catch (cause) {
      const reason = errorMessage(cause);
      throw new SyncerError('settings.unwritable', { file, reason }, cause);
    }
    own = next;
    changes.emit(inForce());
    return state();
  };

  const refuseLocked = (keys: readonly string[]): void => {
    for (const key of keys) {
      const by = locked[key];
      if (by !== undefined) throw new SyncerError('settings.locked', { key, file: by });
    }
  };

  return {
    get state() {
      return state();
    },
    change(patch) {
      const changed = Object.entries(patch).filter(([, value]) => value !== undefined);
      refuseLocked(changed.map(([key]) => key));
      isLoginDecided ||= patch.startAtLogin !== undefined;
      return take(merge(own, patch));
    },
    exportText: () => document.toString(),
    importText(text, source) {
      const parsed = parseSettings(text);
      const [problem] = isBare(text) ? [''] : parsed.problems;
      if (problem !== undefined) {
        const key = problem === '' ? 'none' : problem;
        throw new SyncerError('settings.unreadable', { file: source, key });
      }
      // `wizardDone` belongs to this machine, so it is not imported.
      return take({ ...parsed.settings, wizardDone: own.wizardDone });
    },
    onChange: changes.on,
  };
}

/** Returns whether the text only has comments. Importing it would reset all settings. */
function isBare(text: string): boolean {
  return text.split('\n').every((line) => /^\s*(?:#|$)/.test(line));
}

function merge(settings: Settings, { notifications, ...patch }: SettingsPatch): Settings {
  return {
    ...settings,
    ...present(patch),
    notifications: { ...settings.notifications, ...present(notifications ?? {}) },
  };
}

/** Returns the values without undefined ones. */
function present<T extends object>(values: T): { [Key in keyof T]?: Exclude<T[Key], undefined> } {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [Key in keyof T]?: Exclude<T[Key], undefined> };
}
