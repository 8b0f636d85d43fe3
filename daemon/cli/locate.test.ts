import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { thisMachine } from '../config/machine.ts';
import { rememberName } from '../config/site-name.ts';
import { fixtureBackend } from '../api/control/backend.fixture.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { syncStatus } from '../api/control/samples.fixture.ts';
import { startControlServer } from '../api/control/server.ts';
import { locateDaemon, type DaemonOptions } from './locate.ts';
import { httpTransport } from './http-transport.ts';

let home: string;
let stops: (() => unknown)[];
const nobody = { socket: undefined, dataDir: undefined };

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'syncer-locate-'));
  // macOS derives the state directory from the home directory alone.
  vi.stubEnv('HOME', home);
  stops = [];
});
afterEach(async () => {
  for (const stop of stops.reverse()) await stop();
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

const environment = () => ({ XDG_STATE_HOME: home, LOCALAPPDATA: home });
const own = (name: string): string => join(thisMachine(environment()).stateRoot, name);
const locate = (options: Partial<DaemonOptions> = {}) =>
  locateDaemon({ ...nobody, ...options }, environment(), '1', join(home, 'service'));

const replicas = {
  view: () => ({
    replicas: [],
    etcd: { state: 'answering', detail: '', version: '3.5.0', members: 3, bytes: 0 },
    mapping: { state: 'following', detail: '', waiting: 0, unreadable: [] },
    spare: { type: 'yes' },
    encryption: { encrypted: true, reason: 'none', nodes: [] },
  }),
} as unknown as ControlBackend['replicas'];

/** Starts a daemon's lock and, unless it is `silent`, its control API. */
async function run(
  directory: string,
  cluster: string,
  role: 'single' | 'leader' | 'follower' | 'silent',
): Promise<string> {
  const held = holdDataDir(directory, 0);
  stops.push(() => held.release());
  rememberName(directory, cluster);
  if (role === 'silent') return directory;
  const backend = fixtureBackend(directory);
  Object.assign(backend.identity, { cluster });
  backend.status = syncStatus({ role: role === 'follower' ? role : 'leader' });
  if (role !== 'single') backend.replicas = replicas;
  const server = await startControlServer(controlAddress(directory), backend);
  stops.push(() => server.stop());
  return directory;
}

it('finds the daemon of this user', async () => {
  const directory = await run(own('alpha'), 'beijing', 'single');
  expect(await locate()).toEqual(controlAddress(directory));
});

it('finds the daemon of the system service', async () => {
  const service = await run(join(home, 'service'), 'beijing', 'single');
  expect(await locate()).toEqual(controlAddress(service));
});

it('asks which one is meant if both run, and says where they are', { tags: 'posix' }, async () => {
  const mine = await run(own('alpha'), 'beijing', 'single');
  const service = await run(join(home, 'service'), 'shanghai', 'single');
  await expect(locate()).rejects.toThrow(`There are 2 running daemons: ${mine}, ${service}.`);
});

it('finds none if none is running', async () => {
  await expect(locate()).rejects.toThrow('No daemon answers');
});

describe('among several daemons', () => {
  const several = { code: 'control.several' };

  it('takes the leader of one site, unless the command changes one daemon', async () => {
    await run(own('a'), 'beijing', 'follower');
    const leader = await run(own('b'), 'beijing', 'leader');
    await run(own('c'), 'beijing', 'follower');
    expect(await locate()).toEqual(controlAddress(leader));
    await expect(locate({ oneDaemon: true })).rejects.toMatchObject(several);
  });

  it('takes a replica that answers while no leader does', async () => {
    await run(own('a'), 'beijing', 'silent');
    const follower = await run(own('b'), 'beijing', 'follower');
    expect(await locate()).toEqual(controlAddress(follower));
  });

  it.each([
    ['replicas of two sites', 'leader', 'shanghai', 'leader'],
    ['a silent daemon of another site', 'leader', 'shanghai', 'silent'],
    ['two single syncers with one name', 'single', 'beijing', 'single'],
  ] as const)('asks which one is meant with %s', async (_, role, otherSite, otherRole) => {
    await run(own('a'), 'beijing', role);
    await run(own('b'), otherSite, otherRole);
    await expect(locate()).rejects.toMatchObject(several);
  });
});

it.each(['"~/here"', '$HOME/here', ' ~/here\r'])('reads %s as the daemon does', async (typed) => {
  const there = controlAddress(join(home, 'here'));
  expect(await locateDaemon(nobody, { HOME: home, SYNCER_DATA_DIR: typed }, '1')).toEqual(there);
  expect(await locateDaemon({ ...nobody, dataDir: typed }, { HOME: home }, '1')).toEqual(there);
});

it('takes the address of the page as the browser shows it', () => {
  expect(httpTransport('https://ops.example.com/beijing/#/overview').address).toBe(
    'https://ops.example.com/beijing',
  );
});
