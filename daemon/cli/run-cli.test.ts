// What the commands print and do with a running daemon, in both languages.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import stringWidth from 'string-width';
import { exitCodes } from '../../proto/errors.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import {
  endFrame,
  firstMessage,
  messageFrame,
  webContentType,
} from '../../proto/control/web-frames.ts';
import { peerStatus, syncStatus } from '../api/control/samples.fixture.ts';
import { systemClock } from '../support/clock.ts';
import { cliFixture, type Run } from './run-cli.fixture.ts';

const { directory, backend, run } = cliFixture();

it('keeps the process alive for as long as a command runs', async () => {
  const [started, cleared] = [
    vi.spyOn(globalThis, 'setInterval'),
    vi.spyOn(globalThis, 'clearInterval'),
  ];
  onTestFinished(() => [started, cleared].forEach((spy) => spy.mockRestore()));
  await run(['--version']);
  const timers = started.mock.results.map(({ value }) => value as NodeJS.Timeout);
  expect(cleared).toHaveBeenCalledWith(timers.find((timer) => timer.hasRef()) ?? 'none');
});

it('says that a retired key has no effect', async () => {
  const file = join(directory, 'retired.yaml');
  await writeFile(file, 'node: bj-1\n');
  const { code, error } = await run(['config', 'set', '--config', file, 'compatibility=0.4.0']);
  expect([code, error]).toEqual([0, 'compatibility no longer exists, and is ignored.\n']);
});

it('shows what flags and variables of the running daemon set', async () => {
  const file = join(directory, 'flags.yaml');
  await writeFile(file, 'clusterName: beijing\n');
  const view = backend.config.view();
  const ofFlag = { key: 'clusterName', value: 'kyoto', source: '--cluster-name', locked: true };
  const fallback = { key: 'node', value: 'bj-1', source: 'derived', locked: false };
  const values = [
    { ...ofFlag, live: false },
    { ...fallback, live: false },
  ];
  const shown = vi.spyOn(backend.config, 'view').mockReturnValue({ ...view, file, values });
  onTestFinished(() => shown.mockRestore());
  expect((await run(['config', 'show'])).out).toMatch(/clusterName +kyoto +--cluster-name/);
  expect((await run(['config', 'show', '--lang', 'zh'])).out).toMatch(/node +bj-1 +自动推导/);
  const { entries } = JSON.parse((await run(['config', 'show', '--json'])).out);
  expect(entries).toContainEqual(expect.objectContaining({ ...ofFlag, from: 'flag', live: false }));
});

it('shows the notices and sources of the running daemon without reading its file', async () => {
  const view = backend.config.view();
  const values = [
    { key: 'node', value: 'bj-1', source: 'derived', derivedFrom: 'hostname' },
    { key: 'guard.count', value: 80, source: 'syncer.yaml:3' },
    { key: 'registry.credentials.token', value: '(hidden)', source: 'SYNCER_TOKEN_OF_IT' },
  ].map((one) => ({ ...one, locked: false, live: false }));
  const parameters = { key: 'rpc.bind', address: '192.0.2.1' };
  const notices = [{ key: 'notices.config.elsewhere', parameters }] as const;
  const spies = [
    vi.spyOn(backend.config, 'view').mockReturnValue({ ...view, values }),
    vi.spyOn(backend.config, 'validate').mockImplementation((_edits, how) => ({
      problems: [],
      restartKeys: [],
      ...(how?.withNotices === true && { notices }),
    })),
  ];
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const { out, error } = await run(['config', 'show']);
  expect(out).toMatch(/bj-1 +derived from hostname\n.*80 +syncer.yaml:3\n.*<redacted> +SYNCER_/);
  expect(error).toMatch(/^! .*192\.0\.2\.1/);
  const environment = { SYNCER_GUARD_COUNT: '70' };
  expect((await run(['config', 'show'], { environment })).out).toMatch(/70 +SYNCER_GUARD_COUNT/);
});

it('says that one site stays paused while all are', async () => {
  const status = { ...backend.engine.status(), pausedAll: true };
  const paused = vi.spyOn(backend.engine, 'status').mockReturnValue(status);
  onTestFinished(() => paused.mockRestore());
  expect((await run(['resume', 'shanghai'])).out).toContain('shanghai stays paused');
});

it('says in Chinese what a key may be', async () => {
  const file = join(directory, 'chinese.yaml');
  const set = ['config', 'set', '--lang', 'zh-CN', '--config', file, 'guard.count=many'];
  expect((await run(set)).error).toMatch(/应为.*数/);
});

it.each([
  ['no', []],
  ['yes', ['expel shanghai and its copies']],
])('asks a person at a terminal before a site is expelled: %s', async (answer, orders) => {
  const typed = Object.assign(Readable.from([`${answer}\n`]), { isTTY: true });
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(typed as never);
  onTestFinished(() => stdin.mockRestore());
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const pool = { ...backend.poolAdmin.view(), standing: 'closed', sites: ['beijing', 'shanghai'] };
  const view = vi.spyOn(backend.poolAdmin, 'view').mockReturnValue(pool);
  onTestFinished(() => view.mockRestore());
  const { code, out, error } = await run(['expel', 'shanghai'], {
    terminal: true,
  });
  expect(error).toBe('');
  expect(code).toBe(answer === 'yes' ? 0 : 1);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('Expel shanghai permanently?'));
  // The services whose copies would go.
  expect(out).toContain('Its 8 copies are removed: 8 at beijing.\nServices: Orders, payments.');
  expect(backend.orders).toEqual(orders);
});

it('previews an expulsion, with the refusals of the real one', async () => {
  const preview = (...words: string[]) => run(['expel', ...words, '--dry-run', '--yes']);
  const json = async (site: string) => Object.values(await preview(site, '--json')).join();
  expect(await json('shanghai')).toContain('pool.not-closed');
  const pool = { ...backend.poolAdmin.view(), standing: 'closed', sites: ['beijing', 'shanghai'] };
  const closed = vi.spyOn(backend.poolAdmin, 'view').mockReturnValue(pool);
  onTestFinished(() => closed.mockRestore());
  expect(await json('beijing')).toContain('pool.expel-itself');
  expect((await preview('nowhere')).code).toBe(exitCodes.notFound);
  expect(JSON.parse((await preview('shanghai', '--keep-copies', '--json')).out)).toEqual({
    site: 'shanghai',
    dryRun: true,
    copies: [{ site: 'beijing', count: 8 }],
    unasked: [],
    losses: [],
  });
  expect((await preview('shanghai', '--remove-copies')).out).toMatch(
    /8 copies are removed: 8 at beijing.*payments.*Nothing was changed/s,
  );
  expect(backend.orders).toEqual([]);
});

it('counts from the daemon’s clock if it is on another machine', async () => {
  const client = await connectControl(controlAddress(directory), { version: '0.0.0' });
  const page = createServer((request, response) => {
    response.setHeader('content-type', webContentType);
    void pipeline(async function* () {
      const message = firstMessage(await buffer(request)) ?? Buffer.alloc(0);
      const answers = client.proxy(request.url ?? '', message, new AbortController().signal);
      for await (const answer of answers) yield messageFrame(answer);
      yield endFrame();
    }, response);
  });
  await once(page.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    page.close();
    client.close();
  });
  const here = await run(['held']);
  const clock = { ...systemClock, nowMs: () => Date.now() + 3 * 86_400_000 };
  const elsewhere = ['held', '--url', `http://127.0.0.1:${(page.address() as AddressInfo).port}`];
  const there = await run(elsewhere, { clock, token: 'syncer_x' });
  const ages = ({ out }: Run): readonly string[] => out.match(/\d+ \w+( \d+ s)? ago/g) ?? [];
  expect(ages(here)).toHaveLength(1);
  expect(ages(there)).toEqual(ages(here));
  expect((await run(elsewhere)).error).toContain('Set SYNCER_TOKEN');
});

it('follows redirects, but takes the token to no other origin', async () => {
  const seen: string[] = [];
  const serve = async (next: Record<string, readonly [number, string]>): Promise<string> => {
    const page = createServer((request, response) => {
      const [, folder = '', ...rest] = (request.url ?? '').split('/');
      const hasBody = Number(request.headers['content-length']) > 0;
      seen.push(`${request.method} ${folder} ${hasBody} ${request.headers.authorization}`);
      const [status, to] = next[folder] ?? [404, ''];
      response.writeHead(status, { location: [to, ...rest].join('/') }).end();
    });
    await once(page.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void page.close());
    return `http://127.0.0.1:${(page.address() as AddressInfo).port}`;
  };
  const other = await serve({ c: [307, '/d'] });
  const own = await serve({ a: [307, '/b'], b: [308, `${other}/c`], loop: [308, '/loop'] });
  const ask = (folder: string) => run(['held', '--url', `${own}/${folder}`], { token: 'syncer_x' });
  expect((await ask('a')).error).toContain('HTTP 404');
  expect(seen).toEqual([
    'POST a true Bearer syncer_x',
    'POST b true Bearer syncer_x',
    'POST c true undefined',
    'POST d true undefined',
  ]);
  expect((await ask('loop')).error).toContain('HTTP 308');
});

it('ends a pause by the daemon’s clock, because that of a laptop may be wrong', async () => {
  const clock = { ...systemClock, nowMs: () => Date.now() - 3 * 3_600_000 };
  expect(await run(['pause', 'shanghai', '--for', '2h'], { clock })).toMatchObject({ code: 0 });
});

it.each(['held', 'activity', 'members', 'instances', 'services'])(
  'says that no site has the name if %s finds nothing',
  async (command) => {
    const { code, out } = await run([command, '--site', 'shangai']);
    expect(code).toBe(0);
    expect(out).toContain('No site is called shangai. Known sites: beijing, shanghai');
  },
);

it('shows what consumers find of each service', async () => {
  expect((await run(['services'])).out).toMatch(/FOUND HERE[^]*payments.* 5 up /);
});

const readers = [
  ['status'],
  ['sites'],
  ['services'],
  ['instances'],
  ['explain', 'payments'],
  ['plan'],
  ['move', '--from', 'beijing', '--to', 'shanghai'],
  ['held'],
  ['activity'],
  ['members'],
  ['keys'],
  ['logs'],
  ['version'],
  ['config', 'show'],
  ['doctor', 'open-files', 'peer-clocks'],
];

describe('every command that reads', () => {
  it.each(readers)('%s %s fits 80 columns in both languages', async (...words) => {
    for (const language of ['en', 'zh-CN']) {
      const { code, out, error } = await run([...words.filter(Boolean), '--lang', language], {
        terminal: true,
        noColour: '1',
      });
      expect(error.replaceAll(/^! .*\n/gm, '')).toBe('');
      expect(code).toBe(exitCodes.ok);
      expect(out).not.toMatch(/%cli\.|undefined|NaN/);
      expect(out).not.toContain('\u001B');
      for (const line of out.split('\n')) expect(stringWidth(line)).toBeLessThanOrEqual(80);
    }
  });

  it.each(readers.filter(([name]) => name !== 'logs'))('%s %s prints JSON', async (...words) => {
    const { code, out } = await run([...words.filter(Boolean), '--json']);
    expect(code).toBe(exitCodes.ok);
    expect(typeof JSON.parse(out)).toBe('object');
  });
});

describe('status', () => {
  it('prints the sentence first, then figures and tables', async () => {
    const { out } = await run(['status']);
    expect(out.split('\n')[0]).toBe('● In sync with 1 site; median delay 84 ms, worst 310 ms.');
    expect(out).toContain('exported 1,204');
    expect(out).toMatch(/shanghai → beijing +● connected +84 ms/);
    expect(out).toMatch(/beijing → shanghai +● connected +91 ms/);
  });

  it('shows a silent link as unknown since then, and what to do', async () => {
    const sinceMs = Date.now() - 2 * 86_400_000;
    backend.status = syncStatus({
      peers: [peerStatus({ link: 'silent', sinceMs, lastHeardMs: sinceMs })],
    });
    const { out } = await run(['status']);
    expect(out).toMatch(
      /shanghai → beijing +\? silent +unknown since [A-Z][a-z]+ \d+ \d\d:\d\d:\d\d/,
    );
    expect(out).toContain('  → Check that the syncer of shanghai is running');
  });

  it('uses colours only on a terminal, and not if they are unwanted', async () => {
    expect((await run(['status'], { terminal: true })).out).toContain('\u001B[32m●');
    expect((await run(['status'], { terminal: true, noColour: '1' })).out).not.toContain('\u001B');
  });

  it('removes control characters from names', async () => {
    backend.status = syncStatus({ peers: [peerStatus({ cluster: 'x\u001B[2Jy' })] });
    expect((await run(['status'])).out).not.toContain('\u001B');
  });
});

describe('commands that change something', () => {
  it.each([
    [['pause', 'shanghai'], 'pause shanghai'],
    [['resume'], 'resume all'],
    [['held', 'approve', '--site', 'shanghai'], 'approve {"cluster":"shanghai"}'],
    [['held', 'keep', '3f1c', '--for', '1h'], 'keep {"ids":["3f1c"]} until'],
    [['force-leave', 'sh-1', '--prune'], 'force-leave sh-1 prune'],
    [['leave'], 'leave'],
    [['keys', 'use', 'AAAAAAAAAAAAAAAAAAAAAA=='], 'keys use AAAAAAAAAAAAAAAAAAAAAA=='],
  ])('%j', async (argv, order) => {
    expect(await run(argv)).toMatchObject({ code: exitCodes.ok, error: '' });
    expect(backend.orders).toEqual([order]);
  });
});

describe('what goes wrong', () => {
  it.each([
    [['statsu'], exitCodes.usage, 'Did you mean status?'],
    [['held', 'aprove'], exitCodes.usage, 'Did you mean approve?'],
    [['instances', '--stat', 'x'], exitCodes.usage, 'Did you mean --state?'],
    [['instances', '--limit', 'many'], exitCodes.usage, '--limit cannot be many'],
    [['status', '--output', 'x'], exitCodes.usage, 'table, wide'],
    [['explain'], exitCodes.usage, 'syncer explain needs <subject>'],
    [['held', 'approve'], exitCodes.usage, 'syncer held approve needs <ids...> | --site'],
    [['held', 'keep'], exitCodes.usage, 'syncer held keep needs <ids...> | --site'],
    [['held', 'keep', '--site', 'x', '--all'], exitCodes.usage, '--site cannot be x'],
    [
      ['--join=a:1', '--node', 'a', 'daemon', 'x'],
      exitCodes.usage,
      'syncer daemon does not take x',
    ],
    [['daemon', '--sc-addr', '--node', 'a'], exitCodes.usage, 'syncer daemon needs --sc-addr <'],
    [['status', '--data-dir', '--json'], exitCodes.usage, 'syncer status needs --data-dir <'],
    [['pause', 'nowhere'], exitCodes.notFound, 'There is no site nowhere'],
    [['held', 'keep', '3f1c', '3f1d'], exitCodes.notFound, 'There is no held removal 3f1d'],
    [['held', 'approve', '--site', 'shangai'], exitCodes.notFound, 'no site shangai'],
    [['diff', '--except', 'held,x'], exitCodes.usage, 'except cannot be x'],
    [['diff', '--except', 'x'], exitCodes.usage, '--except cannot be x'],
    [['config', 'set'], exitCodes.usage, 'syncer config set needs'],
    [['force-leave', 'nobody'], exitCodes.notFound, 'There is no member nobody'],
    [['plan', '--rules', '/nowhere/rules'], exitCodes.notFound, '/nowhere/rules cannot be read'],
    [['status', '--data-dir', '/nowhere'], exitCodes.unavailable, 'syncer daemon'],
    [['config', 'check', '--mode', 'double'], exitCodes.config, 'mode'],
  ])('%j', async (argv, code, text) => {
    const result = await run(argv);
    expect(result.error).toContain(text);
    expect(result.code).toBe(code);
  });

  it('is reported in Chinese, too, and as JSON on request', async () => {
    expect((await run(['statsu', '--lang', 'zh-CN'])).error).toContain('您是否想写 status？');
    const { error } = await run(['pause', 'nowhere', '--json']);
    expect(JSON.parse(error)).toMatchObject({ error: { code: 'request.not-found' } });
  });

  it('prints nothing but JSON if a program asked, even of a wrong configuration', async () => {
    const { code, out, error } = await run(['notify', '--mode', 'double', '--json']);
    expect(code).toBe(exitCodes.config);
    expect(JSON.parse(out)).toMatchObject({ problems: [{ code: 'config.wrong-value' }] });
    expect(JSON.parse(error)).toMatchObject({ error: { code: 'config.invalid' } });
  });

  it('gives the verdict of a move as an exit code, and its services as CSV', async () => {
    const moves = [{ from: 'beijing', to: 'shanghai' }];
    backend.status = syncStatus({ moves, peers: [peerStatus({ instances: 2, withheld: 0 })] });
    const check = async (...more: string[]) => (await run(['move', '--check', ...more])).code;
    expect(await check()).toBe(exitCodes.failure);
    expect(await check('--except', '=tax')).toBe(exitCodes.ok);
    expect(await check('--from', 'nowhere')).toBe(exitCodes.notFound);
    const { out } = await run(['move', '--csv', '--state', 'not-moved']);
    expect(out.split('\r\n').slice(1)).toEqual([
      expect.stringMatching(/^'=tax,default,,Not moved,1,0,1,/),
      '',
    ]);
    backend.status = syncStatus({ moves, peers: [peerStatus({ link: 'silent' })] });
    expect(await check()).toBe(exitCodes.temporary);
  });

  it('ends with an exit code for the result', async () => {
    expect((await run(['explain', 'nothing'])).code).toBe(exitCodes.notFound);
    expect((await run(['query', 'payments'])).code).toBe(exitCodes.notFound);
    const file = join(directory, 'rules.yaml');
    await writeFile(file, 'wrong: 1');
    const plan = await run(['plan', '--rules', file]);
    expect(plan.code).toBe(exitCodes.config);
    expect(plan.out).toContain('wrong');
    const { problems } = JSON.parse((await run(['plan', '--rules', file, '--json'])).out);
    expect(problems).toEqual([expect.stringContaining('wrong')]);
    const ends = await run(['plan']);
    expect(ends.out).toMatch(/^shanghai +3 .* for-shanghai$/m);
  });
});

it('prints what config set would change, but no secret, and writes nothing in a dry run', async () => {
  const file = join(directory, 'dry-run.yaml');
  const text =
    'guard: { count: 60 }\nregistry: { credentials: { account: a, password: old-secret } }\n';
  await writeFile(file, text);
  const edits = ['guard.count=70', 'registry.credentials.password=new-secret'];
  const { out } = await run(['config', 'set', '--dry-run', '--config', file, ...edits]);
  expect(out).toContain('  - guard.count: 60\n  + guard.count: 70\n');
  expect(out).toContain('+ registry.credentials.password: "(hidden)"');
  expect(out).toContain('was not changed');
  expect(await readFile(file, 'utf8')).toBe(text);
});
