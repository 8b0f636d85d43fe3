import { expect, it } from 'vitest';
import { SyncerError } from '../../proto/errors.ts';
import { createUpdater, type FeedClient, type Release } from './updater.ts';

const hourMs = 3_600_000;

function setUp(check: FeedClient['check'], attempted?: string) {
  const calls: string[] = [];
  const updater = createUpdater({
    version: '1.0.0',
    attempted,
    connect: () => ({
      check() {
        calls.push('check');
        return check();
      },
    }),
    openUrl: async (url) => void calls.push(url),
    async prepare() {
      calls.push('stop daemon');
      return () => void calls.push('start daemon');
    },
  });
  return { updater, calls };
}

const release: Release = {
  version: '1.1.0',
  manual: undefined,
  url: '',
  download: async () => undefined,
  verify: async () => undefined,
  install: () =>
    Promise.reject(new SyncerError('update.install', { version: '1.1.0', reason: 'EROFS' })),
};

it('starts the daemon again if the installation fails', async () => {
  const { updater, calls } = setUp(async () => release);
  for (const step of ['check', 'download', 'install'] as const) await updater.take(step);
  expect(calls).toEqual(['check', 'stop daemon', 'start daemon']);
  expect(updater.state).toMatchObject({ state: 'failed', failure: { code: 'update.install' } });
});

it('does not install what has not been downloaded', async () => {
  const { updater, calls } = setUp(async () => release);
  await updater.take('check');
  await updater.take('install');
  expect(calls).toEqual(['check']);
});

it.each([
  ['daily', async () => release, 3],
  ['hourly while it fails', () => Promise.reject(new Error('offline')), 49],
])('checks %s', async (_, check, count) => {
  const { updater, calls } = setUp(check);
  for (let nowMs = 0; nowMs <= 48 * hourMs; nowMs += hourMs / 6) await updater.checkIfDue(nowMs);
  expect(calls).toHaveLength(count);
});

it('says so if the installer has left the old version in place', async () => {
  const { updater } = setUp(async () => release, '1.1.0');
  await updater.checkIfDue(0);
  expect(updater.state).toMatchObject({
    state: 'failed',
    failure: { code: 'update.not-installed' },
  });
  expect(setUp(async () => undefined, '1.0.0').updater.state.state).toBe('unchecked');
});
