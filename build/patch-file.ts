// Changes the text of a file while it is bundled. A new version of that file must not undo the change unnoticed.

import type { Plugin } from 'esbuild';
import { readFile } from 'node:fs/promises';

type Replacement = readonly [pattern: string | RegExp, by: (found: string) => string];

/** The build fails if it has no such file, or if a pattern does not match. */
export function patchFile(filter: RegExp, replacements: readonly Replacement[]): Plugin {
  // Not for each build, because a later one may not need the file.
  let isFound = false;
  return {
    name: 'patch-file',
    setup(bundler) {
      bundler.onLoad({ filter }, async ({ path }) => {
        isFound = true;
        let contents = await readFile(path, 'utf8');
        for (const [pattern, by] of replacements) {
          const patched = contents.replace(pattern, by);
          if (patched === contents) throw new Error(`${path} no longer contains ${pattern}`);
          contents = patched;
        }
        return { contents, loader: 'default' };
      });
      bundler.onEnd(() => (isFound ? null : { errors: [{ text: `No file matches ${filter}` }] }));
    },
  };
}
