// electron-updater, set up to do one step at a time, and only when asked.

import { createHash } from 'node:crypto';
import { createReadStream, rmSync, writeFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { app } from 'electron';
import {
  AppImageUpdater,
  MacUpdater,
  NsisUpdater,
  type AppUpdater,
  type UpdateInfo,
} from 'electron-updater';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { restartArguments } from '../command-line.ts';
import { isSecureUrl, type Feed } from './feed.ts';
import { appImageOf, findManualReason, type Installation } from './installation.ts';
import { updateProxy } from './proxy.ts';
import type { FeedClient, Release } from './updater.ts';

/** Electron's network stack has no timeout for a server that stops sending. */
const stalledMs = 60_000;

/** `configFile` is written, because the library reads parts of its configuration only from a file. */
export function createFeedClient(
  feed: Feed,
  configFile: string,
  installation: Installation,
): FeedClient {
  const updater = updaterFor(installation.platform);
  updater.logger = null;
  updater.autoDownload = false;
  // Quitting must not start an installer: it may be the end of the session.
  updater.autoInstallOnAppQuit = false;
  updater.disableDifferentialDownload = true;
  updater.disableWebInstaller = true;
  // Otherwise it refuses to even check unless it runs from an AppImage.
  updater.forceDevUpdateConfig = true;
  // The library would send an id of this installation with every check.
  updater.requestHeaders = { 'x-user-staging-id': '' };
  updater.updateConfigPath = configFile;
  // Also covers redirects, and absolute addresses inside the feed.
  updater.netSession.webRequest.onBeforeRequest(({ url }, answer) =>
    answer({ cancel: !isSecureUrl(url) }),
  );

  const proxy = updateProxy(feed.url, updater.netSession, process.env);
  updater.on('login', (challenge, answer: (...login: string[]) => void) =>
    answer(...proxy.loginFor(challenge)),
  );

  let file = '';
  updater.on('update-downloaded', ({ downloadedFile }) => (file = downloadedFile));

  const unlessStalled = async <T>(request: Promise<T>): Promise<T> => {
    const timer = setTimeout(() => void updater.netSession.closeAllConnections(), stalledMs);
    const refresh = (): void => void timer.refresh();
    updater.on('download-progress', refresh);
    try {
      return await request;
    } finally {
      clearTimeout(timer);
      updater.off('download-progress', refresh);
    }
  };

  const releaseOf = async (info: UpdateInfo): Promise<Release> => {
    const { version } = info;
    return {
      version,
      manual: await findManualReason(installation),
      url: downloadUrl(info, feed, installation),
      async download(onProgress) {
        const report = ({ percent }: { readonly percent: number }): void => onProgress(percent);
        updater.on('download-progress', report);
        try {
          await proxy.run(() => unlessStalled(updater.downloadUpdate()));
        } catch (cause) {
          if (isChecksumMismatch(cause))
            throw new SyncerError('update.damaged', { version }, cause);
          throw new SyncerError('update.download', { version, reason: reasonOf(cause) }, cause);
        } finally {
          updater.off('download-progress', report);
        }
      },
      async verify() {
        const checksum = await computeSha512(file).catch(() => undefined);
        if (info.files.some(({ sha512 }) => sha512 === checksum)) return;
        // The library takes a file that it has downloaded before without looking at it again.
        rmSync(file, { force: true });
        throw new SyncerError('update.damaged', { version });
      },
      install: () =>
        new Promise((_resolve, reject) => {
          updater.once('error', (cause) =>
            reject(new SyncerError('update.install', { version, reason: reasonOf(cause) }, cause)),
          );
          updater.quitAndInstall(true, true);
        }),
    };
  };

  return {
    async check() {
      try {
        writeFileSync(configFile, JSON.stringify(feed), { mode: 0o600 });
        const result = await proxy.run(() => unlessStalled(updater.checkForUpdates()));
        return result?.isUpdateAvailable === true ? await releaseOf(result.updateInfo) : undefined;
      } catch (cause) {
        // Without a password or token that the address may contain.
        const { origin, pathname } = new URL(feed.url);
        const parameters = { feed: origin + pathname, reason: reasonOf(cause) };
        throw new SyncerError('update.check', parameters, cause);
      }
    },
  };
}

function updaterFor(platform: NodeJS.Platform): AppUpdater {
  if (platform === 'win32') return new NsisUpdater();
  return platform === 'darwin' ? new MacUpdater() : new RestartingAppImageUpdater();
}

/** The library starts the new version without our arguments, and while we still hold the single-instance lock. */
class RestartingAppImageUpdater extends AppImageUpdater {
  protected override spawnLog(file: string): Promise<boolean> {
    app.releaseSingleInstanceLock();
    return super.spawnLog(file, restartArguments(process.argv));
  }
}

/** Returns the package for this machine, or the feed itself if it lists none. */
function downloadUrl({ files }: UpdateInfo, feed: Feed, installation: Installation): string {
  const linux = appImageOf(installation) === undefined ? '.deb' : '.AppImage';
  const extension = { win32: '.exe', darwin: '.dmg' }[installation.platform as string] ?? linux;
  const isArm = process.arch === 'arm64';
  const file = files.find(({ url }) => url.endsWith(extension) && url.includes('arm64') === isArm);
  const url = URL.parse(file?.url ?? '', feed.url.replace(/\/?$/, '/'))?.href ?? '';
  return isSecureUrl(url) ? url : feed.url;
}

async function computeSha512(file: string): Promise<string> {
  const hash = createHash('sha512');
  await pipeline(createReadStream(file), hash);
  return hash.digest('base64');
}

function isChecksumMismatch(error: unknown): boolean {
  return errorCode(error) === 'ERR_CHECKSUM_MISMATCH';
}

/** The library's messages go on with headers and a stack trace. */
function reasonOf(error: unknown): string {
  const [line = ''] = errorMessage(error).split('\n');
  return line.trim().replace(/[.:]$/, '');
}
