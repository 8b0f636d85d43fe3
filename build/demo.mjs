// `npm run demo`: builds the page if the demo will link to it, then runs `syncer demo`. Plain JavaScript, for any Node.

import { spawnSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';

/** @param {string} file */
const changedMs = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

function isPageCurrent() {
  const builtMs = changedMs('dist/renderer/index.html');
  return ['renderer', 'proto', 'docs'].every((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).every(
      (name) => changedMs(path.join(folder, name)) < builtMs,
    ),
  );
}

const hasLink = !['--once', '--json', '--help', '-h'].some((flag) => process.argv.includes(flag));
if (hasLink && !isPageCurrent()) {
  process.stderr.write('Building the window … 正在构建界面……\n');
  // If that fails, it says why, and the demo runs without a link.
  spawnSync('npm run --silent build:renderer -- --logLevel error', {
    shell: true,
    stdio: ['ignore', 2, 2],
  });
}
process.argv.splice(2, 0, 'demo');
await import('../daemon/launch.mjs');
