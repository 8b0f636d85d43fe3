// The shell's own half of the contract: the daemon's process, settings, probes, the bundle.

import { readFile, writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Addressed, BundlePreview, DesktopHandlers } from '../../proto/ipc/contract.ts';
import type { SystemSupport } from '../../proto/ipc/settings.ts';
import { bundleFileName, zipBundle } from '../../proto/support-bundle/zip.ts';
import { collectDesktopBundle, type BundleSources } from '../bundle/desktop-bundle.ts';
import { setConfigAside } from '../daemon/config-file.ts';
import { isRunning, type LocalDaemon } from '../daemon/local-daemon.ts';
import type { SampleSites, ShownDaemon } from '../daemon/sample-sites.ts';
import { probeJoin } from '../../proto/probes/join-probe.ts';
import { probeListen } from '../../proto/probes/listen-probe.ts';
import { findRegistry } from '../../proto/probes/find-registry.ts';
import type { SettingsStore } from '../settings/settings-store.ts';
import type { Updater } from '../update/updater.ts';
import { askWhatToOpen, askWhereToSave } from './file-dialogs.ts';
import { programHandlers, type ProgramOptions } from './program-handlers.ts';
import { pushed } from './pushed.ts';
import { recoveryHandlers } from './recovery-handlers.ts';

export interface DesktopOptions extends ProgramOptions {
  readonly daemon: LocalDaemon;
  readonly samples: SampleSites;
  readonly settings: SettingsStore;
  readonly updater: Updater;
  readonly systemSupport: () => SystemSupport;
  /** Registers the program for the login, or removes it. */
  readonly setLogin: (wanted: boolean) => void;
  readonly bundle: BundleSources;
  readonly openLogs: () => Promise<void>;
  readonly openHelp: () => void;
  /** The daemon's. */
  readonly configFile: string;
}

/** Largest settings file that is taken in. */
const largestImportBytes = 1024 * 1024;

export function desktopHandlers(parts: DesktopOptions): DesktopHandlers {
  const { daemon, samples, settings, updater } = parts;
  const shown = (): ShownDaemon => samples.shown ?? daemon;
  /** The bundle from the last preview, which is the one that is saved. */
  let previewed: Addressed<BundlePreview> | undefined;
  return {
    ...programHandlers(parts),
    // Sample sites refuse these requests.
    ...recoveryHandlers(parts, () => shown().link.control.client()),
    watchProcess: (_, signal) =>
      pushed(
        () => shown().process,
        (listener) => (samples.shown === undefined ? daemon : samples).onChange(listener),
        signal,
      ),
    start: () => done(shown().command('start')),
    stop: () => done(shown().command('stop')),
    restart: () => done(shown().command('restart')),
    allowUser: () => daemon.allowUser(),
    needsSetup: async () =>
      samples.shown === undefined &&
      !settings.state.settings.wizardDone &&
      !(await isServiceSetUp(daemon)),
    async startSamples() {
      if (isRunning(daemon.process)) throw new SyncerError('demo.own-running');
      return done(samples.start());
    },
    endSamples: () => done(samples.end()),
    async setConfigAside() {
      if (samples.shown !== undefined) throw new SyncerError('demo.refused');
      return { path: setConfigAside(parts.configFile, Date.now()) };
    },

    settings: async () => settings.state,
    async changeSettings({ changes }) {
      const state = settings.change(changes);
      // Also if the setting is unchanged, because the system may have dropped the entry.
      if (changes.startAtLogin !== undefined) parts.setLogin(changes.startAtLogin);
      return state;
    },
    watchSettings: (_, signal) =>
      pushed(
        () => settings.state.settings,
        (listener) => settings.onChange(listener),
        signal,
      ),
    systemSupport: async () => parts.systemSupport(),

    watchUpdate: (_, signal) =>
      pushed(
        () => updater.state,
        (listener) => updater.onChange(listener),
        signal,
      ),
    update: async ({ step }) => {
      void updater.take(step);
      return null;
    },

    probeRegistry: ({ address }) => findRegistry(address),
    probeJoin: ({ address }) => probeJoin(address),
    probeListen: ({ address }) => probeListen(address),
    probeInvitation: ({ address }) => daemon.probeInvitation(address),

    async choosePath({ kind, current }) {
      const path = await askWhatToOpen(parts, {
        title: parts.t()(`desktop.choose.${kind}`),
        ...(current === '' ? {} : { defaultPath: current }),
        properties:
          kind === 'file'
            ? ['openFile', 'showHiddenFiles']
            : ['openDirectory', 'createDirectory', 'showHiddenFiles'],
      });
      return { path: path ?? '' };
    },

    async previewBundle({ at }) {
      const files = await collectDesktopBundle(parts.bundle, at);
      previewed = { at, files };
      return { files };
    },
    async saveBundle({ at }) {
      const seen = isDeepStrictEqual(previewed?.at, at) ? previewed?.files : undefined;
      const files = seen ?? (await collectDesktopBundle(parts.bundle, at));
      const path = await askWhereToSave(
        parts,
        'desktop.bundle.title',
        bundleFileName(Date.now(), at?.site),
      );
      await write(path, zipBundle(files));
      return { path };
    },
    async exportSettings() {
      const path = await askWhereToSave(parts, 'desktop.export.title', 'syncer-desktop.yaml');
      await write(path, settings.exportText());
      return { path };
    },
    async importSettings() {
      const path = await askWhatToOpen(parts, {
        title: parts.t()('desktop.import.title'),
        message: parts.t()('desktop.import.confirm'),
        properties: ['openFile'],
        filters: [{ name: 'YAML', extensions: ['yaml', 'yml'] }],
      });
      if (path === undefined) throw new SyncerError('request.cancelled');
      const state = settings.importText(await read(path), path);
      parts.setLogin(state.settings.startAtLogin);
      return state;
    },
    openLogs: () => done(parts.openLogs()),
    openHelp: async () => {
      parts.openHelp();
      return null;
    },
  };
}

async function done(work: Promise<void>): Promise<null> {
  await work;
  return null;
}

/** A service that we cannot ask counts as set up, because the wizard could not change it. */
async function isServiceSetUp({ process, handlers }: LocalDaemon): Promise<boolean> {
  if (process.service === undefined) return false;
  const config = await handlers.config({}).catch(() => undefined);
  const isAnswered = ({ key, source }: ConfigEntry): boolean =>
    ['clusterName', 'registry.addresses'].includes(key) && !['default', 'derived'].includes(source);
  return config?.entries.some(isAnswered) ?? true;
}

async function write(file: string, content: string | Uint8Array): Promise<void> {
  try {
    await writeFile(file, content, { mode: 0o600 });
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new SyncerError('settings.unwritable', { file, reason }, cause);
  }
}

async function read(file: string): Promise<string> {
  try {
    const bytes = await readFile(file);
    if (bytes.length > largestImportBytes) throw new Error('it is larger than 1 MiB');
    return bytes.toString('utf8');
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new SyncerError('request.file-unreadable', { file, reason }, cause);
  }
}
