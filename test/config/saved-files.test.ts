// Files that a configuration names, as people, Windows and mail programs save them: the one check of a
// configuration reads them as the clean file, or says what they are.

import { execFileSync } from 'node:child_process';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { describeProblem } from '../../daemon/config/problems.ts';
import { readPem } from '../../daemon/support/pem-file.ts';
import { loadChecked } from '../../daemon/app/load-checked.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { testAuthority, type CertificateFiles } from '../support/certificates.ts';

const translate = createTranslator('en');
let folder: string;
let files: CertificateFiles;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'syncer-saved-'));
  files = testAuthority(folder).issue('own', ['IP:127.0.0.1']);
});
afterAll(() => rmSync(folder, { recursive: true }));

function saved(name: string, bytes: Buffer | string): string {
  const file = join(folder, name);
  writeFileSync(file, bytes);
  return file;
}

function load(flags: Record<string, string>) {
  const machine = { hostname: 'alpha', stateRoot: folder };
  const loaded = loadChecked({ flags, environment: {}, readFile: readConfigText, machine });
  const said = loaded.problems.map((problem) => describeProblem(problem, translate).text);
  const notices = loaded.notices.map(({ key, parameters }) => translate(key, parameters));
  return { config: loaded.config, said, notices };
}

const utf16 = (text: string, mark = '\uFEFF'): Buffer => Buffer.from(mark + text, 'utf16le');

describe('a configuration file', () => {
  const clean = 'clusterName: 北京 site\nlog:\n  level: warn\n';
  it.each([
    ['UTF-8 with a mark', Buffer.from(`\uFEFF${clean}`)],
    ['UTF-16 of Windows', utf16(clean)],
    ['UTF-16 without a mark', utf16(clean, '')],
    ['UTF-16, the other way round', utf16(clean).swap16()],
    ['line ends of old Macs', `# ours\n${clean}`.replaceAll('\n', '\r')],
    ['the fence of a page', `\`\`\`yaml\n${clean}\`\`\`\n`],
    ['line ends of Windows', clean.replaceAll('\n', '\r\n')],
  ])('in %s', (_, bytes) => {
    const { config, said } = load({ config: saved('syncer.yaml', bytes) });
    expect(said).toEqual([]);
    expect(config).toMatchObject({ clusterName: '北京 site', log: { level: 'warn' } });
  });

  it('in a legacy code page is refused with the line', () => {
    const gbk = Buffer.concat([Buffer.from('mode: single\nnode: '), Buffer.from([0xb1, 0xb1])]);
    const file = saved('gbk.yaml', gbk);
    expect(load({ config: file }).said).toEqual([
      `${file} is not plain text in UTF-8 or UTF-16 (line 2).`,
    ]);
  });
});

describe('certificates and keys', () => {
  const tls = (cert: string, key = files.keyFile) => ({ 'tls-cert': cert, 'tls-key': key });

  it('are read in every format that programs save', () => {
    const pem = readFileSync(files.certFile, 'utf8');
    const key = createPrivateKey(readFileSync(files.keyFile));
    const der = saved('own.cer', new X509Certificate(pem).raw);
    const keyDer = saved('own.der', key.export({ type: 'sec1', format: 'der' }));
    const forms = [
      saved('utf16.pem', utf16(pem)),
      saved('indented.pem', pem.replaceAll(/^/gm, '    ')),
      saved('windows.pem', `\uFEFF${pem.replaceAll('\n', '\r\n')}`),
      saved('escaped.pem', pem.replaceAll('\n', '\\n')),
      saved('joined.pem', pem.replaceAll('\n', ' ')),
      der,
    ];
    for (const form of forms) expect(load(tls(form))).toMatchObject({ said: [] });
    expect(load(tls(der, keyDer)).said).toEqual([]);
    expect(readPem(der).trim()).toBe(pem.trim());
  });

  it('are put in order if the chain begins with the authority', () => {
    const own = readFileSync(files.certFile, 'utf8');
    const chain = saved('chain.pem', `${readFileSync(files.caFile, 'utf8')}${own}`);
    expect(load(tls(chain))).toMatchObject({ said: [], notices: [] });
    expect(readPem(chain).startsWith(own.trim())).toBe(true);
  });

  it('are reported if others would reject them', () => {
    const other = testAuthority(folder, 'stranger').issue('stranger', ['IP:127.0.0.1']);
    const { notices } = load({ ...tls(files.certFile), 'tls-ca': other.caFile });
    expect(notices).toEqual([expect.stringContaining(`no CA in ${other.caFile} has signed`)]);
    const ended = testAuthority(folder).issue('ended', ['IP:127.0.0.1'], -1);
    expect(load(tls(ended.certFile, ended.keyFile)).notices[0]).toMatch(
      /expired on .*, and others refuse it/,
    );
  });

  it('with a password say how to remove it', () => {
    const key = createPrivateKey(readFileSync(files.keyFile));
    const locked = saved(
      'locked.key',
      key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' }),
    );
    expect(load(tls(files.certFile, locked)).said[0]).toContain(
      'it is protected by a password; remove the password',
    );
  });

  it('are rejected by name if missing, of another kind, or not a pair', () => {
    const other = testAuthority(folder, 'other').issue('other', ['IP:127.0.0.1']);
    const missing = join(folder, 'missing.pem');
    expect(load(tls(missing)).said[0]).toContain(
      `${missing} cannot be read (tls.cert): there is no such file`,
    );
    const text = saved('text.pem', 'hello');
    expect(load(tls(text)).said).toEqual([
      `${text} cannot be used for TLS (tls.cert): it contains something else instead of a certificate.`,
    ]);
    expect(load(tls(files.certFile, other.keyFile)).said).toEqual([
      `${other.keyFile} cannot be used for TLS (tls.key): it does not belong to ${files.certFile}.`,
    ]);
    expect(load(tls(files.keyFile, files.certFile)).said[0]).toContain(
      'it contains a private key instead of a certificate',
    );
  });

  it('in a .pfx are rejected with the command that converts it', { tags: 'openssl' }, () => {
    const archive = join(folder, 'own.pfx');
    const pair = ['-inkey', files.keyFile, '-in', files.certFile];
    // oxlint-disable-next-line syncer/unix-in-tests -- Node writes no .pfx, and every openssl has these flags.
    execFileSync('openssl', ['pkcs12', '-export', ...pair, '-passout', 'pass:', '-out', archive]);
    expect(load(tls(archive)).said[0]).toContain('perhaps a .pfx');
  });
});
