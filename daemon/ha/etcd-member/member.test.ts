import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock as clock } from '../../support/clock.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import { startEtcdMember } from './member.ts';

it('starts no etcd if the daemon has stopped while the member was admitted', async () => {
  const directory = await mkdtemp(path.join(tmpdir(), 'syncer-etcd-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const stopping = new AbortController();
  const peerUrl = 'http://127.0.0.1:1';
  const program = vi.fn(() => path.join(directory, 'missing'));
  const started = startEtcdMember(
    {
      program,
      directory,
      name: 'a',
      peerUrl,
      listenHost: '127.0.0.1',
      token: 'site',
      failed: () => undefined,
      bootstrap: {
        async initialCluster() {
          stopping.abort();
          return { initialCluster: [{ name: 'a', peerUrl }], initialState: 'existing', tls: false };
        },
        noteRunning: () => undefined,
      },
    },
    { clock, random, logger, signal: stopping.signal },
  );
  await expect(started).rejects.toMatchObject({ name: 'AbortError' });
  expect(program).not.toHaveBeenCalled();
  expect(await readdir(directory)).toEqual([]);
});
