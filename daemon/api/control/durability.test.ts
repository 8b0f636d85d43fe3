// Requests report success only for what is durable.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { fixtureBackend } from './backend.fixture.ts';
import { startControlServer } from './server.ts';

const notDurable = new SyncerError('store.not-durable', { file: 'state.db', reason: 'full' });

async function onFullDisk() {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-durable-'));
  const backend = fixtureBackend(directory);
  backend.storage.confirmOverrides = () => Promise.reject(notDurable);
  backend.storage.flush = () => Promise.resolve('full');
  const server = await startControlServer(controlAddress(directory), backend);
  const client = await connectControl(server.address, { version: 'test' });
  onTestFinished(async () => {
    client.close();
    await server.stop();
    await rm(directory, { recursive: true, force: true });
  });
  return { backend, client };
}

it.each<[string, (client: ControlClient) => Promise<unknown>]>([
  ['pause', (client) => client.call('pause', { cluster: '' })],
  ['resume', (client) => client.call('resume', { cluster: '' })],
  ['withdraw', (client) => client.call('closeSite', { cluster: '', action: 'close' })],
  ['its undo', (client) => client.call('closeSite', { cluster: '', action: 'reopen' })],
])('%s takes effect, and is reported as not stored', async (_, order) => {
  const { backend, client } = await onFullDisk();
  await expect(order(client)).rejects.toMatchObject({ code: 'store.not-durable' });
  expect(backend.orders).toHaveLength(1);
});

it('records an expulsion that is in force but not stored', async () => {
  const { backend, client } = await onFullDisk();
  backend.poolAdmin.expel = () => Promise.reject(notDurable);
  const append = vi.spyOn(backend.audit, 'append');
  const expelling = client.call('expel', { site: 'b', removeCopies: false });
  await expect(expelling).rejects.toMatchObject({ code: 'store.not-durable' });
  expect(append).toHaveBeenCalledWith(expect.objectContaining({ action: 'expelled' }));
});

it('refuses a restart that would lose changes', async () => {
  const { backend, client } = await onFullDisk();
  await expect(client.call('restart', {})).rejects.toMatchObject({ code: 'store.restart-unsaved' });
  expect(backend.orders).toEqual([]);
});
