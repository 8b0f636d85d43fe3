// The entry of the bundle from which `syncer daemon` starts: the whole program as one script, with a code cache. That
// saves a third of the start. The other commands need so little of the program that modules are faster.

import { processIo } from './cli/io.ts';
import { runCli } from './cli/run-cli.ts';

export { runCli };

/** Runs what most daemons run, so that the build can cache its code. Returns the exit code of the demo. */
export async function warmUp(): Promise<number> {
  await import('./cli/commands/daemon.ts');
  await import('./app/load-daemon.ts');
  await import('./app/run-daemon.ts');
  return runCli(['demo', '--once'], { ...processIo(), out: () => undefined });
}
