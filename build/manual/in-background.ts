// Starts the build of the manual and returns, so that `npm run desktop` does not wait for it.

import { spawn } from 'node:child_process';
import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';

// The build inherits it.
setPriority(constants.priority.PRIORITY_LOW);
spawn(process.execPath, [fileURLToPath(new URL('run.ts', import.meta.url))], {
  stdio: 'inherit',
  // On Windows, it would otherwise end with this process. Elsewhere, Ctrl-C should reach it.
  detached: process.platform === 'win32',
}).unref();
