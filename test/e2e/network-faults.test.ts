// Cut network cables, in one direction or both, between virtual hosts.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { startApplications } from '../support/application.ts';
import { compareSites } from '../support/checker/compare.ts';
import { watchByHistory } from '../support/checker/nothing-goes.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startSharedClock, type TestClock } from '../support/clock/shared-clock.ts';
import { startDaemon } from '../support/daemon.ts';
import { createNetwork, hostsUnavailable, type Host } from '../support/netns.ts';
import { poll, pollFastForwarding } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';

const nightly = process.env.TEST_NIGHTLY === '1';
const cutMs = nightly ? 120_000 : 20_000;

const cuts = [
  ['in both directions', true, true],
  ['from the second to the first', false, true],
  ...(nightly ? ([['from the first to the second', true, false]] as const) : []),
] as const;

it(
  'while a cable is cut, nothing vanishes, and all is in sync once it is mended',
  { timeout: cuts.length * (180_000 + cutMs) },
  async (context) => {
    const { expect, onTestFinished } = context;
    const reason = hostsUnavailable();
    if (reason !== undefined) context.skip(reason);
    const network = createNetwork(2);
    onTestFinished(() => network.close());
    const clock = await startSharedClock();
    onTestFinished(() => clock.close());
    const hosts = network.hosts as readonly [Host, Host];
    const first = await startSite(context, clock, 'beijing', hosts[0]);
    const second = await startSite(context, clock, 'shanghai', hosts[1], first.daemon.gossip);
    const sites = [first, second];
    const isInSync = async (): Promise<true> => {
      const read = await Promise.all(
        sites.map(async ({ cluster, url }) => ({ cluster, content: await readRegistry(url) })),
      );
      expect(compareSites(read)).toEqual([]);
      return true;
    };
    await poll(isInSync, 90_000, 250);
    for (const { url } of sites) expect((await readRegistry(url)).instances).toHaveLength(12);

    for (const [index, [name, there, back]] of cuts.entries()) {
      const watched = await watchByHistory(sites);
      if (there) network.cut(hosts[0], hosts[1]);
      if (back) network.cut(hosts[1], hosts[0]);
      await clock.pass(cutMs / 2);
      const late = await first.applications.service({ serviceName: `during-cut-${index}` });
      await first.applications.instance(late);
      await clock.pass(cutMs / 2);
      if (there) network.heal(hosts[0], hosts[1]);
      if (back) network.heal(hosts[1], hosts[0]);
      await pollFastForwarding(isInSync, 90_000, clock);
      expect(await watched.stop(), name).toEqual([]);
    }
  },
);

async function startSite(
  { onTestFinished }: TestContext,
  clock: TestClock,
  cluster: string,
  host: Host,
  join_?: string,
) {
  const registry = await startRegistry('lab', { clock, host: host.address, wrap: host.wrap });
  onTestFinished(() => registry.close());
  const applications = startApplications(registry.url, undefined, clock);
  onTestFinished(() => applications.stop());
  const serviceId = await applications.service({ serviceName: `of-${cluster}` });
  for (let n = 0; n < 6; n += 1)
    await applications.instance(serviceId, { hostName: `${cluster}-${n}` });
  const dataDir = await mkdtemp(join(tmpdir(), `syncer-${cluster}-`));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true, maxRetries: 5 }));
  const daemon = await startDaemon({
    cluster,
    registries: [registry.url],
    host: host.address,
    wrap: host.wrap,
    dataDir,
    clock,
    ...(join_ === undefined ? {} : { join: [join_] }),
  });
  onTestFinished(async () => {
    await daemon.stop('SIGKILL');
  });
  return { cluster, url: registry.url, applications, daemon };
}
