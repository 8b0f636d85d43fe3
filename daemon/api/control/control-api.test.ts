// The server and the client over a real socket.

import { chmod, lstat, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { createServer, type Socket } from 'node:net';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { because } from '../../model/reason.ts';
import { describeError, SyncerError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { fixtureBackend, type FixtureBackend } from './backend.fixture.ts';
import { peerStatus, syncStatus } from './samples.fixture.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import { startControlServer, type ControlServer } from './server.ts';

let directory: string;
let backend: FixtureBackend;
let server: ControlServer;
let client: ControlClient;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'syncer-control-'));
  backend = fixtureBackend(directory);
  server = await startControlServer(controlAddress(directory), backend);
  client = await connectControl(server.address, { version: '9.9.9' });
});

afterEach(async () => {
  client.close();
  await server.stop();
  await rm(directory, { recursive: true, force: true });
});

async function codeOf(promise: Promise<unknown>): Promise<string> {
  return promise.then(
    () => 'no error',
    (error: unknown) => (error instanceof SyncerError ? error.code : String(error)),
  );
}

describe('the socket', () => {
  it('is only open to its user, as is its directory', { tags: 'posix' }, async () => {
    const socket = await lstat(server.address.path);
    expect(socket.isSocket()).toBe(true);
    expect(socket.mode & 0o777).toBe(0o600);
    expect((await lstat(join(directory, 'control'))).mode & 0o777).toBe(0o700);
  });

  it('refuses a second daemon, and keeps the socket of the first one', async () => {
    expect(await codeOf(startControlServer(server.address, backend))).toBe('listen.in-use');
    expect((await client.call('getState', {})).identity?.cluster).toBe('beijing');
  });

  it('replaces the socket of a dead daemon', { tags: 'posix' }, async () => {
    const other = await mkdtemp(join(tmpdir(), 'syncer-control-'));
    const address = controlAddress(other);
    await mkdir(join(other, 'control'));
    // A plain file refuses connections like the socket of a killed process.
    await writeFile(address.path, '');
    await chmod(join(other, 'control'), 0o755);
    const second = await startControlServer(address, fixtureBackend(other));
    expect((await lstat(join(other, 'control'))).mode & 0o777).toBe(0o700);
    await second.stop();
    expect(await codeOf(connectControl(address, { version: '1' }))).toBe('control.not-running');
    await rm(other, { recursive: true });
  });

  it('uses a short path if the data directory is too deep', () => {
    const deep = `/${'deep/'.repeat(40)}`;
    const address = controlAddress(deep, 'linux');
    expect(Buffer.byteLength(address.path)).toBeLessThanOrEqual(103);
    expect(controlAddress(deep, 'linux')).toEqual(address);
    expect(controlAddress(`${deep}er`, 'linux')).not.toEqual(address);
    expect(controlAddress(deep, 'win32').path).toMatch(/^\\\\\.\\pipe\\syncer-[0-9a-f]{16}$/);
  });

  it('is given up after the deadline if it does not answer', { tags: 'posix' }, async () => {
    const opened: Socket[] = [];
    const mute = createServer((socket) => opened.push(socket));
    const path = join(directory, 'mute.sock');
    await new Promise<void>((resolve) => mute.listen(path, resolve));
    const address = { kind: 'socket', path, directory } as const;
    const code = await codeOf(connectControl(address, { version: '1' }, 300));
    expect(['control.no-answer', 'control.not-running']).toContain(code);
    for (const socket of opened) socket.destroy();
    await new Promise((resolve) => mute.close(resolve));
  });
});

describe('requests', () => {
  it('agrees on a version that both sides support', () => {
    expect(client.daemon).toMatchObject({ version: '9.9.9', compatible: true, pid: process.pid });
  });

  it('omits figures that were not measured', async () => {
    backend.status = syncStatus({
      peers: [peerStatus({ lastHeardMs: undefined, clockOffsetMs: undefined })],
    });
    const [peer] = (await client.call('getState', {})).peers?.peers ?? [];
    expect(peer?.lastHeardMs).toBeUndefined();
    expect(peer?.clockOffsetMs).toBeUndefined();
    expect(peer?.roundTripMs).toBe(12);
    backend.status = syncStatus({ peers: [peerStatus({ link: 'silent' })] });
    const [silent] = (await client.call('getState', {})).peers?.peers ?? [];
    expect(silent?.roundTripMs).toBeUndefined();
  });

  it('pauses a peer, and names an unknown one in the error', async () => {
    await client.call('pause', { cluster: 'shanghai' });
    await client.call('resume', { cluster: '' });
    expect(backend.orders).toEqual(['pause shanghai', 'resume all']);
    const failure = client.call('pause', { cluster: 'shangai' });
    await expect(failure).rejects.toMatchObject({
      code: 'request.not-found',
      parameters: { kind: 'cluster', name: 'shangai' },
    });
  });

  it('requires a selection of held removals', async () => {
    expect(await codeOf(client.call('approve', { which: undefined }))).toBe(
      'request.wrong-argument',
    );
    const all = { $case: 'all', all: false } as const;
    expect(await codeOf(client.call('approve', { which: all }))).toBe('request.wrong-argument');
    expect(backend.orders).toEqual([]);
    await client.call('approve', { which: { $case: 'ids', ids: { ids: ['3f1c'] } } });
    expect(backend.orders).toEqual(['approve {"ids":["3f1c"]}']);
  });

  it('refuses a key with a wrong length, and does not repeat it', async () => {
    const failure = client.call('keys', { operation: 'install', key: 'c2VjcmV0' });
    await expect(failure).rejects.toMatchObject({ code: 'request.wrong-argument' });
    await expect(failure).rejects.not.toThrow(/c2VjcmV0/);
    expect(backend.orders).toEqual([]);
  });

  it('reports errors in rules instead of a plan', async () => {
    const plan = await client.call('plan', { rules: 'wrong: 1' });
    expect(plan.items).toEqual([]);
    expect(plan.problems.map(({ code }) => code)).toEqual(['config.unknown-key']);
    expect((await client.call('plan', { rules: 'export: []' })).items[0]?.reason).toEqual(
      because('excluded', { rule: 'no-lab' }),
    );
  });

  it('names the limit for a request that is too large', async () => {
    await expect(client.call('plan', { rules: '#'.repeat(5_000_000) })).rejects.toMatchObject({
      code: 'request.too-large',
      parameters: { limit: 4 * 1024 * 1024 },
    });
  });

  it('refuses a text that is too long to search for', async () => {
    await expect(
      client.call('why', { subject: `a${' '.repeat(1_000_000)}b` }),
    ).rejects.toMatchObject({
      code: 'request.too-long',
      parameters: { field: 'subject', limit: 4_096 },
    });
  });

  it('shows both directions in the topology, each as measured by its importer', async () => {
    const { clusters, links } = await client.call('getTopology', {});
    expect(clusters.map(({ name, self }) => [name, self])).toEqual([
      ['beijing', true],
      ['shanghai', false],
    ]);
    expect(clusters[1]?.registryKind).toBe('eureka');
    expect(links.map(({ from, to, lag }) => [from, to, lag?.p50Ms])).toEqual([
      ['shanghai', 'beijing', 84],
      ['beijing', 'shanghai', 91],
    ]);
  });

  it('reports since when the other side has paused, not since when it is connected', async () => {
    const [link] = backend.exportStatuses();
    const report = { ...link!.report!, paused: true };
    backend.exportStatuses = () => [{ ...link!, report, pausedSinceMs: 5 }];
    const { links } = await client.call('getTopology', {});
    expect(links.at(-1)).toMatchObject({ to: 'shanghai', state: 'paused', sinceMs: 5 });
  });

  it('says that the other side has no memory for our export, for as long as it says so', async () => {
    const [link] = backend.exportStatuses();
    const report = { ...link!.report!, refused: true };
    const shown = async (state: 'connected' | 'silent') => {
      backend.exportStatuses = () => [{ ...link!, state, report }];
      const { links, summary } = await client.call('getState', {});
      return [links?.links.at(-1)?.state, summary?.conditions.map(({ code }) => code)];
    };
    expect(await shown('connected')).toEqual(['refused', ['refused-there']]);
    expect(await shown('silent')).toEqual(['silent', ['export-unread']]);
  });

  it.each(['refused', 'paused'])(
    'shows a %s link and no size for a site that there is no memory for',
    async (state) => {
      const status = backend.engine.status();
      const excess = { records: 9, room: 5 };
      const peers = [{ ...status.peers[0]!, instances: 0, excess, paused: state === 'paused' }];
      backend.engine.status = () => ({ ...status, peers });
      const { clusters, links } = await client.call('getTopology', {});
      expect([links[0]?.state, clusters[1]?.instances]).toEqual([state, undefined]);
    },
  );

  it('answers before it shuts down', async () => {
    await client.call('shutdown', { reason: 'test' });
    await expect.poll(() => backend.orders).toEqual(['shutdown test']);
  });

  it('reports a bug as a bug, and continues', async () => {
    const broken = fixtureBackend(directory, {
      engine: {
        held: () => {
          throw new TypeError('x is undefined');
        },
      },
    });
    const place = await mkdtemp(join(tmpdir(), 'syncer-control-'));
    const second = await startControlServer(controlAddress(place), broken);
    const other = await connectControl(second.address, { version: '1' });
    expect(await codeOf(other.call('listHeld', { cluster: '' }))).toBe('internal.bug');
    expect((await other.call('getState', {})).summary?.overall).toBe('in-sync');
    other.close();
    await second.stop();
    await rm(place, { recursive: true });
  });
});

it('answers if its user has no name, as in a container that runs as any number', async () => {
  const unnamed = vi.spyOn(os, 'userInfo').mockImplementation(() => {
    throw new Error('uv_os_get_passwd returned ENOENT');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    unnamed.mockRestore();
    syncBuiltinESMExports();
  });
  const reconnect = await client.reconnect();
  expect(reconnect.daemon.user).toBe(String(process.getuid?.() ?? ''));
  expect(unnamed).toHaveBeenCalled();
  reconnect.close();
});

it('refuses a restart with a wrong configuration, in the language of the reader', async () => {
  const parameters = { key: 'guard.count', value: 'x', source: 'a.yaml:1', nearest: 'none' };
  const expects = { key: 'config.expects.at-least', parameters: { minimum: 1 } } as const;
  const configError = {
    code: 'config.wrong-value',
    key: 'guard.count',
    parameters,
    expects,
  } as const;
  backend.config.validate = () => ({ problems: [configError], restartKeys: [] });
  const error = await client.call('restart', {}).catch((thrown: unknown) => thrown);
  expect(describeError(error as SyncerError, createTranslator('zh-CN')).text).toBe(
    'guard.count 不能为 x（a.yaml:1）：不得小于 1。',
  );
  expect(backend.orders).toEqual([]);
});

describe('streams', () => {
  it('sends the whole state first, and then only changed sections', async () => {
    const stop = new AbortController();
    const seen: State[] = [];
    for await (const state of client.stream('watchState', { minIntervalMs: 10 }, stop.signal)) {
      seen.push(state);
      if (seen.length === 1) {
        backend.status = syncStatus({ ...backend.status, exportRevision: 900 });
        backend.changed();
      }
      if (seen.some(({ figures }) => figures?.exportRevision === 900)) stop.abort();
    }
    const absent = Object.entries(seen[0]!).filter(([, section]) => section === undefined);
    expect(absent).toEqual([['demo', undefined]]);
    const last = seen.at(-1);
    expect(last?.figures?.exportRevision).toBe(900);
    expect(last?.identity).toBeUndefined();
    expect(last?.registry).toBeUndefined();
  });

  it('sends nothing just because a reading round took a different time', async () => {
    const stop = new AbortController();
    const seen: State[] = [];
    for await (const state of client.stream('watchState', { minIntervalMs: 10 }, stop.signal)) {
      seen.push(state);
      const { registry } = backend.status;
      if (seen.length === 1) {
        backend.status = syncStatus({ ...backend.status, registry: { ...registry, roundMs: 99 } });
        backend.changed();
        setTimeout(() => {
          backend.status = syncStatus({
            ...backend.status,
            registry: { ...registry, roundMs: 98 },
            exportRevision: 7,
          });
          backend.changed();
        }, 100);
      } else stop.abort();
    }
    expect(seen.map(({ figures }) => figures?.exportRevision)).toEqual([expect.any(Number), 7]);
    expect(seen[1]?.registry).toBeUndefined();
  });

  it('follows the log by level and part', async () => {
    const line = { timeMs: 1, part: 'gossip', fields: { member: 'x' } };
    backend.log({ ...line, level: 'info', message: 'quiet' });
    backend.log({ ...line, level: 'warn', message: 'kept' });
    const stop = new AbortController();
    const request = { level: 'warn', part: 'gossip', follow: true, tail: undefined };
    const messages: string[] = [];
    for await (const entry of client.stream('streamLogs', request, stop.signal)) {
      messages.push(entry.message);
      if (messages.length === 1) {
        backend.log({ ...line, level: 'error', part: 'sync', message: 'other part' });
        backend.log({ ...line, level: 'error', message: 'new' });
      } else stop.abort();
    }
    expect(messages).toEqual(['kept', 'new']);
  });

  it('yields each check when it ends, and refuses an unknown one', async () => {
    const ids: string[] = [];
    const signal = new AbortController().signal;
    const checks = ['data-directory', 'open-files', 'peer-clocks'];
    for await (const result of client.stream('runDiagnostics', { checks }, signal)) {
      expect(['ok', 'warn', 'fail', 'skipped']).toContain(result.status);
      ids.push(result.id);
    }
    expect(ids.sort()).toEqual(checks);
    const stream = client.stream('runDiagnostics', { checks: ['weather'] }, signal);
    const drain = async (): Promise<void> => {
      for await (const result of stream) expect(result).toBeUndefined();
    };
    expect(await codeOf(drain())).toBe('request.wrong-argument');
  });

  it('ends when the server stops', async () => {
    const signal = new AbortController().signal;
    let seen = 0;
    for await (const _ of client.stream('watchState', { minIntervalMs: 10 }, signal)) {
      seen += 1;
      void server.stop();
    }
    expect(seen).toBeGreaterThan(0);
  });
});

it('refuses to leave for longer than the registry keeps copies, and goes on running', async () => {
  Object.assign(backend, { copiesLastMs: () => 180_000 });
  await expect(client.call('leave', { forMs: 7_200_000 })).rejects.toMatchObject({
    code: 'control.leave-too-long',
  });
  expect(backend.orders).toEqual([]);
  await client.call('leave', { forMs: 120_000 });
  await client.call('leave', {});
  expect(backend.orders).toEqual(['leave 120000', 'leave']);
});
