// `npm run installer`: builds the desktop installer for this system, also in a checkout where nothing is installed yet.
// Options go to `npm run package`. Plain JavaScript, for any Node.

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import process from 'node:process';
import { parseArgs } from 'node:util';

/** @param {readonly string[]} args */
function npm(args) {
  // Without a shell, so that options may have spaces. npm names its own script in this variable.
  const script = process.env.npm_execpath ?? '';
  const { status } = spawnSync(process.execPath, [script, ...args], { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

/** @param {unknown} platform */
function formOf(platform) {
  if (platform === 'win32') return 'nsis';
  if (platform === 'darwin') return 'dmg';
  return existsSync('/etc/debian_version') ? 'deb' : 'AppImage';
}

const options = process.argv.slice(2);
const text = /** @type {const} */ ({ type: 'string' });
const given = parseArgs({
  options: { form: text, platform: text, processor: text },
  strict: false,
});
const { form, platform = process.platform, processor } = given.values;
if (form === undefined) options.push('--form', formOf(platform));
// Windows on ARM runs the package for x64.
if (processor === undefined && platform === 'win32') options.push('--processor', 'x64');

// npm writes this file last, so an interrupted installation is repeated.
if (!existsSync('node_modules/.package-lock.json')) npm(['ci', '--include=dev']);
npm(['run', 'package', '--', ...options]);
