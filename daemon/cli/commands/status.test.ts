import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { fixtureBackend } from '../../api/control/backend.fixture.ts';
import { peerStatus, poolMember, syncStatus } from '../../api/control/samples.fixture.ts';
import { startControlServer } from '../../api/control/server.ts';
import { systemClock } from '../../support/clock.ts';
import { cliFixture } from '../run-cli.fixture.ts';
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

describe('--check beside a site that has just said goodbye', () => {
  const { backend, run } = cliFixture();

  async function check(sites: readonly string[], running: readonly string[], gossip = 'left') {
    const left = peerStatus({ cluster: 'lab', link: 'left', sinceMs: backend.clock.nowMs() });
    backend.status = syncStatus({
      peers: [left, ...running.map((cluster) => peerStatus({ cluster }))],
    });
    backend.members = [
      ...['beijing', ...running].map((site) => poolMember(`${site}-1`, site)),
      poolMember('lab-1', 'lab', { status: gossip as 'left' }),
    ];
    const pool = {
      standing: 'closed',
      sites: [...sites],
      waiting: [],
      expelledBy: '',
      expelled: [],
    };
    vi.spyOn(backend.poolAdmin, 'view').mockReturnValue(pool);
    vi.spyOn(backend.sites, 'admissions').mockReturnValue(
      new Map(sites.map((site) => [site, { state: 'admitted', sinceMs: 0 }])),
    );
    const { code, out } = await run(['status', '--check']);
    return { code, said: out.replaceAll(/\s+/g, ' ') };
  }

  it.each([
    [[], 'left'],
    [[], 'failed'],
    [['shanghai'], 'left'],
    [['shanghai', 'wuhan'], 'leaving'],
  ])('names a member as the reason for 75: beside %j, %s in gossip', async (running, gossip) => {
    const { code, said } = await check(['beijing', 'lab', ...running], running, gossip);
    expect([code, said]).toEqual([75, expect.stringContaining('lab was stopped')]);
  });

  it('warns at once of a site that is no member, with the remedy', async () => {
    const { code, said } = await check(['beijing', 'shanghai'], ['shanghai']);
    expect([code, said]).toEqual([1, expect.stringContaining('lab has been stopped')]);
    expect((await run(['status'])).out).toMatch(/lab is not a member[^]*syncer\s+retire\s+lab/);
    const { summary } = JSON.parse((await run(['status', '--json'])).out);
    expect(summary.conditions).toMatchObject([{ code: 'peer-stopped', severity: 'warning' }]);
  });
});
