import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { runCli } from '../run-cli.ts';

const dump = fileURLToPath(new URL('../../../test/fixtures/import/default.sql', import.meta.url));

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'import-'))));
afterEach(() => rmSync(folder, { recursive: true }));

async function syncer(...words: readonly string[]) {
  let text = '';
  const print = (part: string): void => void (text += part);
  const code = await runCli(words, {
    out: print,
    error: print,
    environment: {},
    isTerminal: false,
    columns: 120,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  });
  return { code, text };
}
const importing = (...words: readonly string[]) => syncer('import', ...words, '--out', folder);

describe('syncer import', () => {
  it.each(['en', 'zh-CN'])('writes private files that pass the check, in %s', async (language) => {
    const { code, text } = await importing(dump, '--lang', language);
    expect(code).toBe(0);
    expect(text).not.toMatch(/s3'c|%cli\.|\{\w+\}/);
    const files = readdirSync(folder).map((name) => join(folder, name));
    expect(files).toHaveLength(3);
    for (const file of files) {
      expect(text).toContain(file);
      expect((await syncer('config', 'check', '--config', file)).code).toBe(0);
      if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
    }
    const ports = files.flatMap((file) => readFileSync(file, 'utf8').match(/bind: .*/g));
    expect(new Set(ports).size).toBe(6);
  });

  it.each([
    ['more than 500,000 lines or values', 'k: 1\n'.repeat(500_000)],
    [':104: *a exceeds the limit of 100 uses', `k:\n- &a 1\n${'- *a\n'.repeat(101)}`],
  ])('refuses Helm values past a limit: %s', async (message, values) => {
    const file = join(folder, 'values.yaml');
    writeFileSync(file, `syncCatalog: {}\n${values}`);
    const { code, text } = await importing(file);
    expect(code).toBe(78);
    expect(text).toContain(message);
  });

  it('shortens a long list of unused keys, except in JSON', async () => {
    const file = join(folder, 'values.yaml');
    const keys = Array.from({ length: 203 }, (_, at) => `k${at}: 1\n`);
    writeFileSync(file, `syncCatalog: { enabled: true }\n${keys.join('')}`);
    expect((await importing(file, '--dry-run')).text).toMatch(/k199\s+and\s+3\s+more/);
    expect((await importing(file, '--dry-run', '--json')).text).toContain('"k202"');
  });

  it('writes nothing in a dry run, and has no password in its JSON', async () => {
    const { text } = await importing(dump, '--dry-run', '--json');
    expect(JSON.parse(text)).toMatchObject({
      tool: 'nacos-sync',
      written: false,
      commands: [],
      differences: [{ code: 'paused' }, { code: 'eureka-names' }],
    });
    expect(text).not.toContain("s3'c");
    expect(readdirSync(folder)).toEqual([]);
  });

  it('writes no file if one exists, unless it is forced', async () => {
    const file = join(folder, 'syncer-old.yaml');
    writeFileSync(file, 'mine', { mode: 0o644 });
    expect(await importing(dump)).toMatchObject({
      code: 1,
      text: expect.stringContaining('--force') as string,
    });
    expect([readdirSync(folder), readFileSync(file, 'utf8')]).toEqual([
      ['syncer-old.yaml'],
      'mine',
    ]);
    expect((await importing(dump, '--force')).code).toBe(0);
    expect(readFileSync(file, 'utf8')).toContain('clusterName: old');
    if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it.each([
    ['syncCatalog: { enabled: false }', 1, '--paused'],
    ['clusterName: beijing', 78, 'is not a setup'],
    ['', 78, 'is not a setup'],
    ['{"clusterModels": [], "success": true}', 78, 'only one of the two lists'],
    ['{"clusterModels": []}\n{"taskModels": [], "totalSize": 9}', 69, 'only 0 of 9'],
  ])('writes nothing for %j', async (content, code, words) => {
    writeFileSync(join(folder, 'input'), content);
    const result = await importing(join(folder, 'input'));
    expect(result.code).toBe(code);
    expect(result.text).toContain(words);
    expect(readdirSync(folder)).toEqual(['input']);
  });

  it.each([
    'mysql://root:hunter2@127.0.0.1/db',
    'http://u:hun/ter2@127.0.0.1',
    'u:1#hunter2@127.0.0.1',
    'u:hun/ter2@127.0.0.1',
  ])('does not repeat the address %s', async (address) => {
    const { code, text } = await importing(address, '--json');
    expect(code).toBe(64);
    expect(text).not.toContain('ter2');
  });
});

describe('syncer import from a running nacos-sync', () => {
  const lists = {
    cluster: ['a', 'b'].map((name) => ({
      clusterId: name,
      clusterName: name,
      clusterType: 'NACOS',
      namespace: null,
      connectKeyList: `["${name}.lan:8848"]`,
      userName: name === 'b' ? 'mover' : null,
    })),
    task: Array.from({ length: 7 }, (_, at) => ({
      taskId: `t${at}`,
      sourceClusterId: 'a',
      destClusterId: 'b',
      serviceName: `s${at}`,
      groupName: '',
      taskStatus: 'SYNC',
    })),
  };
  let server: Server;
  let host: string;
  let ignoresPages: boolean;

  beforeEach(async () => {
    ignoresPages = false;
    server = createServer(({ url = '', headers, method }, response) => {
      const { pathname, searchParams } = new URL(url, 'http://host');
      const what = (['cluster', 'task'] as const).find(
        (one) => pathname === `/sync/v1/${one}/list`,
      );
      if (headers.authorization !== `Basic ${btoa('ops:hunter@2')}`) response.statusCode = 401;
      if (what === undefined || method !== 'GET') return void response.end('<html>');
      const all = lists[what];
      const page = ignoresPages ? 1 : Number(searchParams.get('pageNum'));
      const counts = { totalPage: Math.ceil(all.length / 3), totalSize: all.length };
      const models = { [`${what}Models`]: all.slice(3 * (page - 1), 3 * page) };
      response.end(JSON.stringify({ success: true, ...counts, ...models }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterEach(() => {
    server.close().closeAllConnections();
  });

  it.each([
    'http://HOST/sync',
    'HOST/sync/#/serviceSync',
    'http://HOST/sync/v1/task/list?pageNum=2',
  ])('reads all pages at %s, and asks for the password that they lack', async (address) => {
    const { code, text } = await importing(address.replace('HOST', `ops:hunter%402@${host}`));
    expect(code).toBe(0);
    expect(text).toContain('a → b: s0, s1, s2, s3, s4, s5, s6');
    expect(text).toContain('The password of the account mover');
    expect(text).not.toContain('hunter');
    const file = join(folder, 'syncer-b.yaml');
    expect((await syncer('config', 'check', '--config', file)).code).toBe(0);
  });

  it.each([
    ['ops:hunter3', '/sync', 'status 401'],
    ['ops:hunter%402', '/other', 'does not answer with a list'],
    ['ops:hunter%402', '/sync', 'only 3 of 7'],
  ])('writes nothing for %s at %s', async (login, path, words) => {
    ignoresPages = true;
    const { code, text } = await importing(`http://${login}@${host}${path}`, '--json');
    expect([code, readdirSync(folder)]).toEqual([69, []]);
    expect(text).toContain(words);
    expect(text).not.toContain('hunter');
  });
});
