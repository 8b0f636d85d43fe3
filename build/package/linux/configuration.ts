// Linux: AppImage, Debian package, archives.

import path from 'node:path';
import type { Configuration } from 'electron-builder';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { ConfigurationInput } from '../configuration-input.ts';
import { libraryDepends } from '../system-libraries.ts';

export const desktopPackage = 'servicecenter-syncer';
export const headlessPackage = 'servicecenter-syncer-headless';

/** dpkg sorts 1.0.0~rc.1 before 1.0.0, but 1.0.0-rc.1 after it. electron-builder converts in the same way. */
export function debianVersion(version: string): string {
  return version.replaceAll('-', '~');
}

/** Returns arguments for fpm that make a package replace `other`. */
export function insteadOf(other: string): readonly string[] {
  return ['--conflicts', other, '--replaces', other];
}

/** Libraries that Chromium loads (`ldd` and `dlopen`), by the names of Debian 12 and Ubuntu 22.04. */
const libraries = [
  'libasound2 | libasound2t64',
  'libatspi2.0-0 | libatspi2.0-0t64',
  'libdrm2',
  'libgbm1',
  // gdbus, by which the shell asks whether there is a tray.
  'libglib2.0-bin',
  'libgtk-3-0 | libgtk-3-0t64',
  'libnotify4',
  'libnss3',
  'libsecret-1-0',
  'libx11-xcb1',
  'libxss1',
  'libxtst6',
  'xdg-utils',
];

export function linuxConfiguration({
  root,
  stage,
  publisher,
  quick,
}: ConfigurationInput): Pick<Configuration, 'linux' | 'deb'> {
  const scripts = path.join(root, 'build/package/linux');
  return {
    linux: {
      target: ['AppImage', 'deb', 'tar.gz', 'zip'].map((target) => ({
        target,
        arch: ['x64', 'arm64'],
      })),
      executableName: 'servicecenter-syncer',
      icon: path.join(stage, 'icons'),
      category: 'Network',
      maintainer: `${publisher.name} <${publisher.email}>`,
      vendor: publisher.name,
      synopsis: createTranslator('en')('cli.about.syncer').replace(/\.$/, ''),
      description: createTranslator('en')('package.description'),
      syncDesktopName: true,
      desktop: {
        entry: {
          'Name[zh_CN]': 'ServiceCenter Syncer',
          'Comment[zh_CN]': createTranslator('zh-CN')('package.description'),
          Keywords: 'ServiceComb;registry;synchronisation;',
        },
      },
    },
    deb: {
      packageName: desktopPackage,
      packageCategory: 'net',
      depends: [...libraryDepends, ...libraries],
      compression: quick ? 'gz' : 'xz',
      afterInstall: path.join(stage, 'deb-scripts/after-install.sh'),
      afterRemove: path.join(stage, 'deb-scripts/after-remove.sh'),
      appArmorProfile: path.join(scripts, 'apparmor-profile'),
      fpm: [
        // GNOME needs it to show a tray. `Recommends` would install GNOME on other desktops.
        '--deb-suggests',
        'gnome-shell-extension-appindicator',
        ...insteadOf(headlessPackage),
        '--before-remove',
        path.join(scripts, 'before-remove.sh'),
        '--config-files',
        '/etc/syncer/syncer.yaml',
        `${path.join(stage, 'linux-root')}/=/`,
      ],
    },
  };
}
