import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { fixtureBackend } from '../../api/control/backend.fixture.ts';
import { startControlServer } from '../../api/control/server.ts';
import { systemClock } from '../../support/clock.ts';
import { runCli } from '../run-cli.ts';

it('--watch goes on after a restart of the daemon, and shows no old state in between', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'syncer-watch-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const start = () => startControlServer(controlAddress(folder), fixtureBackend(folder));
  const interrupt = new AbortController();
  let out = '';
  const before = await start();
  const running = runCli(['status', '--watch'], {
    out: (text) => (out += text),
    error: (text) => (out += text),
    environment: { SYNCER_DATA_DIR: folder, LANG: 'C' },
    isTerminal: false,
    columns: 80,
    rows: 24,
    clock: systemClock,
    interrupt: interrupt.signal,
  });
  const message = (text: string) => expect.poll(() => out, { timeout: 60_000 }).toContain(text);
  await message('In sync');
  out = '';
  await before.stop();
  await message('connection to the daemon was lost');
  expect(out).not.toContain('In sync');
  const after = await start();
  await message('In sync');
  out = '';
  await after.stop();
  await message('connection to the daemon was lost');
  interrupt.abort();
  expect(await running).toBe(0);
});
