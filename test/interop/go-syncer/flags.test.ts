// Starts a real Go syncer and then ours with one command line, and compares what each is in the pool.

import { createPrivateKey, hash } from 'node:crypto';
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type ExpectStatic } from 'vitest';
import { testAuthority } from '../../support/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { goSyncerUnavailable, startGoSyncer, type GoVersion } from '../../support/go-syncer.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { run } from './flags-program.ts';
import { startSite } from './replace-sites.ts';

const host = '127.0.0.2';
const patiently = { timeout: 90_000, interval: 1_000 };
const place = async (): Promise<string> => `${host}:${await freePort(host)}`;
const workingDirectory = () => mkdtempDisposable(join(tmpdir(), 'go-flags-'));

function hashOf(directory: string): string {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => statSync(join(directory, name)).isFile());
  return files.map((name) => `${name} ${hash('sha1', readFileSync(join(directory, name)))}`).join();
}

/** Writes a certificate into the Go syncer's default folder, and returns the file of its key. */
function writeCertificates(directory: string, names: readonly string[]): string {
  const { caFile, certFile, keyFile } = testAuthority(directory, 'pool', 'rsa').issue('own', names);
  mkdirSync(join(directory, 'certs'));
  const files = { 'trust.cer': caFile, 'server.cer': certFile, 'server_key.pem': keyFile };
  for (const [name, file] of Object.entries(files))
    copyFileSync(file, join(directory, 'certs', name));
  return join(directory, 'certs', 'server_key.pem');
}

/** Returns the member at a gossip address as `witness` sees it, once it is alive and of that program. */
async function seen(expect: ExpectStatic, witness: TestDaemon, gossip: string, isOurs: boolean) {
  const look = async () => {
    const { members } = JSON.parse((await runSyncer(witness.dataDir, ['members', '--json'])).out);
    const found = members.find(
      ({ address, port, status, tags }: any) =>
        `${address}:${port}` === gossip && status === 'alive' && 'syncer-api' in tags === isOurs,
    );
    const {
      'syncer-cluster-name': site,
      'syncer-rpc-port': rpc,
      'syncer-tls-enabled': tls,
    } = found?.tags ?? {};
    return found && { node: found.name, site, rpc, tls };
  };
  await expect.poll(look, patiently).toBeDefined();
  return look();
}

/** Nothing listens there. Their order and the slash are part of the default name of the site. */
const registries = async (): Promise<string> =>
  `http://127.0.0.3:${await freePort('127.0.0.3')}/,http://${await place()}`;

const commandLines: Record<
  GoVersion,
  (directory: string, gossip: string, seed: string) => Promise<string[]>
> = {
  async '1.3'(directory, gossip, seed) {
    const file =
      'join_addr: 127.0.0.9:1\ntls_config: { enabled: true }\nservicecenter: { tls_config: {} }\n';
    writeFileSync(join(directory, 'go.yaml'), file);
    return [
      ...[`--sc-addr=${await registries()}`, 'daemon', '--config', 'go.yaml', '--mode', 'signle'],
      ...['--bind-addr', gossip, '--rpc-addr', await place(), '--join-addr', seed],
      ...['--cluster-port', String(await freePort(host)), '--cluster-name='],
    ];
  },
  async '1.4'(directory, gossip, seed) {
    const file = `mode: signle
dataDir: ./state/
listener: { bindAddr: '${gossip}', peerAddr: '${await place()}', tlsMount: { enabled: true, name: own } }
join: { enabled: false, address: '${seed}' }
tlsConfigs: [{ name: own, caFile: certs/trust.cer, certFile: certs/server.cer, keyFile: certs/server_key.pem }]
`;
    writeFileSync(join(directory, 'go.yaml'), file);
    return [
      'daemon',
      '--config=go.yaml',
      '--registry',
      await registries(),
      '--rpc-addr',
      await place(),
    ];
  },
};

it.concurrent.for([
  ['1.3', 'syncer-data', 'true'],
  ['1.4', 'state', 'false'],
] as const)(
  'is the same member as the Go syncer %s, also at its second start',
  { timeout: 240_000 },
  async ([version, data, tls], { expect, skip }) => {
    const missing = goSyncerUnavailable(version);
    if (missing !== undefined) skip(missing);
    await using stack = new AsyncDisposableStack();
    const { path: directory } = stack.use(await workingDirectory());
    const witness = await startDaemon({
      cluster: 'witness',
      registries: [`http://${await place()}`],
    });
    stack.defer(async () => {
      await witness.stop();
    });
    writeCertificates(directory, [`IP:${host}`]);
    const gossip = await place();
    const args = await commandLines[version](directory, gossip, witness.gossip);
    const go = stack.use(run(version, args, directory));
    const before = await seen(expect, witness, gossip, false);
    expect(before).toMatchObject({ site: expect.stringMatching(/^[\da-f]{32}$/), tls });

    await expect.poll(() => go.output, patiently).toContain('Handle Tick');
    const early = run('ours', args, directory);
    expect([await early.closed, early.output]).toEqual([
      75,
      expect.stringContaining('still running'),
    ]);
    await go.stop('SIGKILL');
    const files = hashOf(join(directory, data));
    const noEtcd = run('ours', [...args, '--mode', 'cluster', '--etcd-bin', './none'], directory);
    expect([await noEtcd.closed, noEtcd.output]).toEqual([
      78,
      expect.stringContaining('no etcd program'),
    ]);
    for (let start = 0; start < 2; start++) {
      await using ours = run('ours', args, directory);
      await expect.poll(() => ours.output, patiently).toContain('ready');
      expect(await seen(expect, witness, gossip, true)).toEqual(before);
    }
    expect(hashOf(join(directory, data))).toBe(files);
  },
);

it.concurrent('rightly gives no effect to the passphrase of 1.3', async ({ expect, skip }) => {
  const missing = goSyncerUnavailable('1.3');
  if (missing !== undefined) skip(missing);
  await using directory = await workingDirectory();
  const keyFile = writeCertificates(directory.path, [`IP:${host}`]);
  const form = {
    type: 'pkcs1',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'sesame',
  } as const;
  writeFileSync(keyFile, createPrivateKey(readFileSync(keyFile)).export(form));
  const args = await commandLines['1.3'](directory.path, await place(), await place());
  const file =
    'tls_config: { enabled: true, passphrase: sesame }\nservicecenter: { tls_config: {} }\n';
  writeFileSync(join(directory.path, 'go.yaml'), file);
  await using go = run('1.3', args, directory.path);
  await expect.poll(() => go.output, patiently).toContain('decrypt key file');
}, 90_000);

it.concurrent('keeps the TLS of 1.3, with certificates that nobody could verify', async ({
  expect,
  skip,
}) => {
  const missing = goSyncerUnavailable('1.3') ?? registryUnavailable('servicecenter');
  if (missing !== undefined) skip(missing);
  await using stack = new AsyncDisposableStack();
  const close = (part: { close(): Promise<void> }): Promise<void> => part.close();
  const startPair = async (cluster: string, seed?: string) => {
    const site = stack.adopt(await startSite('servicecenter', cluster), close);
    const options = { version: '1.3', cluster, registry: site.url } as const;
    const go = stack.adopt(await startGoSyncer({ ...options, ...(seed && { join: seed }) }), close);
    await go.stop('SIGKILL');
    writeCertificates(go.directory, ['DNS:elsewhere']);
    const file = 'tls_config: { enabled: true }\nservicecenter: { tls_config: {} }\n';
    writeFileSync(join(go.directory, 'go.yaml'), file);
    const start = (which: '1.3' | 'ours') =>
      stack.use(run(which, [...go.args, '--config', 'go.yaml'], go.directory));
    return { site, gossip: go.gossip, start };
  };
  const north = await startPair('north');
  const south = await startPair('south', north.gossip);
  const cross = async (address: string): Promise<void> => {
    for (const { site } of [north, south]) await site.register(address);
    for (const [here, there] of [
      [north, south],
      [south, north],
    ] as const) {
      await expect
        .poll(() => here.site.list(there.site), patiently)
        .toContainEqual(expect.objectContaining({ host: address }));
    }
  };
  const first = north.start('ours');
  await expect.poll(() => first.output, patiently).toContain('ready');
  const go = south.start('1.3');
  await cross('10.0.0.1');
  await go.stop();
  south.start('ours');
  await cross('10.0.0.2');
}, 300_000);
