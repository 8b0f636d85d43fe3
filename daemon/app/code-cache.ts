// Runs a script with V8's code cache. Node's own compile cache has only the top level of each module. This one is made
// after the script has run, so it also has every function that was called by then.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';

/** What a bundle has to begin and end with. Adding it at run time would copy megabytes of text. */
export const wrapper = { begin: '(function (require, module, importMetaUrl) {', end: '})' };

type Wrapped = (require: NodeJS.Require, module: object, importMetaUrl: string) => void;

export interface CachedScript {
  readonly exports: unknown;
  /** False without a cache, or if it is for another version of V8 or other flags. The script is then compiled as usual. */
  readonly isCached: boolean;
  writeCache(): void;
}

/** Runs a CommonJS bundle in ASCII that has the `wrapper`. */
export function runScript(url: URL): CachedScript {
  const filename = fileURLToPath(url);
  const cacheFile = `${filename}.cache`;
  const script = new Script(readFileSync(filename, 'latin1'), {
    filename,
    cachedData: existsSync(cacheFile) ? readFileSync(cacheFile) : undefined,
  });
  const module = { exports: {} };
  (script.runInThisContext() as Wrapped)(createRequire(url), module, url.href);
  return {
    exports: module.exports,
    isCached: script.cachedDataRejected === false,
    writeCache: () => writeFileSync(cacheFile, script.createCachedData()),
  };
}
