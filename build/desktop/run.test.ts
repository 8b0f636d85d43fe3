import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'syncer-desktop-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Returns the lines that a script prints before it fails. */
function failure(script: string, variables: NodeJS.ProcessEnv): Promise<string[]> {
  const env = { SYNCER_LANG: 'en', ELECTRON_OVERRIDE_DIST_PATH: folder, ...variables };
  return new Promise((resolve, reject) => {
    execFile(
      process.execPath,
      [path.join(import.meta.dirname, script)],
      { env },
      (error, stdout, stderr) => {
        if (error?.code === 1) resolve((stdout + stderr).trim().split('\n'));
        else reject(new Error(`${script} did not exit with 1: ${stderr}`));
      },
    );
  });
}

it('says in three lines that Electron is missing, and builds nothing', async () => {
  expect(await failure('run.ts', { SYNCER_LANG: 'zh-CN' })).toEqual([
    expect.stringContaining('没有 Electron'),
    expect.stringMatching(/ELECTRON_MIRROR.*HTTPS_PROXY/),
    expect.stringContaining('npm run demo'),
  ]);
});

it.for([
  ['', '', 'no display'],
  [':9', '[1:ERROR:env.cc] The platform failed to initialize.  Exiting.', 'no display'],
  [':9', 'libnss3.so: cannot open shared object file', 'libnss3.so'],
  [':9', '[1:FATAL:main.cc] Running as root\nTrace', 'machine: Running as root'],
] as const)(
  'explains DISPLAY=%j with the output %j',
  { tags: 'linux' },
  async ([DISPLAY, output, cause]) => {
    writeFileSync(path.join(folder, 'electron'), `#!/bin/sh\necho '${output}' >&2; exit 1`, {
      mode: 0o755,
    });
    const lines = await failure('run.ts', { DISPLAY });
    expect(lines).toHaveLength(3);
    expect(lines[0]).toContain(cause);
  },
);

it('downloads from the mirror through the proxy, and names the refusal', async () => {
  await using proxy = createServer().listen(0, '127.0.0.1');
  proxy.on('connect', (_, socket) => socket.end('HTTP/1.1 407 Login\r\n\r\n'));
  await once(proxy, 'listening');
  const lines = await failure('download.ts', {
    ELECTRON_OVERRIDE_DIST_PATH: path.join(folder, 'none'),
    ELECTRON_MIRROR: 'https://mirror.invalid/',
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    electron_config_cache: folder,
  });
  expect(lines).toContainEqual(expect.stringMatching(/^Error: mirror.invalid: .*407/));
});
