// A site is led to the registry of another one, which hides a service. Each syncer reaches its registry through a load
// balancer, which can be switched without closing a connection.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { httpProxy } from '../contract/faulty-proxy.ts';
import { startApplications } from '../support/application.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { daemonState } from '../support/daemon-state.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

const patience = { timeout: 60_000, interval: 200 };
const slow = { timeout: 240_000 };
const hidesSecret = { export: [{ match: { service: 'secret' }, action: 'exclude' }] };
const importsNothing = { import: [{ match: { service: '*' }, action: 'exclude' }] };

/** Starts a registry with one instance of each service. Their ids and addresses depend only on the name. */
async function registryWith(...services: string[]) {
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const applications = startApplications(registry.url);
  onTestFinished(() => applications.stop());
  const register = async (name: string): Promise<string> => {
    const wish = { serviceName: name, serviceId: name };
    const instance = { instanceId: name, endpoints: [`rest://${name}.test:80`] };
    return applications.instance(await applications.service(wish), instance);
  };
  for (const name of services) await register(name);
  const names = async (): Promise<string> =>
    (await readRegistry(registry.url)).instances
      .flatMap(({ endpoints }) =>
        endpoints.map((endpoint) => new URL(endpoint).hostname.split('.')[0]),
      )
      .sort()
      .join(' ');
  return { url: registry.url, register, names };
}

async function siteAt(cluster: string, url: string, rules: object, first?: { daemon: TestDaemon }) {
  const dataDir = await mkdtemp(join(tmpdir(), `syncer-${cluster}-`));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true, maxRetries: 5 }));
  const balancer = { target: url };
  const proxy = await httpProxy(() => balancer.target);
  onTestFinished(() => proxy.close());
  const settings = { 'registry.addresses': proxy.url, rules, reach: { try: ['off'] } };
  await writeFile(join(dataDir, 'settings.yaml'), JSON.stringify(settings));
  const ports = { gossipPort: await freePort(), rpcPort: await freePort() };
  const start = async (address?: string): Promise<TestDaemon> => {
    const daemon = await startDaemon({
      cluster,
      dataDir,
      ...ports,
      registries: [address ?? ''],
      ...(first && { join: [first.daemon.gossip] }),
      wrap: (words) =>
        words.filter(
          (word, at) => address !== undefined || ![word, words[at - 1]].includes('--sc-addr'),
        ),
    });
    onTestFinished(async () => {
      await daemon.stop('SIGKILL');
    });
    return daemon;
  };
  const site = {
    balancer,
    daemon: await start(),
    run: (...words: string[]) => askSyncer(dataDir, words),
    /** With `address`, a flag overrides the file. */
    async startAgain(address?: string): Promise<void> {
      site.daemon = await start(address);
    },
    /** Returns the values of the condition that says so, as text. */
    async refusal(): Promise<string | undefined> {
      const { summary } = await daemonState(dataDir);
      const found = summary?.conditions.find(({ code }) => code === 'registry-replaced');
      return found && JSON.stringify(found.text);
    },
  };
  return site;
}

/** Three sites in sync. Guangzhou only imports. */
async function threeSites(rulesOfBeijing: object = {}) {
  const [b, s, g] = await Promise.all([
    registryWith('orders', 'secret'),
    registryWith('cart', 'stock'),
    registryWith(),
  ]);
  const guangzhou = await siteAt('guangzhou', g.url, {});
  const [beijing, shanghai] = await Promise.all([
    siteAt('beijing', b.url, { ...hidesSecret, ...rulesOfBeijing }, guangzhou),
    siteAt('shanghai', s.url, {}, guangzhou),
  ]);
  await expect.poll(g.names, patience).toBe('cart orders stock');
  await expect.poll(s.names, patience).toBe('cart orders stock');
  return { b, s, g, beijing, shanghai, guangzhou };
}

it('refuses the setting, and holds a site while its load balancer is wrong', slow, async () => {
  const { b, s, g, beijing, shanghai } = await threeSites();
  const refused = await shanghai.run('config', 'set', '--yes', `registry.addresses=${b.url}`);
  expect(refused.code).not.toBe(0);
  expect(refused.out + refused.error).toMatch(/is\s+the\s+registry\s+of\s+beijing/);

  shanghai.balancer.target = b.url;
  await expect.poll(shanghai.refusal, patience).toContain('beijing');
  expect((await shanghai.run('status')).out).toMatch(/lead\s+to\s+the\s+registry\s+of\s+beijing/);
  await b.register('later');
  await expect.poll(g.names, patience).toBe('cart later orders stock');
  expect(await b.names()).toBe('cart later orders secret stock');
  expect(await beijing.refusal()).toBeUndefined();

  shanghai.balancer.target = s.url;
  await s.register('tax');
  await expect.poll(g.names, patience).toBe('cart later orders stock tax');

  // The same registry under another address is no mistake.
  expect((await shanghai.run('config', 'set', '--yes', `registry.addresses=${s.url}`)).code).toBe(
    0,
  );
  await shanghai.daemon.stop();
  await shanghai.startAgain();
  await s.register('vat');
  await expect.poll(g.names, patience).toBe('cart later orders stock tax vat');
});

it(
  'holds a site with a wrong flag while the other is offline, until a person accepts',
  slow,
  async () => {
    const { b, g, beijing, shanghai } = await threeSites(importsNothing);
    await expect
      .poll(
        async () =>
          (await shanghai.run('config', 'set', '--dry-run', `registry.addresses=${b.url}`)).code,
        patience,
      )
      .not.toBe(0);
    await Promise.all([beijing.daemon.stop(), shanghai.daemon.stop()]);
    await shanghai.startAgain(b.url);
    await expect.poll(shanghai.refusal, patience).toContain('beijing');

    await shanghai.daemon.stop();
    await Promise.all([beijing.startAgain(), shanghai.startAgain(b.url)]);
    await expect.poll(shanghai.refusal, patience).toContain('beijing');
    await b.register('later');
    await expect.poll(g.names, patience).toBe('cart later orders stock');
    expect(await b.names()).toBe('later orders secret');

    expect((await shanghai.run('accept')).code).toBe(0);
    await expect.poll(g.names, patience).toContain('secret');
    expect([await beijing.refusal(), await shanghai.refusal()]).toEqual([undefined, undefined]);
  },
);

it(
  'holds a new site on a taken registry, but not one whose registry only has the same contents',
  slow,
  async () => {
    const { b, g, beijing, guangzhou } = await threeSites(importsNothing);
    const intruder = await siteAt('wuhan', b.url, {}, guangzhou);
    await expect.poll(intruder.refusal, patience).toContain('beijing');

    await beijing.daemon.stop();
    const second = await siteAt('xian', b.url, {}, guangzhou);
    await expect.poll(second.refusal, patience).toContain('beijing');
    expect(await g.names()).toBe('cart orders stock');
    expect(await b.names()).toBe('orders secret');

    await beijing.startAgain();
    await b.register('later');
    await expect.poll(g.names, patience).toContain('later');
    const twin = await registryWith('orders', 'secret', 'extra');
    const edge = await siteAt('edge', twin.url, hidesSecret, guangzhou);
    await expect.poll(g.names, patience).toBe('cart extra later orders stock');
    expect([await edge.refusal(), await beijing.refusal()]).toEqual([undefined, undefined]);
    // It has asked Beijing for the proof.
    expect((await readRegistry(b.url)).instances.map(({ hostName }) => hostName)).toContain(
      'syncer-canary',
    );
  },
);
