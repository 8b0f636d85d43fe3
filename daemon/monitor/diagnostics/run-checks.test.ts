import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { withInfo } from '../../mesh/directory/members.ts';
import { verbatim } from '../../model/reason.ts';
import { createServer as createHttp, type Server } from 'node:http';
import { createServer as createHttp2 } from 'node:http2';
import { createServer as createTcp, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { peerStatus, syncStatus } from '../../api/control/samples.fixture.ts';
import { systemClock } from '../../support/clock.ts';
import { openSqlite } from '../../support/sqlite/open.ts';
import type { CheckContext, CheckResult } from './check.ts';
import { checks, runChecks } from './run-checks.ts';

let directory: string;
let registry: Server;
let registryDate: string | undefined;
let registryStatus = 200;

function portOf(server: { address(): AddressInfo | string | null }): number {
  return (server.address() as AddressInfo).port;
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'syncer-doctor-'));
  registry = createHttp((_, response) => {
    if (registryDate !== undefined) response.setHeader('date', registryDate);
    response.statusCode = registryStatus;
    response.end('{"version":"1.4.8"}');
  });
  await new Promise<void>((resolve) => registry.listen(0, '127.0.0.1', resolve));
});

afterAll(async () => {
  await new Promise((resolve) => registry.close(resolve));
  await rm(directory, { recursive: true });
});

function context(more: Partial<CheckContext> = {}): CheckContext {
  return {
    clock: systemClock,
    dataDirectory: directory,
    storeFile: join(directory, 'absent.db'),
    bind: { host: '127.0.0.1', port: 0 },
    rpc: { host: '127.0.0.1', port: 0 },
    guarded: { gossip: false, rpc: false },
    advertise: undefined,
    joinAddresses: [],
    registryKind: 'servicecenter',
    registryAddresses: [`http://127.0.0.1:${portOf(registry)}`],
    askDriver: undefined,
    etcd: undefined,
    running: undefined,
    ...more,
  };
}

async function check(id: string, more: Partial<CheckContext> = {}): Promise<CheckResult> {
  for await (const result of runChecks(context(more), [id], new AbortController().signal)) {
    return result;
  }
  throw new Error('no result');
}

describe('the self-checks', () => {
  it.each([
    [2, 'ok'],
    [3, 'warn'],
  ])('judge an etcd of which two of %i members answer', async (members, status) => {
    const running = {
      node: 'n',
      sync: syncStatus(),
      members: [],
      etcd: { state: 'answering', detail: '', version: '3.6.1', members },
      replicas: { spare: { type: 'members', answering: 2, members }, problem: undefined },
    } as const;
    const etcd = { own: true, place: 'etcd', probe: async () => '3.6.1' };
    expect((await check('etcd', { etcd, running })).status).toBe(status);
  });

  it('only warn of the silent etcd of a single syncer', async () => {
    const probe = () => Promise.reject(new Error('refused'));
    const etcd = { own: false, isOfSingle: true, place: 'etcd:2379', probe };
    expect((await check('etcd', { etcd })).status).toBe('warn');
  });

  it('warn of a registry that answers but has lost instances, not of a new one', async () => {
    const statusWith = async (missing: { instances?: number }): Promise<string> => {
      const condition = {
        state: 'unknown',
        reason: 'suspicious-loss',
        detail: '',
        missing,
      } as const;
      const running = { node: 'n', sync: syncStatus({ condition }), members: [], etcd: undefined };
      return (await check('registry', { running })).status;
    };
    expect([await statusWith({ instances: 20 }), await statusWith({})]).toEqual(['warn', 'ok']);
  });

  it.each([
    ['one that fails now', ['http://b'], [], 'warn'],
    ['one whose writes have failed', [], ['http://b'], 'warn'],
    ['all', ['http://a', 'http://b'], [], 'fail'],
  ])(
    'name the bad servers of a registry that answers: %s',
    async (_name, failing, left, wanted) => {
      const badServers = left.map(
        (address) => ({ address, kind: 'writes', detail: '', isPast: true }) as const,
      );
      const sync = syncStatus({ registry: { ...syncStatus({}).registry, badServers } });
      const { status, text } = await check('registry', {
        running: { node: 'n', sync, members: [], etcd: undefined },
        registryAddresses: ['http://a', 'http://b'],
        checkServers: async () =>
          failing.map((address) => ({ address, kind: 'silent', detail: '', isPast: false })),
      });
      expect(status).toBe(wanted);
      expect(renderText(text, createTranslator('en'), 0)).toContain('registry server http://b');
    },
  );

  it('fail as soon as the only server hangs, before the daemon has noticed', async () => {
    const { status } = await check('registry', {
      running: { node: 'n', sync: syncStatus({}), members: [], etcd: undefined },
      registryAddresses: ['http://a'],
      checkServers: async () => [
        { address: 'http://a', kind: 'silent', detail: '', isPast: false },
      ],
    });
    expect(status).toBe('fail');
  });

  it('warn of one bad address of the only name', async () => {
    const { status } = await check('registry', {
      running: { node: 'n', sync: syncStatus({}), members: [], etcd: undefined },
      registryAddresses: ['http://a'],
      countServers: async () => 2,
      checkServers: async () => [
        { address: 'http://a (10.0.0.2)', kind: 'unreachable', detail: '', isPast: false },
      ],
    });
    expect(status).toBe('warn');
  });

  it('fail while the daemon gets invalid answers, although a probe gets none', async () => {
    const sync = syncStatus({
      condition: { state: 'unknown', reason: 'bad-answer', detail: 'a page' },
    });
    const { status, text } = await check('registry', {
      running: { node: 'n', sync, members: [], etcd: undefined },
      askDriver: async () => ({ address: 'http://a', version: '1', error: undefined, tookMs: 1 }),
    });
    expect(status).toBe('fail');
    expect(renderText(text, createTranslator('en'), 0)).toContain('invalid: a page');
  });

  it('fail while the servers behind an address differ', async () => {
    const detail = `the servers behind ${syncStatus().registry.address} seem to differ`;
    const sync = syncStatus({ condition: { state: 'unknown', reason: 'differing-nodes', detail } });
    const { status, text } = await check('registry', {
      running: { node: 'n', sync, members: [], etcd: undefined },
    });
    expect(status).toBe('fail');
    expect(renderText(text, createTranslator('zh-CN'), 0)).toContain('背后的服务器');
  });

  it("repeat a driver's warnings, whether or not the daemon runs", async () => {
    const warnings = [verbatim('Set it.')];
    const sync = syncStatus({ registry: { ...syncStatus({}).registry, warnings } });
    const running = { node: 'n', sync, members: [], etcd: undefined };
    const askDriver = async () => ({
      address: 'a',
      version: '',
      error: undefined,
      tookMs: 1,
      warnings,
    });
    for (const context of [{ running }, { askDriver }]) {
      const { status, text } = await check('registry', context);
      expect([status, JSON.stringify(text).includes('Set it.')]).toEqual(['warn', true]);
    }
  });

  it('each give one result, with texts and titles in both languages', async () => {
    const ids: string[] = [];
    for await (const result of runChecks(context(), [], new AbortController().signal)) {
      ids.push(result.id);
      for (const locale of ['en', 'zh-CN'] as const) {
        const t = createTranslator(locale);
        for (const part of [result.text, ...(result.remedy ? [result.remedy] : [])]) {
          expect(renderText(part, t, Date.now())).not.toMatch(/[{}]|undefined|NaN|%doctor/);
        }
        expect(t(`doctor.title.${result.id}` as never)).not.toContain('%');
      }
      expect(result.remedy === undefined).toBe(['ok', 'skipped'].includes(result.status));
    }
    expect(ids.sort()).toEqual(['peers', ...checks.map(({ id }) => id)].sort());
  });

  it('find a port that is taken, and that a daemon which should hold it does not', async () => {
    const holder = createTcp();
    await new Promise<void>((resolve) => holder.listen(0, '127.0.0.1', resolve));
    const rpc = { host: '127.0.0.1', port: portOf(holder) };
    const running = { node: 'n', sync: syncStatus(), members: [], etcd: undefined };
    expect((await check('ports')).status).toBe('ok');
    expect((await check('ports', { rpc })).text.key).toBe('doctor.text.ports-taken');
    expect((await check('ports', { bind: rpc, rpc, running })).status).toBe('ok');
    // The system has chosen the ports.
    const any = { host: '127.0.0.1', port: 0 };
    const own = withInfo({
      name: 'n',
      address: '127.0.0.1',
      port: rpc.port,
      status: 'alive',
      tags: { 'syncer-cluster-name': 'a', 'syncer-rpc-port': String(rpc.port) },
      roundTripMs: undefined,
      sinceMs: 0,
    });
    const chosen = { bind: any, rpc: any, running: { ...running, members: [own] } };
    const held = await check('ports', chosen);
    expect(held.status).toBe('ok');
    expect(renderText(held.text, createTranslator('en'), 0)).toContain(`127.0.0.1:${rpc.port}`);
    await new Promise((resolve) => holder.close(resolve));
    expect((await check('ports', { bind: rpc, rpc, running })).text.key).toBe(
      'doctor.text.ports-silent',
    );
  });

  it('distinguish an RPC port, a web server and a silent port', async () => {
    // Like a syncer before 0.2.0, it does not tell its gossip address.
    const rpc = createHttp2((_, response) => void response.writeHead(404).end());
    const quiet = createTcp((socket) => socket.on('error', () => undefined));
    for (const server of [rpc, quiet]) {
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
    }
    const keyFor = async (server: { address(): AddressInfo | string | null }): Promise<string> =>
      (await check('join-ports', { joinAddresses: [`127.0.0.1:${portOf(server)}`] })).text.key;
    expect(await keyFor(rpc)).toBe('errors.join.rpc-port.text');
    expect(await keyFor(registry)).toBe('errors.join.http-port.text');
    expect(await keyFor(quiet)).toBe('doctor.text.join-ports');
    const port = 1;
    for (const server of [rpc, quiet]) server.close();
    const gone = await check('join-ports', { joinAddresses: [`127.0.0.1:${port}`] });
    expect(gone.text.key).toBe('errors.join.unreachable.text');
    // The first of three replicas joins by its own address.
    const own = { bind: { host: '127.0.0.1', port }, joinAddresses: [`127.0.0.1:${port}`] };
    expect((await check('join-ports', own)).text.key).toBe('doctor.text.join-ports-own');
  });

  it('warn of a loopback address that is told to a peer elsewhere', async () => {
    const joinAddresses = ['10.9.8.7:30190'];
    expect((await check('advertise-address', { joinAddresses })).status).toBe('fail');
    expect((await check('advertise-address')).status).toBe('warn');
    const advertise = { host: '203.0.113.1', port: 30_190 };
    expect((await check('advertise-address', { joinAddresses, advertise })).status).toBe('ok');
    const running = {
      node: 'n',
      sync: syncStatus(),
      members: [],
      etcd: undefined,
      hadAdvertised: true,
    };
    expect((await check('advertise-address', { advertise, running })).status).toBe('warn');
    const foreign = { host: '203.0.113.9', port: 1 };
    expect((await check('bind-address', { bind: foreign })).status).toBe('fail');
  });

  it('warn of ports that other machines reach without a key or certificate', async () => {
    const rpc = { host: '0.0.0.0', port: 30_191 };
    const here = await check('open-ports');
    expect([here.status, here.text.key]).toEqual(['ok', 'doctor.text.open-ports-here']);
    expect((await check('open-ports', { rpc })).status).toBe('warn');
    const guarded = { gossip: false, rpc: true };
    expect((await check('open-ports', { rpc, guarded })).status).toBe('ok');
  });

  it('see a registry refuse, vanish and run by another clock', async () => {
    expect((await check('registry')).status).toBe('ok');
    const clock = await check('registry-clock');
    expect(clock.status).toBe('ok');
    // Its answer has whole seconds.
    expect(renderText(clock.text, createTranslator('en'), 0)).toMatch(
      /within ([5-9]\d\d ms|1,000 ms|\d\.?\d* s)/,
    );
    registryDate = new Date(Date.now() - 600_000).toUTCString();
    expect((await check('registry-clock')).text.key).toBe('doctor.text.registry-clock-off');
    registryDate = undefined;
    registryStatus = 403;
    expect((await check('registry')).text.key).toBe('doctor.text.registry-rights');
    registryStatus = 200;
    const good = context().registryAddresses[0] ?? '';
    const registryAddresses = [good, 'http://127.0.0.1:1'];
    expect((await check('registry', { registryAddresses })).status).toBe('warn');
    expect((await check('registry', { registryAddresses: ['http://127.0.0.1:1'] })).status).toBe(
      'fail',
    );
  });

  it.for([
    ['nacos', '2.3.2', true],
    ['nacos', '2.10.0', true],
    ['nacos', '1.4.1', false],
    ['nacos', '2.x', false],
    ['kubernetes', 'v1.29.4-eks-1', true],
    ['servicecenter', '0.0.1', false],
    ['external', '9.9.9', false],
  ] as const)('names %s %s as untested: %s', async ([registryKind, version, isNamed]) => {
    for (const warnings of [[], [verbatim('A risk.')]]) {
      const askDriver = () =>
        Promise.resolve({ address: 'a', version, warnings, error: undefined, tookMs: 1 });
      const { status, text } = await check('registry', { registryKind, askDriver });
      const said = renderText(text, createTranslator('en'), 0);
      expect(said.includes(`not tested with version ${version}`)).toBe(isNamed);
      expect(status).toBe(warnings.length === 0 ? 'ok' : 'warn');
    }
  });

  it('distinguish an intact store from a damaged one', async () => {
    const whole = join(directory, 'whole.db');
    const database = new DatabaseSync(whole);
    database.exec('create table t (x)');
    database.close();
    const garbled = join(directory, 'garbled.db');
    await writeFile(garbled, 'this is no database, and long enough to be looked at as one');
    expect((await check('store', { storeFile: whole })).status).toBe('ok');
    expect((await check('store', { storeFile: garbled })).status).toBe('fail');
    expect((await check('store')).status).toBe('skipped');
  });

  it('do not call a store damaged that they could not open', async () => {
    const storeFile = join(directory, 'locked.db');
    const holder = openSqlite(storeFile, { timeoutMs: 0 });
    onTestFinished(() => holder.close());
    holder.exec('create table t (x); begin exclusive');
    const { status, text } = await check('store', { storeFile });
    expect([status, text.key]).toEqual(['skipped', 'doctor.text.store-unreadable']);
  });

  it('see the etcd of a replica: none needed, missing, silent, there, and as the daemon sees it', async () => {
    expect((await check('etcd')).status).toBe('skipped');
    const of = (probe: () => Promise<string>): CheckContext['etcd'] => {
      return { place: 'http://127.0.0.1:2379', own: false, probe };
    };
    const missing = new SyncerError('etcd.missing', {
      binary: 'etcd',
      reason: 'ENOENT',
      command: 'none',
    });
    const refused = await check('etcd', { etcd: of(() => Promise.reject(missing)) });
    expect(refused.text.key).toBe('errors.etcd.missing.text');
    const silent = await check('etcd', { etcd: of(() => Promise.reject(new Error('late'))) });
    expect(silent.text.key).toBe('doctor.text.etcd-silent');
    const here = of(() => Promise.resolve('3.4.23'));
    expect((await check('etcd', { etcd: here })).status).toBe('ok');
    const statuses = [];
    for (const state of ['answering', 'forming', 'away'] as const) {
      const seen = { state, detail: 'why', version: '3.4.23', members: 3 };
      const running = { node: 'n', sync: syncStatus(), members: [], etcd: seen };
      statuses.push((await check('etcd', { etcd: here, running })).status);
    }
    expect(statuses).toEqual(['ok', 'warn', 'fail']);
  });

  it('name the peer whose clock is off', async () => {
    const peers = [peerStatus(), peerStatus({ cluster: 'wuhan', clockOffsetMs: -600_000 })];
    const running = { node: 'n', sync: syncStatus({ peers }), members: [], etcd: undefined };
    const result = await check('peer-clocks', { running });
    expect(result.status).toBe('warn');
    expect(renderText(result.text, createTranslator('en'), 0)).toContain(
      'The clock of wuhan is 10 min behind ours',
    );
    const near = [peerStatus({ clockOffsetMs: -0.2, roundTripMs: 30 })];
    const alike = { ...running, sync: syncStatus({ peers: near }) };
    expect(
      renderText((await check('peer-clocks', { running: alike })).text, createTranslator('en'), 0),
    ).toContain('within 15 ms');
  });
});

it(
  'reads the limit of open files without looking up the hosts of all connections',
  { tags: 'posix' },
  async () => {
    const read = vi.spyOn(process.report, 'getReport').mockImplementation(() => {
      expect(process.report).toHaveProperty('excludeNetwork', true);
      return { userLimits: { open_files: { soft: 1_000 } } };
    });
    onTestFinished(() => read.mockRestore());
    expect(await check('open-files')).toMatchObject({ status: 'warn' });
  },
);
