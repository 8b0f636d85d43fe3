// The check of an AppImage: what a desktop reads in it, and whether it starts. It unpacks itself, so that
// neither needs FUSE.

import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { checkFiles } from './files.ts';
import type { Expected } from './findings.ts';
import { checkWindow } from './window.ts';

const run = promisify(execFile);
const unpackTimeoutMs = 300_000;
const name = 'servicecenter-syncer';

/** Throws with everything that is wrong with what a desktop and a person find in `file`. */
export async function checkAppImage(file: string, expected: Expected): Promise<void> {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-appimage-'));
  try {
    await run(file, ['--appimage-extract'], { cwd: folder, timeout: unpackTimeoutMs });
    const root = path.join(folder, 'squashfs-root');
    await checkFiles(path.join(root, name), path.join(root, 'resources'), expected);
    const entry = await readFile(path.join(root, `${name}.desktop`), 'utf8');
    const problems = ['.DirIcon', `${name}.png`, `usr/share/icons/hicolor/256x256/apps/${name}.png`]
      .filter((icon) => !existsSync(path.join(root, icon)))
      .map((icon) => `${icon} is missing`);
    if (!entry.includes(`\nIcon=${name}\n`)) problems.push('the desktop entry has another icon');
    // Where the sandbox works it is used; AppRun looks for itself.
    if (entry.includes('--no-sandbox')) problems.push('the desktop entry starts without a sandbox');
    if (problems.length > 0) throw new Error(problems.join('; '));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Starts it as a person does who has no FUSE. Throws what is wrong. */
export async function checkAppImageWindow(
  file: string,
  version: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  await checkWindow(file, version, { ...environment, APPIMAGE_EXTRACT_AND_RUN: '1' });
}
