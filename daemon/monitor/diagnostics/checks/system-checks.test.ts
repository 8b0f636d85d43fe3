// The checks that ask the operating system.

import { chmod, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { renderText } from '../../../../proto/status/health.ts';
import { fakeHost } from '../../../../proto/service/host.fixture.ts';
import type { Host } from '../../../../proto/service/host.ts';
import { createTranslator } from '../../../../proto/text/translate.ts';
import type { Check, CheckContext } from '../check.ts';
import { dataDirectory } from './data-directory.ts';
import { firewall } from './firewall.ts';

const windowsPrinting = (...lines: readonly string[]): Host =>
  fakeHost('win32', [], () => ({ stdout: lines.map((line) => `${line}\r\n`).join('') }));

async function resultOf(check: Check, context: Partial<CheckContext>): Promise<string> {
  const { status, text } = await check.run(context as CheckContext, new AbortController().signal);
  return `${status}: ${renderText(text, createTranslator('en'), 0)}`;
}

describe('the data directory', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'syncer-doctor-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  const seenOn = (host: Host, path = directory) =>
    resultOf(dataDirectory(host), { dataDirectory: path });
  const own = ['self S-1-5-21-9', 'owner S-1-5-21-9', 'Allow S-1-5-21-9 1', 'Allow S-1-5-18 1'];

  it('is private on Windows only if its ACL says so', async () => {
    expect(await seenOn(windowsPrinting(...own))).toMatch(/^ok: .*protected/);
    expect(await seenOn(windowsPrinting(...own, 'Allow S-1-5-32-545 1'))).toMatch(/^warn: .*Users/);
    expect(await seenOn(windowsPrinting('self S-1-5-21-9', 'owner S-1-5-21-7'))).toMatch(/^warn/);
    expect(await seenOn(windowsPrinting())).toMatch(/^skipped: .*not checked/);
    expect(await readdir(directory)).toEqual([]);
  });

  it('is judged by its mode elsewhere', { tags: 'posix' }, async () => {
    const root = { ...fakeHost('linux'), isRoot: true };
    expect(await seenOn(root)).toMatch(/^ok/);
    await chmod(directory, 0o755);
    expect(await seenOn(root)).toMatch(/^warn: .*0755/);
  });

  it(
    'is not judged if root shares it, like a volume of Kubernetes',
    { tags: 'posix' },
    async () => {
      expect(await seenOn(fakeHost('linux'), '/tmp')).toMatch(/^skipped: .*belongs to root/);
    },
  );
});

describe('the firewall', () => {
  const seenOn = (host: Host, address = '0.0.0.0') =>
    resultOf(firewall(host, 'C:\\node.exe'), {
      bind: { host: address, port: 30_190 },
      rpc: { host: address, port: 30_191 },
    });
  const onPublicNetwork = 'profile 4 1 0 0';
  const programRule = 'rule 1 2147483647 256 ';

  it.each([
    [/^ok: .*has rules/, [onPublicNetwork, programRule]],
    [/^ok: .*has rules/, [onPublicNetwork, 'rule 1 4 6 80,30190-30191', 'rule 1 4 17 *']],
    [/^ok: .*does not block/, ['profile 4 0 0 0']],
    [/^warn: .*TCP 30190, UDP 30190, TCP 30191 for C:\\node.exe/, [onPublicNetwork]],
    [/^warn: .*allows UDP 30190 for/, [onPublicNetwork, 'rule 1 4 6 *', 'rule 1 4 17 RPC']],
    [/^warn/, ['profile 2 1 0 0', onPublicNetwork, 'rule 1 3 256 ']],
    [/^fail: .*blocks UDP 30190 for/, [onPublicNetwork, programRule, 'rule 0 4 17 *']],
    [/^fail/, ['profile 4 1 1 0', programRule]],
    [/^skipped: Not checked/, []],
  ])('of Windows gives %s for %j', async (expected, lines) => {
    expect(await seenOn(windowsPrinting(...lines))).toMatch(expected);
  });

  it('is not checked on other systems, and not needed on loopback', async () => {
    expect(await seenOn(fakeHost('linux'))).toMatch(/^skipped: Not checked.*30190.*30191/);
    expect(await seenOn(windowsPrinting(onPublicNetwork), '127.0.0.1')).toMatch(
      /^skipped: .*loopback/,
    );
  });
});
