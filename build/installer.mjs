// `npm run installer`: builds the desktop installer for this system, also in a checkout where nothing is installed yet.
// Options go to `npm run package`. Plain JavaScript, for any Node.

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import process from 'node:process';

/** @param {readonly string[]} args */
function npm(args) {
  // Without a shell, so that options may have spaces. npm names its own script in this variable.
  const script = process.env.npm_execpath ?? '';
  const { status } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

function formOfThisSystem() {
  if (process.platform === 'win32') return 'nsis';
  if (process.platform === 'darwin') return 'dmg';
  return existsSync('/etc/debian_version') ? 'deb' : 'AppImage';
}

const options = process.argv.slice(2);
const defaults = [
  ['--form', formOfThisSystem()],
  // Windows on ARM runs the package for x64.
  ...(process.platform === 'win32' ? [['--processor', 'x64']] : []),
].filter(([flag]) => !options.some((option) => option.split('=')[0] === flag));

// npm writes this file last, so an interrupted installation is repeated.
if (!existsSync('node_modules/.package-lock.json')) npm(['ci', '--include=dev']);
npm(['run', 'package', '--', ...defaults.flat(), ...options]);
