// The home directory, also of a user id that has neither HOME nor an account, as in many containers.

import os from 'node:os';
import path from 'node:path';

/** Without one it is the root directory, as container runtimes have it. */
export function homeDirectory(): string {
  try {
    return os.homedir() || path.sep;
  } catch {
    return path.sep;
  }
}
