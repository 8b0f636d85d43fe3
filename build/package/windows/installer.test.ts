import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeInstallerPart } from './installer.ts';

async function installerPart(): Promise<string> {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-nsis-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'installer.nsh');
  await writeInstallerPart(file);
  return readFileSync(file, 'utf8');
}

it('opens the firewall for Node and etcd alone, and on no public network', async () => {
  const text = await installerPart();
  expect(text.match(/firewall add rule.*/g)).toEqual([
    expect.stringContaining(' profile=domain,private '),
  ]);
  expect(text.match(/(?<=insertmacro syncerAllowProgram ).*/g)).toEqual([
    '"resources\\node\\node.exe"',
    '"resources\\etcd\\etcd.exe"',
  ]);
});

// On Windows, makensis splits a path at its last backslash, and then finds no file. Elsewhere, it accepts both.
it('names the files that it packs or includes with backslashes', async () => {
  const lines = (await installerPart()).match(/^\s*(?:File|ReserveFile|!include|!add\w+dir) .*/gm);
  const paths = lines?.map((line) => /(?:"[^"]*"|\S+)$/.exec(line)?.[0]);
  expect(paths).toContain('"${PROJECT_DIR}\\build\\package\\windows\\syncer.yaml"');
  expect(paths).not.toContainEqual(expect.stringContaining('/'));
});
