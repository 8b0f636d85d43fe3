// Windows: an assisted installer for one user or the machine, and a zip.

import path from 'node:path';
import type { Configuration } from 'electron-builder';
import type { ConfigurationInput } from '../configuration-input.ts';

export function windowsConfiguration({
  root,
  stage,
}: ConfigurationInput): Pick<Configuration, 'win' | 'nsis'> {
  const sidebar = path.join(root, 'build/icons/generated/installer-sidebar.bmp');
  return {
    win: {
      // Windows on ARM runs the x64 build.
      target: ['nsis', 'zip'].map((target) => ({ target, arch: ['x64'] })),
      icon: path.join(root, 'build/icons/generated/icon.ico'),
      // The installer asks for rights where they are needed; the application never does.
      requestedExecutionLevel: 'asInvoker',
    },
    nsis: {
      oneClick: false,
      perMachine: false,
      selectPerMachineByDefault: false,
      allowElevation: true,
      allowToChangeInstallationDirectory: true,
      multiLanguageInstaller: true,
      installerLanguages: ['en_US', 'zh_CN'],
      license: path.join(root, 'LICENSE'),
      installerSidebar: sidebar,
      uninstallerSidebar: sidebar,
      // Asked for by installer.nsh, which also knows where the daemon keeps its own.
      deleteAppDataOnUninstall: false,
      include: path.join(stage, 'installer.nsh'),
      // Updates are whole installers, which ask for elevation themselves.
      differentialPackage: false,
      packElevateHelper: false,
      buildUniversalInstaller: false,
    },
  };
}
