// Operators cannot open the daemon's own address, so the clients here are given one where nothing listens.

import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { controlAddress, type OperatorAccess } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import type { OperatorCredentials } from '../../../proto/control/operator-access.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { startControlServer, type ControlServer } from './server.ts';

let directory: string;
let server: ControlServer | undefined;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'syncer-op-'));
});

afterEach(async () => {
  await server?.stop();
  await rm(directory, { recursive: true });
});

async function serve(kind: OperatorAccess['kind'], name: string): Promise<OperatorAccess> {
  const operators = { kind, path: join(directory, name) };
  const address = { ...controlAddress(directory), operators };
  server = await startControlServer(address, fixtureBackend(directory));
  return operators;
}

async function siteSeenBy(operators: OperatorAccess): Promise<string | undefined> {
  const address = { ...controlAddress(join(directory, 'closed')), operators };
  const client = await connectControl(address, { version: '1' });
  const state = await client.call('getState', {}).finally(() => client.close());
  return state.identity?.cluster;
}

const credentialsIn = async (file: string): Promise<OperatorCredentials> =>
  JSON.parse(await readFile(file, 'utf8')) as OperatorCredentials;

it('opens a socket to the group, and to nobody else', { tags: 'posix' }, async () => {
  const operators = await serve('group-socket', 'group.sock');
  expect((await stat(operators.path)).mode & 0o777).toBe(0o660);
  expect(await siteSeenBy(operators)).toBe('beijing');
});

it('admits whoever can read the credentials, replaces those of a crash, and removes them', async () => {
  await writeFile(join(directory, 'control.json'), 'left by a crash');
  const operators = await serve('credentials-file', 'control.json');
  expect(await siteSeenBy(operators)).toBe('beijing');
  await server?.stop();
  expect(existsSync(operators.path)).toBe(false);
  await expect(siteSeenBy(operators)).rejects.toMatchObject({ code: 'control.not-running' });
});

it('refuses a client without a certificate', async () => {
  const { port } = await credentialsIn((await serve('credentials-file', 'control.json')).path);
  const options = { rejectUnauthorized: false, ALPNProtocols: ['h2'] };
  const socket = connect({ host: '127.0.0.1', port, ...options });
  onTestFinished(() => void socket.destroy());
  const outcome = await new Promise((resolve) => {
    socket.on('data', () => resolve('answered')).on('error', () => undefined);
    socket.on('close', () => resolve('closed'));
  });
  expect(outcome).toBe('closed');
});

it('does not accept the credentials of an earlier start', async () => {
  const earlier = await credentialsIn((await serve('credentials-file', 'control.json')).path);
  await server?.stop();
  const operators = await serve('credentials-file', 'control.json');
  const { port, certificate } = await credentialsIn(operators.path);
  expect(certificate).not.toBe(earlier.certificate);
  await writeFile(operators.path, JSON.stringify({ ...earlier, port }));
  await expect(siteSeenBy(operators)).rejects.toMatchObject({ code: 'control.not-running' });
});

it('admits no operators unless the installer has made their directory', async () => {
  const operators = await serve('credentials-file', join('absent', 'control.json'));
  expect(existsSync(operators.path)).toBe(false);
  (await connectControl(server!.address, { version: '1' })).close();
});
