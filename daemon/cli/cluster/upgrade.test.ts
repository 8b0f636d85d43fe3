// `syncer replicas upgrade` with commands that stand in for ssh and apt: the order, when it stops, and what it says.

import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { controlAddress } from '../../../proto/control/address.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { ClusterOperations, ReplicaRow } from '../../ha/operations.ts';
import type { FaultTolerance } from '../../ha/diagnosis.ts';
import { fixtureBackend, type FixtureBackend } from '../../api/control/backend.fixture.ts';
import { startControlServer, type ControlServer } from '../../api/control/server.ts';
import { systemClock } from '../../support/clock.ts';
import { runCli } from '../run-cli.ts';

let searchPath = process.env.PATH ?? '';
let folder: string;
let backend: FixtureBackend;
let server: ControlServer;
let leader: string;
let spare: FaultTolerance;
/** What happened, in order: hand-overs, and the lines that the commands write. */
const log = (): Promise<string> => readFile(join(folder, 'log'), 'utf8');

const names = ['one', 'two', 'three'];
const replicas = (): ReplicaRow[] =>
  names.map((node, index) => ({
    node,
    status: 'alive',
    etcd: 'started',
    // Only the first one is this machine.
    address: index === 0 ? '127.0.0.1:30191' : `[2001:db8::${index + 1}]:30191`,
    self: node === 'one',
    leads: node === leader,
    version: '0.2.0',
  }));

const operations: ClusterOperations = {
  view: () => ({
    leader: { node: leader, epoch: 7, lease: 'l', createdRevision: 3 },
    replicas: replicas(),
    etcd: { state: 'answering', detail: '', version: '3.6.1', members: 3, bytes: 1 },
    encryption: { encrypted: true, reason: 'none', nodes: [] },
    mapping: { state: 'following', detail: '', revision: 12, waiting: 0, unreadable: [] },
    problem: undefined,
    spare,
    leaderlessMs: undefined,
  }),
  async transferLeader() {
    const from = leader;
    leader = names.find((name) => name !== from) ?? '';
    await writeFile(join(folder, 'log'), `${from} hands over to ${leader}\n`, { flag: 'a' });
    return { from, to: leader };
  },
  remove: () => Promise.reject(new Error('not asked for')),
};

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'syncer-upgrade-'));
  backend = fixtureBackend(folder);
  server = await startControlServer(controlAddress(folder), backend);
  await mkdir(join(folder, 'bin'));
  await command('apt-get', 'for file; do :; done; echo "apt installs $(cat "$file")" >>$LOG');
  await command('sudo', 'exec "$@"');
  await command('ssh', 'echo "$1 gets $(cat)" >>$LOG; [ "$2" = "$INSTALL" ]');
});
beforeEach(async () => {
  await writeFile(join(folder, 'log'), '');
  await writeFile(join(folder, 'new.deb'), 'the package');
  backend.replicas = operations;
  leader = 'two';
  spare = { type: 'yes' };
});
afterAll(async () => {
  await server.stop();
  await rm(folder, { recursive: true });
});

async function command(name: string, script: string): Promise<void> {
  const file = join(folder, 'bin', name);
  await writeFile(file, `#!/bin/sh\n${script}\n`);
  await chmod(file, 0o755);
}

async function upgrade(...argv: string[]): Promise<{ code: number; out: string; error: string }> {
  let [out, error] = ['', ''];
  const code = await runCli(['replicas', 'upgrade', ...argv], {
    out: (text) => (out += text),
    error: (text) => (error += text),
    environment: {
      PATH: `${join(folder, 'bin')}${delimiter}${searchPath}`,
      LOG: join(folder, 'log'),
      SYNCER_DATA_DIR: folder,
    },
    isTerminal: false,
    columns: 80,
    rows: 24,
    // So that the waiting takes no time.
    clock: { ...systemClock, monotonicMs: () => systemClock.monotonicMs() * 100 },
    interrupt: new AbortController().signal,
  });
  return { code, out, error };
}

it(
  'passes the package to one machine after the other: the leader hands over first, this one is last',
  { tags: 'posix' },
  async () => {
    const { code, out, error } = await upgrade(join(folder, 'new.deb'), '--json');
    expect(error).toBe('');
    expect(code).toBe(exitCodes.ok);
    expect(await log()).toBe(
      '2001:db8::3 gets the package\ntwo hands over to one\n2001:db8::2 gets the package\n' +
        'one hands over to two\napt installs the package\n',
    );
    const { replicas: done } = JSON.parse(out) as { replicas: object[] };
    expect(done).toMatchObject([
      { node: 'three' },
      { node: 'two' },
      { node: 'one', version: '0.2.0' },
    ]);
  },
);

it('runs a server file instead of apt', { tags: 'posix' }, async () => {
  await writeFile(join(folder, 'new.run'), '#!/bin/sh\necho it ran >>$LOG');
  expect((await upgrade(join(folder, 'new.run'))).code).toBe(exitCodes.ok);
  expect(await log()).toMatch(/one hands over to two\nit ran\n$/);
});

it('stops at the first machine that fails, and says why', { tags: 'posix' }, async () => {
  const { code, error } = await upgrade('--run', 'echo $NODE >>$LOG; echo disk full >&2; exit 3');
  expect(code).toBe(exitCodes.failure);
  expect(error).toContain('The upgrade stopped at three: disk full');
  expect(await log()).toBe('three\n');
});

it(
  'waits for a replica that is away, and stops if it does not come back',
  { tags: 'posix' },
  async () => {
    const away = { type: 'members', answering: 2, members: 3 } as const;
    const running = upgrade('--run', 'echo $NODE >>$LOG');
    await expect.poll(log).toBe('three\n');
    spare = away;
    const { code, error } = await running;
    expect(code).toBe(exitCodes.failure);
    expect(error).toContain('2 of 3 etcd members answer');
    expect(await log()).toBe('three\n');
  },
);

it('says what to do on a system without sh', async () => {
  onTestFinished(() => void (searchPath = process.env.PATH ?? ''));
  searchPath = folder;
  const { code, error } = await upgrade('--run', 'echo $NODE >>$LOG');
  expect(code).toBe(exitCodes.failure);
  expect(error).toContain('there is no sh on the PATH');
});

it('begins nothing while a machine is missing, and without a package', async () => {
  spare = { type: 'already' };
  const refused = await upgrade('--run', 'echo $NODE >>$LOG');
  expect(refused.code).toBe(exitCodes.failure);
  expect(refused.error).toContain('would interrupt the site');
  expect((await upgrade()).code).toBe(exitCodes.usage);
  const missing = await upgrade(join(folder, 'none.deb'));
  expect(missing.code).toBe(exitCodes.notFound);
  expect(missing.error).toContain('none.deb');
  backend.replicas = undefined;
  expect((await upgrade('--run', 'true')).error).toContain('mode: single');
  expect(await log()).toBe('');
});
