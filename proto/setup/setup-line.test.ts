import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { installLine, offerInstaller, setupLine } from './setup-line.ts';

it('keeps each answer one argument, and takes only a code from the inviting site', () => {
  expect(setupLine({ code: 'AB-12\n; date', name: '-x', registry: 'nacos://a?b=1&c=2' })).toMatch(
    /^sh -ec '[^']+' sh syncer setup --cluster-name=-x --registry-addr 'nacos:\/\/a\?b=1&c=2' --invitation AB-12$/,
  );
});

it('chooses no level for another syncer of a site', () => {
  expect(setupLine({ code: 'AB-12' })).toMatch(/' sh syncer setup --invitation AB-12$/);
});

it.for(['sh', 'bash'])(
  'gives sudo no secret, and setup its flags and its input, in %s',
  { tags: 'posix' },
  (shell, { onTestFinished }) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'syncer line-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const mock = (name: string, script: string) =>
      writeFileSync(path.join(folder, name), `#!/bin/sh\n${script}`, { mode: 0o700 });
    mock('sudo', 'echo "$*"; exec "$@"');
    mock('syncer', 'printf "%s|" "$@"; cat');
    const line = `${setupLine({ code: 'AB-12' }).replace(/^sh/, shell)} --proxy ' u:p\\$w*@h' ''`;
    const env = { PATH: `${folder}:/usr/bin:/bin`, TMPDIR: folder, HOME: folder };
    const output = execFileSync('sh', ['-c', line], { env, input: 'typed', encoding: 'utf8' });
    const [logged, received] = output.split('\n');
    expect(logged).not.toMatch(/AB-12|u:p/);
    expect(received).toBe('setup|--invitation|AB-12|--proxy| u:p\\$w*@h||typed');
    expect(readdirSync(folder).sort()).toEqual(['sudo', 'syncer']);
  },
);

it('takes only plain addresses from the inviting site, and the checksum from its own file', async () => {
  const program = {
    version: '1.0.0',
    processor: 'x64',
    sha256: 'a'.repeat(64),
    size: 1_000,
    read: async () => [],
  };
  const site = { daemon: { offerInstaller: async () => ({ ranges: [] }) } } as never;
  const offer = (addresses: string[]) =>
    offerInstaller(
      site,
      { code: 'AB-12', addresses, expiresMs: 0, restarts: false },
      program,
      () => undefined,
    );
  const hostile = ['$(date):1', "a';date;':1", 'a:1 b:2', 'a/b:1', '-o:1', 'a@b:1', 'a:1\n'];
  await expect(offer(hostile)).rejects.toMatchObject({ code: 'request.wrong-argument' });

  const download = await offer([...hostile, 'hub.example.com:443', '[fd00::1]:30191']);
  const line = installLine(download, { code: 'AB-12', name: "Li's", proxy: 'proxy:3128' });
  expect(line).toMatch(
    /^https_proxy=proxy:3128 sh -ec '[^']+' sh --cluster-name 'Li'\\''s' --invitation AB-12$/,
  );
  expect(line).toContain('for a in "hub.example.com:443" "[fd00::1]:30191";');
  expect(line).toContain(`echo "${program.sha256}  `);
});
