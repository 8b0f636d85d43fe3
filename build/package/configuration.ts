// The configuration of electron-builder, one for all targets, because it always validates all of it.

import { readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Configuration } from 'electron-builder';
import { applicationId } from '../../main/application-id.ts';
import { isSecureUrl } from '../../main/update/feed.ts';
import type { ConfigurationInput } from './configuration-input.ts';
import { variable, type Environment } from './environment.ts';
import { fuses } from './fuses.ts';
import { linuxConfiguration } from './linux/configuration.ts';
import { macConfiguration } from './mac/configuration.ts';
import { windowsSignOptions } from './signing.ts';
import { windowsConfiguration } from './windows/configuration.ts';

export function packageConfiguration(input: ConfigurationInput): Configuration {
  const { root, stage, output, electron, publisher, quick, environment } = input;
  const { win, ...installer } = windowsConfiguration(input);
  return {
    appId: applicationId,
    productName: 'ServiceCenter Syncer',
    copyright: 'Licensed under Apache-2.0',
    directories: {
      app: path.join(stage, 'app'),
      output,
      buildResources: path.join(root, 'build/icons/generated'),
    },
    extraMetadata: {
      // Linux desktops use this name to match a window with its desktop entry.
      desktopName: 'servicecenter-syncer.desktop',
      homepage: publisher.homepage,
      author: { name: publisher.name, email: publisher.email },
    },
    electronVersion: electron.version,
    ...(electron.folder === undefined ? {} : { electronDist: electron.folder }),
    electronFuses: fuses,
    // Chromium's own texts; ours are in the catalogues.
    electronLanguages: ['en-US', 'zh-CN'],
    // The stage has all npm packages already, so electron-builder need neither collect nor rebuild any.
    beforeBuild: () => false,
    compression: quick ? 'store' : 'normal',
    asar: true,
    disableDefaultIgnoredFiles: true,
    files: ['**/*'],
    extraResources: [{ from: path.join(stage, 'resources'), to: '.', filter: ['**/*'] }],
    afterExtract: removeDefaultApplication,
    publish: updateFeed(environment),
    // Otherwise a version such as 0.3.0-rc.1 would look for rc.yml, and never see a later release.
    detectUpdateChannel: false,
    toolsets: {
      // Its runtime is static: the older one asks for a libfuse2 that current distributions lack, and
      // its desktop entry switches Chromium's sandbox off.
      appimage: '1.0.3',
      // NSIS 3.0.4 has a vulnerability that lets other users run files with administrator rights.
      nsis: '1.2.1',
    },
    artifactName: 'servicecenter-syncer-${version}-${os}-${arch}.${ext}',
    ...linuxConfiguration(input),
    ...macConfiguration(input),
    ...installer,
    win: { ...win, ...windowsSignOptions(environment) },
  };
}

/** With a feed, electron-builder writes resources/app-update.yml. Without that file, the program contacts nobody. */
function updateFeed(environment: Environment): Exclude<Configuration['publish'], undefined> {
  const url = variable(environment, 'SYNCER_UPDATE_FEED');
  if (url === undefined) return null;
  if (!isSecureUrl(url)) {
    throw new Error(
      `SYNCER_UPDATE_FEED is '${url}', but the updater only accepts an https URL, or http on loopback`,
    );
  }
  // update-info.ts writes the latest*.yml files.
  return { provider: 'generic', url, publishAutoUpdate: false };
}

/** Removes Electron's default application. electron-builder only removes it from downloads. */
async function removeDefaultApplication({
  appOutDir,
}: {
  readonly appOutDir: string;
}): Promise<void> {
  for (const name of await readdir(appOutDir, { recursive: true })) {
    if (path.basename(name) === 'default_app.asar') await rm(path.join(appOutDir, name));
  }
}
