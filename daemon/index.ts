// The entry: checks the runtime before anything native is loaded, then runs the command line.
// `launch.mjs` starts it on the right Node where the present one is too old.

import { followParent } from '../proto/system/follow-parent.ts';
import { isNodeEnough, neededNode } from './support/runtime.ts';

if (isNodeEnough(process.versions)) {
  // Flags may come before the command. Another command with this argument only starts a little later.
  if (process.argv.includes('daemon')) (await import('./support/heap.ts')).restartWithSmallHeap();
  await followParent();
  // Loaded only now, because an older Node lacks some of their imports.
  (await import('./cli/secret-arguments.ts')).hideSecretsFromProcessList();
  // The other commands load little, and should leave no files.
  if (process.argv[2] === 'daemon') {
    (await import('./app/compile-cache.ts')).useCompileCache(import.meta.filename);
  }
  const { runCli } = await import('./cli/run-cli.ts');
  process.exitCode = await runCli(process.argv.slice(2));
} else {
  const { describeError, SyncerError } = await import('../proto/errors.ts');
  const { createTranslator, pickLocale } = await import('../proto/text/translate.ts');
  const { systemLocale } = await import('./cli/system-locale.ts');
  const error = new SyncerError('runtime.too-old', {
    found: process.version,
    needed: neededNode(process.versions),
  });
  const { text, remedy } = describeError(
    error,
    createTranslator(pickLocale(undefined, process.env, systemLocale)),
  );
  process.stderr.write(`${text}\n${remedy}\n`);
  process.exitCode = error.exitCode;
}
