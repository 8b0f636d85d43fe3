// A Nacos site of the last release, whose default is `copyType: ephemeral`, gets this version and its `per-service`.

import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../../e2e/sites.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { releasedMissing, releasedProgram } from '../../support/released-program.ts';
import { nacosMissing } from '../servers/servers.ts';
import { callV1, consumedAt } from './nacos-native.ts';
import { startNacos } from './nacos-server.ts';

const skipped = skipNote(nacosMissing ?? releasedMissing());
const patiently = { timeout: 90_000, interval: 250 };
/** A service changes its type within a minute of the start, if it does. */
const conversionMs = 70_000;

/** Nacos checks persistent instances by connecting to them. */
async function listen(): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => undefined).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

it.skipIf(skipped !== '')(`a caller misses no instance during an upgrade${skipped}`, async () => {
  const program = releasedProgram();
  const nacos = await startNacos();
  onTestFinished(() => nacos.close());
  const sites = await startSites('lab', 1);
  onTestFinished(() => sites.close());
  const [far] = sites.all as [Site];
  const dataDir = await mkdtemp(path.join(tmpdir(), 'syncer-'));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }));

  /** The ports that a caller has to find, by service. */
  const running: Record<string, number[]> = { 'only-copies': [], ephemeral: [], persistent: [] };
  const provide = async (serviceName: string): Promise<number> => {
    const port = await listen();
    const service = await far.applications.service({ serviceName });
    await far.applications.instance(service, { endpoints: [`rest://127.0.0.1:${port}`] });
    return port;
  };
  for (const name of ['ephemeral', 'persistent']) {
    const port = await listen();
    const metadata = JSON.stringify({
      'preserved.heart.beat.timeout': '900000',
      'preserved.ip.delete.timeout': '900000',
    });
    const query = { serviceName: name, ip: '127.0.0.1', port: `${port}`, metadata };
    const type = `ephemeral=${name === 'ephemeral'}`;
    await callV1(nacos.url, 'POST', `${new URLSearchParams(query).toString()}&${type}`);
    running[name]!.push(port);
  }
  for (const name of ['only-copies', 'ephemeral']) running[name]!.push(await provide(name));
  const rejected = await provide('persistent');

  const found = async (name: string): Promise<unknown[]> =>
    (await consumedAt(nacos.url, `serviceName=${name}&healthyOnly=true`)).map(({ port }) => port);
  const missing = async (): Promise<string[]> => {
    const lists = Object.entries(running).map(async ([name, ports]) => {
      const listed = await found(name);
      return ports.filter((port) => !listed.includes(port)).map((port) => `${name}:${port}`);
    });
    return (await Promise.all(lists)).flat();
  };
  const options: DaemonOptions = {
    cluster: 'north',
    dataDir,
    registries: [nacos.url],
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    join: [far.daemon.gossip],
    flags: ['--sc-plugin', 'nacos'],
  };
  let daemon = await startDaemon({ ...options, program });
  onTestFinished(async () => {
    await daemon.stop('SIGKILL');
  });
  await expect.poll(missing, patiently).toEqual([]);
  expect(await found('persistent')).not.toContain(rejected);

  const missed = new Set<string>();
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const caller = (async () => {
    while (!ended.signal.aborted) {
      for (const one of await missing().catch((error: unknown) => [String(error)])) missed.add(one);
      await wait(50);
    }
  })();
  expect(await daemon.stop()).toBe(0);
  daemon = await startDaemon(options);
  const converted = wait(conversionMs);
  // Only `per-service` gets a copy into a persistent service.
  await expect.poll(() => found('persistent'), patiently).toContain(rejected);
  running.persistent!.push(rejected);
  await converted;
  ended.abort();
  await caller;
  expect([...missed]).toEqual([]);
  for (const [name, ports] of Object.entries(running))
    expect(await found(name)).toHaveLength(ports.length);
});
