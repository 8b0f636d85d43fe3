// Tests which requests a person may make over the socket, and who is recorded for them.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { fixtureBackend, type FixtureBackend } from './backend.fixture.ts';
import { startControlServer, type ControlServer } from './server.ts';

let directory: string;
let backend: FixtureBackend;
let server: ControlServer;
let local: ControlClient;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'syncer-people-'));
  backend = fixtureBackend(directory);
  server = await startControlServer(controlAddress(directory), backend);
  const caller = { person: { name: 'li', via: 'local', role: 'administrator' } };
  local = await connectControl(server.address, { version: '9.9.9', caller });
});

afterEach(async () => {
  local.close();
  await server.stop();
  rmSync(directory, { recursive: true });
});

async function known(name: string, role: string): Promise<ControlClient> {
  const { secret } = await local.call('createToken', { name, role, forMs: undefined });
  return local.as({ token: secret });
}

async function failureOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => 'no error',
    (error: unknown) => (error instanceof SyncerError ? [error.code, error.parameters] : error),
  );
}

it('each role may make its requests, and a refusal names the needed role', async () => {
  const viewer = await known('grafana', 'viewer');
  const operator = await known('night', 'operator');
  expect((await viewer.call('getState', {})).identity?.cluster).toBe('beijing');
  expect(await viewer.call('whoAmI', {})).toEqual({
    name: 'grafana',
    via: 'token',
    role: 'viewer',
  });
  const refused = { name: 'grafana', role: 'viewer', needed: 'operator', node: 'bj-1' };
  expect(await failureOf(viewer.call('pause', { cluster: '' }))).toEqual(['access.role', refused]);
  await operator.call('pause', { cluster: '' });
  expect(await failureOf(operator.call('listTokens', {}))).toMatchObject(['access.role', {}]);
  expect(await failureOf(operator.call('makeUiLink', { role: 'administrator' }))).toMatchObject([
    'access.role',
    { needed: 'administrator' },
  ]);
  expect((await local.call('listTokens', {})).tokens).toMatchObject([
    { name: 'grafana', by: { name: 'li' } },
    { name: 'night', role: 'operator' },
  ]);
  expect(backend.record).toContain('token-made by li');
  expect(backend.orders).toContain('pause all by night');
});

it('withdrawing a token ends its open calls, and no others', async () => {
  const viewer = await known('grafana', 'viewer');
  const watch = async (client: ControlClient, signal: AbortSignal, seen: () => void) => {
    for await (const _ of client.stream('watchState', { minIntervalMs: 0 }, signal)) seen();
  };
  const closing = new AbortController();
  const begun = Promise.withResolvers<undefined>();
  const theirs = failureOf(watch(viewer, closing.signal, () => begun.resolve(undefined)));
  let isOver = false;
  const ours = watch(local, closing.signal, () => undefined).finally(() => (isOver = true));
  await begun.promise;
  await local.call('withdrawToken', { name: 'grafana' });
  expect(await theirs).toEqual(['access.token', {}]);
  expect(await failureOf(viewer.call('getState', {}))).toEqual(['access.token', {}]);
  expect(isOver).toBe(false);
  closing.abort();
  await ours;
});
