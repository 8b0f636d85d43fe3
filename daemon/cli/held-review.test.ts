import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { exitCodes } from '../../proto/errors.ts';
import { fixtureBackend } from '../api/control/backend.fixture.ts';
import { startControlServer } from '../api/control/server.ts';
import { systemClock } from '../support/clock.ts';
import { runCli } from './run-cli.ts';

it('shows the facts, decides by service, and names the sites that still wait', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-cli-'));
  const backend = fixtureBackend(directory);
  const server = await startControlServer(controlAddress(directory), backend);
  onTestFinished(async () => {
    await server.stop();
    await rm(directory, { recursive: true });
  });
  const held = async (...words: readonly string[]) => {
    let out = '';
    const code = await runCli(['held', ...words], {
      out: (text) => (out += text),
      error: (text) => (out += text),
      environment: { SYNCER_DATA_DIR: directory, LANG: 'C' },
      isTerminal: false,
      columns: 80,
      rows: 24,
      clock: systemClock,
      interrupt: new AbortController().signal,
    });
    return { code, out: out.replaceAll(/\s+/g, ' ') };
  };

  const { out } = await held();
  expect(out).toContain(
    'The cause is unknown. It now lists 2 instances. 1 service would lose its last',
  );
  expect(out).toContain('The address still answers. Removals from shanghai are held at wuhan (1).');
  expect(out).toContain('orders 1.0.0 shanghai 1 0 0 1 of 1');
  expect(JSON.parse((await held('--json')).out)).toMatchObject({
    held: [{ id: '3f1c' }],
    sites: [{ cluster: 'shanghai', losing: 1 }],
  });

  expect((await held('approve', '--site', 'shanghai', '--service', 'order')).code).toBe(
    exitCodes.notFound,
  );
  expect((await held('approve', '--all', '--service', 'orders')).code).toBe(exitCodes.usage);
  const approved = await held('approve', '--site', 'shanghai', '--service', 'orders');
  expect(approved.out).toContain('are held at wuhan (1)');
  expect(backend.orders).toEqual(['approve {"ids":["3f1c"]}']);
});
