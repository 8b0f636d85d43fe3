// What the desktop tests need of a machine: Electron and, on Linux, a virtual display and a session bus.

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { missingCommand, missingProgram, pathFrom } from '../support/missing.ts';

export type Runtime = { readonly executable: string } | { readonly missing: string };

/** Returns the executable of the `electron` package or of ELECTRON_OVERRIDE_DIST_PATH, or the reason to skip. */
export function findRuntime(): Runtime {
  const missing =
    process.platform === 'linux'
      ? (missingCommand('Xvfb', 'install xvfb') ?? missingCommand('dbus-daemon', 'install dbus'))
      : undefined;
  if (missing !== undefined) return { missing };
  const folder = pathFrom('ELECTRON_OVERRIDE_DIST_PATH');
  let executable: string;
  try {
    // The package downloads Electron on first use.
    executable = createRequire(import.meta.url)('electron') as string;
  } catch {
    const remedy = 'run "npx install-electron", or set ELECTRON_OVERRIDE_DIST_PATH';
    return { missing: missingProgram('electron', remedy) };
  }
  if (!existsSync(executable)) throw new Error(`'${folder ?? executable}' contains no Electron`);
  return { executable };
}
