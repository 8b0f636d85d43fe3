// Everything that crosses the border of the daemon's bundle works in the program as the packages ship it: outside the
// checkout, with only its production packages, in a folder whose path needs escaping in a URL.

import { execFile } from 'node:child_process';
import { globSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { copyProductionTree, sqliteAddon } from '../../build/package/production-tree.ts';
import { thisMachine } from '../../build/package/target.ts';
import { readMappingFile } from '../../daemon/store/sqlite/mapping-file.ts';
import { exitCodes } from '../../proto/errors.ts';
import { startApplications } from '../support/application.ts';
import { testAuthority } from '../support/certificates.ts';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { serverProcess } from '../support/server-process.ts';
import { syncerProgram } from '../support/syncer-program.ts';

const run = promisify(execFile);
const root = path.join(import.meta.dirname, '../..');
const limitMs = 90_000;
const endpoint = 'rest://10.10.0.1:8080';

let folder: string;
let program: string;
/** A site with one instance. */
let origin: TestDaemon;

beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer 同步 #'));
  const daemon = path.join(folder, 'daemon');
  await cp(path.dirname(syncerProgram), daemon, { recursive: true });
  await copyProductionTree(root, path.join(daemon, 'node_modules'));
  program = path.join(daemon, 'index.js');

  const registry = await startRegistry('lab');
  const applications = startApplications(registry.url);
  const serviceId = await applications.service({ serviceName: 'orders' });
  await applications.instance(serviceId, { endpoints: [endpoint] });
  origin = await startDaemon({ program, cluster: 'origin', registries: [registry.url] });
  return async () => {
    applications.stop();
    await origin.stop();
    await registry.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  };
}, 200_000);

async function syncer(...words: readonly string[]): Promise<any> {
  const { stdout } = await run(process.execPath, [program, ...words, '--json'], {
    cwd: folder,
    env: cleanEnvironment(),
  });
  return JSON.parse(stdout);
}

/** Starts a site that follows `origin`, with these settings in its file. */
async function startSite(cluster: string, settings: object): Promise<TestDaemon> {
  const config = path.join(folder, `${cluster}.yaml`);
  await writeFile(config, JSON.stringify(settings));
  const registry = await startRegistry('lab');
  const daemon = await startDaemon({
    program,
    cluster,
    registries: [registry.url],
    join: [origin.gossip],
    dataDir: path.join(folder, cluster),
    flags: ['--config', config],
  });
  onTestFinished(async () => {
    await daemon.stop();
    await registry.close();
  });
  return daemon;
}

const untilMapped = ({ dataDir }: TestDaemon) =>
  poll(() => readMappingFile(dataDir)?.find(({ cluster }) => cluster === 'origin'), limitMs);

it('fills its compile cache, and starts although that is damaged', async () => {
  const cache = path.join(folder, 'cache');
  const env = { NODE_COMPILE_CACHE: undefined, XDG_CACHE_HOME: cache, LOCALAPPDATA: cache };
  const start = () =>
    startDaemon({ program, cluster: 'cached', registries: ['http://127.0.0.1:1'], env });
  await (await start()).stop();
  const entries = globSync('*/*/*/*', { cwd: cache }).map((name) => path.join(cache, name));
  expect(entries.length).toBeGreaterThan(10);
  for (const entry of entries) await writeFile(entry, (await readFile(entry)).fill(0, 64));
  expect(await (await start()).stop()).toBe(0);
});

it('gossips in one worker, and stores the mapping with better-sqlite3 in another', async () => {
  const site = await startSite('single', {});
  await untilMapped(site);
  const { results } = await syncer('doctor', '--data-dir', site.dataDir);
  expect(results).toContainEqual(expect.objectContaining({ id: 'store', status: 'ok' }));
});

it('explains a system that can load neither library of SQLite', async () => {
  const daemon = path.join(folder, 'incompatible');
  await cp(path.dirname(program), daemon, { recursive: true });
  await writeFile(path.join(daemon, 'node_modules', sqliteAddon(thisMachine())), 'not a library');
  const start = ['--no-experimental-sqlite', path.join(daemon, 'index.js')];
  const words = ['daemon', '--data-dir', path.join(folder, 'unused'), '--lang', 'en'];
  await expect(
    run(process.execPath, [...start, ...words], { env: cleanEnvironment() }),
  ).rejects.toMatchObject({
    code: exitCodes.system,
    stderr: expect.stringMatching(/SQLite cannot be loaded[^]*official\sbuild/),
  });
});

it('runs an external driver in a worker, with the kit that it brings', async () => {
  const driver = path.join(folder, 'driver');
  await cp(path.join(root, 'daemon/driver-kit/examples/file-driver'), driver, { recursive: true });
  // The example's own dependency. The kit is not installed.
  await cp(path.join(root, 'node_modules/yaml'), path.join(driver, 'node_modules/yaml'), {
    recursive: true,
  });
  const file = path.join(folder, 'endpoints.yaml');
  await writeFile(file, 'services: []\n');
  await startSite('external', {
    registry: { kind: path.join(driver, 'driver.ts'), options: { file } },
  });
  await expect
    .poll(() => readFile(`${file}.copies.json`, 'utf8'), { timeout: limitMs })
    .toContain(endpoint);
});

it(
  'leads in cluster mode with etcd3, at an etcd that requires TLS',
  { tags: ['etcd', 'posix'] },
  async () => {
    const files = testAuthority(folder).issue('etcd', ['DNS:localhost', 'IP:127.0.0.1']);
    const url = `https://127.0.0.1:${await freePort()}`;
    const peer = `http://127.0.0.1:${await freePort()}`;
    const etcd = serverProcess('etcd', limitMs);
    onTestFinished(() => etcd.close());
    await etcd.start({
      command: [
        'etcd',
        ...['--data-dir', path.join(folder, 'etcd'), '--initial-cluster', `default=${peer}`],
        ...['--listen-client-urls', url, '--advertise-client-urls', url],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--client-cert-auth', '--trusted-ca-file', files.caFile],
        ...['--cert-file', files.certFile, '--key-file', files.keyFile],
      ],
      // The daemon waits for it.
      isReady: async () => true,
    });
    const etcdTls = { ca: files.caFile, cert: files.certFile, key: files.keyFile };
    const site = await startSite('replica', { mode: 'cluster', cluster: { etcd: [url], etcdTls } });
    // In cluster mode, a mapping reaches SQLite only after etcd has it.
    await untilMapped(site);
    expect(await syncer('replicas', 'status', '--data-dir', site.dataDir)).toMatchObject({
      leader: site.node,
    });
  },
);
