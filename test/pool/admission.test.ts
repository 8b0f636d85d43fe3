// The classic start with real daemons: who gets into an open pool by itself, and who waits for an operator.

import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'vitest';
import { startApplications } from '../support/application.ts';
import { copiesIn } from '../support/copies-in.ts';
import { daemonState } from '../support/daemon-state.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { skipNote } from '../support/missing.ts';
import { createNetwork, hostsUnavailable, type Host } from '../support/netns.ts';
import { startRegistry } from '../support/registry.ts';
import { releasedProgram } from '../support/released-program.ts';
import { askSyncer } from '../support/run-syncer.ts';

const patiently = { timeout: 90_000, interval: 250 };
const publicNetwork = '198.51.100';

/** Creates machines that reach each other. The last `strangers` of them speak from a public address. */
async function createSites<const Name extends string>(
  test: TestContext,
  names: readonly Name[],
  strangers: number,
) {
  const network = createNetwork(names.length);
  const directory = await mkdtemp(join(tmpdir(), 'syncer-admission-'));
  test.onTestFinished(async () => {
    network.close();
    await rm(directory, { recursive: true, force: true });
  });
  const create = async (host: Host, at: number) => {
    const cluster = names[at]!;
    const ip = (words: string) => execFileSync('ip', ['-n', host.name, ...words.split(' ')]);
    const isPublic = at >= names.length - strangers;
    const address = isPublic ? `${publicNetwork}.${60 + at}` : host.address;
    if (isPublic) ip(`addr add ${address}/32 dev eth0`);
    ip(`route add ${publicNetwork}.0/24 dev eth0 src ${address}`);
    for (const other of network.hosts.filter((one) => one !== host))
      ip(`route add ${other.address} dev eth0 src ${address}`);
    const registry = await startRegistry('lab', { host: host.address, wrap: host.wrap });
    const applications = startApplications(registry.url);
    const register = async (serviceName: string) =>
      applications.instance(await applications.service({ serviceName }));
    await register(`of-${cluster}`);
    const dataDir = join(directory, cluster);
    let daemon: TestDaemon | undefined;
    test.onTestFinished(async () => {
      await daemon?.stop();
      applications.stop();
      await registry.close();
    });
    const site = {
      address,
      register,
      gossip: `${address}:30190`,
      copies: () => copiesIn(registry.url),
      ask: (...words: string[]) => askSyncer(dataDir, words),
      /** Returns `code subject` of each. */
      async conditions() {
        const { summary } = await daemonState(dataDir);
        return summary!.conditions.map(({ code, subject }) => `${code} ${subject}`);
      },
      async start(more: Partial<DaemonOptions> = {}) {
        await daemon?.stop();
        const place = { host: address, gossipPort: 30190, rpcPort: 30191, wrap: host.wrap };
        daemon = await startDaemon({
          cluster,
          registries: [registry.url],
          dataDir,
          ...place,
          ...more,
        });
      },
    };
    return [cluster, site] as const;
  };
  const sites = await Promise.all(network.hosts.map(create));
  return Object.fromEntries(sites) as Record<Name, (typeof sites)[number][1]>;
}

const skipped = skipNote(hostsUnavailable());

describe.skipIf(skipped !== '')(`an open pool${skipped}`, { timeout: 300_000 }, () => {
  it('exchanges nothing with a public address until an operator accepts it', async (test) => {
    const { expect } = test;
    const { beijing, shanghai, far } = await createSites(test, ['beijing', 'shanghai', 'far'], 1);
    await beijing.start();
    await Promise.all([shanghai, far].map((site) => site.start({ join: [beijing.gossip] })));
    const copies = () => Promise.all([beijing, shanghai, far].map((site) => site.copies()));
    await expect.poll(copies, patiently).toEqual([1, 1, 0]);
    for (const site of ['beijing', 'shanghai'])
      await expect.poll(far.conditions, patiently).toContain(`peer-not-admitting ${site}`);
    await expect.poll(shanghai.conditions, patiently).toContain('member-waits far');
    expect((await beijing.ask('status')).out).toContain(`far at ${far.address} waits`);
    expect((await beijing.ask('status', '--check')).code).toBe(1);
    expect((await beijing.ask('members')).out).toContain(far.address);
    const query = JSON.parse((await far.ask('query', 'of-beijing', '--json')).out);
    expect(query).toMatchObject({ answers: [], silent: ['beijing', 'shanghai'] });
    expect((await shanghai.ask('query', 'of-beijing')).out).toContain('rest://');
    expect(await copies()).toEqual([1, 1, 0]);

    expect((await beijing.ask('accept', 'far')).out).toContain(far.address);
    await expect.poll(copies, patiently).toEqual([2, 1, 1]);
    await beijing.start();
    await far.register('later');
    await expect.poll(copies, patiently).toEqual([3, 1, 1]);
    expect(await beijing.conditions()).not.toContain('member-waits far');
  });

  it.for([
    ['its registry needs a login', { SYNCER_REGISTRY_CREDENTIALS_TOKEN: 'secret' }],
    ['it advertises a load balancer', { SYNCER_RPC_ADVERTISE_ADDR: '192.0.2.9:443' }],
  ] as const)('lets a private address wait where %s', async ([, env], test) => {
    const { expect } = test;
    const { beijing, near } = await createSites(test, ['beijing', 'near'], 0);
    await beijing.start({ env });
    await near.start({ join: [beijing.gossip] });
    await expect.poll(beijing.conditions, patiently).toContain('member-waits near');
    expect([await beijing.copies(), await near.copies()]).toEqual([0, 0]);
    // An address that the operator has typed needs no further decision.
    await beijing.start({ env, join: [near.gossip] });
    await expect.poll(beijing.copies, patiently).toBe(1);
    await expect.poll(near.copies, patiently).toBe(1);
  });

  it('keeps the peers of 0.5.0 at the upgrade, and admits no new one', async (test) => {
    const { expect } = test;
    const { beijing, known, far } = await createSites(test, ['beijing', 'known', 'far'], 2);
    await beijing.start({ program: releasedProgram() });
    await known.start({ program: releasedProgram(), join: [beijing.gossip] });
    await expect.poll(beijing.copies, patiently).toBe(1);
    await beijing.start();
    await far.start({ join: [beijing.gossip] });
    await known.register('later');
    await expect.poll(beijing.conditions, patiently).toContain('member-waits far');
    await expect.poll(beijing.copies, patiently).toBe(2);
    expect(await far.copies()).toBe(0);
  });
});
