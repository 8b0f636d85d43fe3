// `npm run desktop`: checks that a window can open, builds the programs, and starts them. Flags go to Electron.

import { spawn, spawnSync } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { systemLocale } from '../../daemon/cli/system-locale.ts';
import { createTranslator, pickLocale } from '../../proto/text/translate.ts';
import { electron, prepareElectron } from './electron.ts';

const t = createTranslator(pickLocale(undefined, process.env, systemLocale));
const flags = process.argv.slice(2);
// Editors that are built on Electron can pass this on, and Electron then opens no window.
delete process.env.ELECTRON_RUN_AS_NODE;

const obstacles = await prepareElectron(flags, t);
if (obstacles.length > 0) {
  console.error(
    ...obstacles.map(({ kind, detail = '' }) => t(`desktop.checkout.${kind}.text`, { detail })),
  );
  console.error(...obstacles.map(({ kind }) => t(`desktop.checkout.${kind}.remedy`)));
  console.error(t('desktop.checkout.browser'));
  process.exit(1);
}

console.log(t('desktop.checkout.building'));
const build = spawnSync('npm run build:programs', {
  shell: true,
  stdio: ['ignore', 'ignore', 'inherit'],
});
if (build.status !== 0) process.exit(build.status ?? 1);

// The window does not wait for the manual. While that is missing, Help says how to build it.
const manual = spawn(process.execPath, ['build/manual/run.ts'], { stdio: 'ignore' });
if (manual.pid !== undefined) setPriority(manual.pid, constants.priority.PRIORITY_LOW);

const program = spawn(electron, ['dist/main', ...flags], { stdio: 'inherit' });
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => program.kill(signal));
program.once('exit', (code) => {
  manual.kill('SIGKILL');
  process.exitCode = code ?? 1;
});
