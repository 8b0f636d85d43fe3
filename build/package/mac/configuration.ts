// macOS: a disk image for each processor, and a zip. The application lives in the menu bar.

import path from 'node:path';
import type { Configuration } from 'electron-builder';
import type { ConfigurationInput } from '../configuration-input.ts';
import { macSigning } from '../signing.ts';
import { infoPlistTexts } from './info-plist.ts';
import { writeOwnUuid } from './program-uuid.ts';

export function macConfiguration({
  root,
  environment,
}: ConfigurationInput): Pick<Configuration, 'afterPack' | 'mac' | 'dmg'> {
  const signing = macSigning(environment);
  return {
    async afterPack({ electronPlatformName: platform, appOutDir, packager }) {
      if (platform !== 'darwin') return;
      const name = packager.appInfo.productFilename;
      await writeOwnUuid(path.join(appOutDir, `${name}.app`, 'Contents/MacOS', name));
    },
    mac: {
      target: ['dmg', 'zip'].map((target) => ({ target, arch: ['x64', 'arm64'] })),
      category: 'public.app-category.developer-tools',
      icon: path.join(root, 'build/icons/generated/icon.icns'),
      // LSUIElement: an icon in the menu bar, and none in the Dock until a window opens (main/window/dock.ts).
      extendInfo: { LSUIElement: true, ...infoPlistTexts('en') },
      // What the packaged Node needs; Electron alone would run on older versions.
      minimumSystemVersion: '13.5',
      // Signing covers every binary in the bundle: Node, etcd and the SQLite addon, too.
      hardenedRuntime: true,
      entitlements: path.join(root, 'build/package/mac/entitlements.plist'),
      entitlementsInherit: path.join(root, 'build/package/mac/entitlements.plist'),
      gatekeeperAssess: false,
      forceCodeSigning: signing.wanted,
      notarize: signing.notarize,
      // Without a certificate the bundle is signed ad hoc, which Apple's processors insist on.
      ...(signing.wanted ? {} : { identity: '-' }),
    },
    dmg: {
      contents: [
        { x: 140, y: 200, type: 'file' },
        { x: 400, y: 200, type: 'link', path: '/Applications' },
      ],
      sign: false,
    },
  };
}
