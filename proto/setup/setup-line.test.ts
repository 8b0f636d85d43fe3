import { expect, it } from 'vitest';
import { installLine, offerInstaller, setupLine } from './setup-line.ts';

it('keeps each answer one argument, and takes only a code from the inviting site', () => {
  expect(setupLine({ code: 'AB-12\n; date', name: '-x', registry: 'nacos://a?b=1&c=2' })).toBe(
    "sudo syncer setup --cluster-name=-x --registry-addr 'nacos://a?b=1&c=2' --invitation AB-12 --compatibility 0.5.0",
  );
});

it('chooses no level for another syncer of a site', () => {
  expect(setupLine({ code: 'AB-12' })).toBe('sudo syncer setup --invitation AB-12');
});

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
    /^https_proxy=proxy:3128 sh -ec '[^']+' sh --cluster-name 'Li'\\''s' --invitation AB-12 /,
  );
  expect(line).toContain('for a in "hub.example.com:443" "[fd00::1]:30191";');
  expect(line).toContain(`echo "${program.sha256}  `);
});
