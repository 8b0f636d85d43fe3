import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { dataPath } from '../../store/data-dir/table.ts';
import { managedMachine } from './remote.fixture.ts';
import { startProblems } from './start-check.ts';

async function usedPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

it.each(['gossip.bind', 'rpc.bind', 'metrics.bind', 'ui.bind'])(
  'refuses a port in use for %s, and leaves the file',
  async (key) => {
    const { set, text } = managedMachine('{}\n');
    const problems = await set({ [key]: `127.0.0.1:${await usedPort()}` }, 'local');
    expect([problems, text()]).toEqual([[`listen.in-use ${key}`], '{}\n']);
  },
);

it('refuses a port in use for etcd, and one that only UDP uses for gossip', async () => {
  const { set } = managedMachine('mode: cluster\ngossip: { bind: "127.0.0.1:30190" }\n');
  expect(await set({ 'cluster.port': await usedPort() })).toEqual(['listen.in-use cluster.port']);
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  const bind = `127.0.0.1:${socket.address().port}`;
  expect(await set({ 'gossip.bind': bind }, 'local')).toEqual(['listen.in-use gossip.bind']);
});

it('refuses an address that the machine lacks, but not the port that the syncer has itself', async () => {
  const port = await usedPort();
  const { set } = managedMachine(`rpc: { bind: "127.0.0.1:${port}" }\n`);
  expect(await set({ 'rpc.bind': `192.0.2.1:${port}` })).toEqual(['listen.not-ours rpc.bind']);
  expect(await set({ 'rpc.bind': `0.0.0.0:${port}` })).toEqual([]);
});

it('checks for a command only a file with which a daemon has run here', async () => {
  const { load, access, dataDir } = managedMachine('{}\n');
  const after = access.withEdits([{ key: 'rpc.bind', value: '192.0.2.1:30191' }]);
  expect(await startProblems({ loaded: load() }, after)).toEqual([]);
  writeFileSync(dataPath(dataDir, 'site.json'), '{"clusterName":"own"}');
  expect(await startProblems({ loaded: load() }, after)).toMatchObject([
    { code: 'listen.not-ours' },
  ]);
});
