// Chromium as the tests start it: no sandbox and no GPU (containers have neither), no word to the
// outside.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { chromium, type Browser } from 'playwright';
import { missingProgram, pathFrom } from '../../support/missing.ts';

/** The headless shell has no window to draw, and takes half the work for the same page. */
const commands = ['chromium-headless-shell', 'chromium', 'google-chrome', 'chromium-browser'];
const folders = (process.env.PATH ?? '').split(path.delimiter);
const candidates = [
  ...commands.flatMap((command) => folders.map((folder) => path.join(folder, command))),
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  path.join(process.env.ProgramFiles ?? '', 'Google/Chrome/Application/chrome.exe'),
];

/** Empty if there is none. */
export const browserPath =
  pathFrom('TEST_CHROMIUM') ?? candidates.find((file) => existsSync(file)) ?? '';

/** Returns the reason to skip if there is no browser. */
export function browserMissing(): string | undefined {
  if (browserPath !== '') return undefined;
  return missingProgram('chromium', 'install Chromium or Chrome, or set TEST_CHROMIUM');
}

/** No sandbox, no GPU, no word to the outside. */
export const browserFlags = [
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** For pages that live a few seconds, where optimising their scripts costs more than it saves. Not for benchmarks. */
export const shortVisitFlags = [
  '--js-flags=--max-optimized-bytecode-size=0 --no-maglev',
  '--disable-gpu-compositing',
  '--disable-software-rasterizer',
];

export function launchBrowser(moreFlags: readonly string[] = []): Promise<Browser> {
  return chromium.launch({ executablePath: browserPath, args: [...browserFlags, ...moreFlags] });
}
