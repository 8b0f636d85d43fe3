import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { runScript, wrapper } from './code-cache.ts';

function writeScript() {
  const folder = mkdtempSync(join(tmpdir(), 'code cache #'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'script.js');
  const code = "module.exports = [require('node:path').basename('/a/b'), importMetaUrl];";
  writeFileSync(file, `${wrapper.begin}${code}${wrapper.end}`);
  return { file, url: pathToFileURL(file) };
}

/** In another process, because V8 ignores the cache for a script that it has already compiled. */
function runAgain(url: URL, ...flags: string[]): unknown {
  const code = `
    import { runScript } from '${new URL('./code-cache.ts', import.meta.url).href}';
    console.log(JSON.stringify(runScript(new URL('${url.href}'))));`;
  return JSON.parse(String(execFileSync(process.execPath, [...flags, '-e', code])));
}

it('runs a script without a cache, and with the one that it has written', () => {
  const { url } = writeScript();
  const exports = ['b', url.href];
  const script = runScript(url);
  expect(script).toMatchObject({ exports, isCached: false });
  script.writeCache();
  expect(runAgain(url)).toEqual({ exports, isCached: true });
});

it('runs it if the cache is for other flags of V8, or damaged', () => {
  const { file, url } = writeScript();
  const uncached = { exports: ['b', url.href], isCached: false };
  runScript(url).writeCache();
  expect(runAgain(url, '--no-lazy')).toEqual(uncached);
  writeFileSync(`${file}.cache`, 'not a cache');
  expect(runAgain(url)).toEqual(uncached);
});
