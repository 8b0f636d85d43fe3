// What the desktop shell would answer: settings, process, bundle.

import { TakeoverPlan } from '../../../proto/gen/syncer/control/v1/recovery.ts';
import type { DaemonProcess, DesktopHandlers } from '../../../proto/ipc/contract.ts';
import { settingsSchema, type Settings, type SettingsState } from '../../../proto/ipc/settings.ts';
import { fakeProbes } from './probes.ts';

export interface FakeDesktopOptions {
  readonly wizardDone: boolean;
  readonly language?: Settings['language'];
  readonly theme?: Settings['theme'];
  readonly process?: DaemonProcess;
  /** Keys that an administrator fixes, with the file that does. */
  readonly locked?: SettingsState['locked'];
  /** Answers in place of the usual ones. */
  readonly answers?: Partial<DesktopHandlers>;
}

const running: DaemonProcess = {
  state: 'running',
  pid: 4_242,
  sinceMs: 0,
  restarts: 0,
  reason: '',
  lastLines: [],
};

export function createFakeDesktop(options: FakeDesktopOptions): DesktopHandlers {
  let settings: Settings = settingsSchema.parse({
    wizardDone: options.wizardDone,
    language: options.language,
    theme: options.theme,
  });
  let process = options.process ?? running;
  const listeners = new Set<() => void>();
  const changed = (): void => {
    for (const listener of listeners) listener();
  };
  const state = (): SettingsState => ({
    settings,
    locked: options.locked ?? { startHidden: '/etc/syncer/desktop.yaml' },
    policyProblems: [],
    setAside: '',
    proposesLogin: !settings.wizardDone,
  });
  async function* follow<T>(read: () => T, signal: AbortSignal): AsyncGenerator<T> {
    let wake: (() => void) | undefined;
    const hear = (): void => wake?.();
    listeners.add(hear);
    signal.addEventListener('abort', hear);
    try {
      while (!signal.aborted) {
        const next = new Promise<void>((resolve) => (wake = resolve));
        yield read();
        await next;
      }
    } finally {
      listeners.delete(hear);
    }
  }
  const become = async (next: DaemonProcess['state']): Promise<null> => {
    process = { ...running, state: next };
    changed();
    return null;
  };
  return {
    watchProcess: (_request, signal) => follow(() => process, signal),
    start: () => become('running'),
    stop: () => become('stopped'),
    restart: () => become('running'),
    allowUser: async () => ({ needsLogin: true }),
    needsSetup: async () => !settings.wizardDone,
    startSamples: async () => null,
    endSamples: async () => null,
    setConfigAside: async () => ({ path: '~/.config/syncer/syncer.yaml.unreadable' }),
    settings: async () => state(),
    changeSettings: async ({ changes }) => {
      const { notifications, ...rest } = changes;
      settings = settingsSchema.parse({
        ...settings,
        ...rest,
        notifications: { ...settings.notifications, ...notifications },
      });
      changed();
      return state();
    },
    watchSettings: (_request, signal) => follow(() => settings, signal),
    systemSupport: async () => ({
      startsAtLogin: settings.startAtLogin,
      refusesNotifications: false,
    }),
    watchUpdate: (_request, signal) =>
      follow(() => ({ state: 'no-feed', version: '0.2.0' }) as const, signal),
    update: async () => null,
    ...fakeProbes,
    choosePath: async () => ({ path: '/etc/syncer/chosen.pem' }),
    openProgram: async () => ({
      name: 'servicecenter-syncer-server-0.6.0-linux-x64.run',
      version: '0.6.0',
      processor: 'x64',
      sha256: 'a'.repeat(64),
      size: 61_000_000,
      isSigned: false,
    }),
    readProgram: async () => [],
    signOrder: async () => ({ key: '', signature: '' }),
    signProgram: async () => ({ manifest: '{}', signatures: [] }),
    upgradeKey: async ({ step }) => ({
      publicKey: step === 'show' ? '' : `ed25519:${'A'.repeat(43)}`,
    }),
    saveRecoveryFile: async () => null,
    chooseRecoveryFile: async () => ({ name: 'syncer-recovery.key' }),
    unlockRecoveryFile: async () => ({ site: 'ops', workstation: true }),
    takeOver: async () => TakeoverPlan.create({ lost: 'ops' }),
    previewBundle: async () => ({
      files: [
        { name: 'versions.json', bytes: 212, text: '{\n  "syncer": "0.1.0"\n}\n' },
        {
          name: 'config.yaml',
          bytes: 640,
          text: 'clusterName: beijing\ngossip:\n  keys: [<redacted>]\n',
        },
        { name: 'log.jsonl', bytes: 48_200, text: '{"level":"info","msg":"a member joined"}\n' },
      ],
    }),
    saveBundle: async () => ({ path: '~/Downloads/syncer-support.zip' }),
    exportSettings: async () => ({ path: '~/Downloads/syncer-settings.yaml' }),
    importSettings: async () => state(),
    openHelp: async () => null,
    openLogs: async () => null,
    ...options.answers,
  };
}
