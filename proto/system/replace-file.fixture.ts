import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

const blocked = new Set<string>();
const { openSync } = fs;

/**
 * Makes `replaceFile` in this process fail for a file, as on a full disk, and returns a function that ends this. Unlike
 * permissions, it works on every system, and for root.
 */
export function blockWrites(file: string): () => void {
  const target = resolved(file);
  const unblock = (): void => {
    blocked.delete(target);
    if (blocked.size === 0) fs.openSync = openSync;
  };
  blocked.add(target);
  fs.openSync = (path, ...rest) => {
    // The name of the temporary file is that of the target, with a number.
    const [, replaced] = /^(.+)\.\d+$/.exec(String(path)) ?? [];
    if (replaced === undefined || !blocked.has(resolved(replaced))) return openSync(path, ...rest);
    throw Object.assign(new Error('ENOSPC: no space left on device, open'), { code: 'ENOSPC' });
  };
  onTestFinished(unblock);
  return unblock;
}

function resolved(file: string): string {
  return join(fs.realpathSync(dirname(file)), basename(file));
}
