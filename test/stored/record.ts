// Runs a release, and saves what it has stored as a fixture: node test/stored/record.ts VERSION COMMIT
// Under `faketime -f -400d`, the fixture is old from the start, so its test cannot begin to fail with time.

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { stringify } from 'yaml';
import { startLabRegistry, type LabRegistry } from '../../daemon/lab/lab.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { startApplications } from '../support/application.ts';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { copiesIn } from '../support/copies-in.ts';
import { startDaemon } from '../support/daemon.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { poll } from '../support/poll.ts';
import { releasedProgram } from '../support/released-program.ts';
import { encode, fixtureFolder, readFiles, readLab, type Fixture } from './fixture.ts';

const [version = '', commit = ''] = process.argv.slice(2);
const program = releasedProgram(commit);
const isClosed = !commit.startsWith('141988c');
const hasLevels = version >= '0.3.0';

await using stack = new AsyncDisposableStack();
const folder = mkdtempSync(path.join(tmpdir(), 'syncer-'));
stack.defer(() => rmSync(folder, { recursive: true }));

/** The gossip port through which the next daemons join an open pool. */
let joinPort = isClosed ? undefined : 9111;

/** The ports are below those of other tests, because a daemon dials the addresses that it has stored. */
async function startSite(cluster: string, port: number, settings?: object, ofSite?: LabRegistry) {
  const lab = ofSite ?? (await startLabRegistry({ port }));
  if (ofSite === undefined) stack.defer(() => lab.close());
  const applications = startApplications(lab.url);
  stack.defer(() => applications.stop());
  const dataDir = path.join(folder, `${port}`);
  mkdirSync(dataDir, { mode: 0o700 });
  const file = path.join(dataDir, 'settings.yaml');
  if (settings !== undefined) {
    const answers = { clusterName: cluster, registry: { addresses: [lab.url] } };
    writeFileSync(file, stringify({ ...answers, ...settings }));
  }
  const daemon = await startDaemon({
    program,
    cluster,
    node: `${cluster}-${ofSite === undefined ? 1 : port}`,
    dataDir,
    registries: [lab.url],
    gossipPort: port + 1,
    rpcPort: port + 2,
    ...(joinPort !== undefined && { join: [`127.0.0.1:${joinPort}`] }),
    flags: settings === undefined ? [] : ['--config', file],
  });
  stack.defer(async () => {
    await daemon.stop('SIGKILL');
  });
  return {
    daemon,
    lab,
    async ask(line: string): Promise<Record<'code' | 'secret', string>> {
      const words = [program, ...line.split(' '), '--json', '--data-dir', dataDir];
      const env = cleanEnvironment();
      const { stdout } = await promisify(execFile)(process.execPath, words, { env });
      return JSON.parse(stdout) as Record<'code' | 'secret', string>;
    },
    async register(serviceName: string, ...hosts: readonly string[]): Promise<void> {
      const service = await applications.service({ serviceName });
      const healthCheck = { mode: 'push', interval: 600, times: 3 };
      for (const host of hosts)
        await applications.instance(service, { endpoints: [`rest://${host}:80`], healthCheck });
    },
    hasCopies: (count: number) =>
      poll(async () => (await copiesIn(lab.url)) === count || undefined, 90_000),
    stored: async () => ({ files: readFiles(dataDir), registry: await readLab(lab.url) }),
  };
}

const ofWizard = {
  ...(hasLevels && { compatibility: version }),
  rules: { export: [{ match: { service: 'private' }, action: 'exclude' }] },
};
const beijing = await startSite('beijing', 9110, ofWizard);
const shanghai = await startSite('shanghai', 9120);
let tokens: Fixture['tokens'];
if (isClosed) {
  const expelled = await startSite('lab-1', 9130);
  for (const guest of [shanghai, expelled])
    await guest.ask(`join ${(await beijing.ask('invite')).code}`);
  await beijing.ask('expel lab-1 --yes');
  await expelled.daemon.stop('SIGKILL');
  const create = async (name: string): Promise<string> =>
    (await beijing.ask(`token create --name ${name} --role operator`)).secret;
  tokens = { kept: await create('kept'), revoked: await create('revoked') };
  await beijing.ask(`token ${hasLevels ? 'revoke' : 'withdraw'} revoked`);
}
await beijing.register('private', '10.1.0.9');
await beijing.register('orders', '10.1.0.1', '10.1.0.2');
await shanghai.register('billing', '10.2.0.1', '10.2.0.2');
await Promise.all([beijing.hasCopies(2), shanghai.hasCopies(2)]);
await shanghai.ask('pause beijing');
await beijing.register('late', '10.1.0.3');
await Promise.all([beijing.daemon.stop(), shanghai.daemon.stop()]);

async function recordReplicas(): Promise<Fixture['replicas']> {
  const member = await startLoneEtcd(path.join(folder, 'etcd'));
  stack.defer(() => member.stop());
  const etcd = createEtcdClient({ endpoints: [member.clientUrl] });
  stack.defer(() => etcd.close());
  joinPort = 9141;
  const far = await startSite('shanghai', 9140);
  const settings = { ...ofWizard, mode: 'cluster', cluster: { etcd: [member.clientUrl] } };
  const first = await startSite('beijing', 9150, settings);
  const others = await Promise.all(
    [9160, 9170].map((port) => startSite('beijing', port, settings, first.lab)),
  );
  await first.register('orders', '10.1.0.1');
  await far.register('billing', '10.2.0.1', '10.2.0.2');
  await Promise.all([first.hasCopies(2), far.hasCopies(1)]);
  await first.ask('pause shanghai');
  await Promise.all([first, ...others].map(({ daemon }) => daemon.stop()));
  const lasting = (await etcd.read('/')).entries.filter(({ lease }) => lease === '0');
  return {
    etcd: Object.fromEntries(lasting.map(({ key, value }) => [key, encode(Buffer.from(value))])),
    registry: await readLab(first.lab.url),
  };
}

const fixture: Fixture = {
  beijing: await beijing.stored(),
  shanghai: await shanghai.stored(),
  ...(tokens && { tokens }),
  replicas: await recordReplicas(),
};
const name = `${version}-${commit.slice(0, 7)}.json`;
writeFileSync(path.join(fixtureFolder, name), `${JSON.stringify(fixture, undefined, 1)}\n`);
