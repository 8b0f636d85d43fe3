// The history of a site on real daemons and a real etcd: a restart of a single syncer, and a hand-over among three.
// @module-tag etcd

import { expect, it, onTestFinished } from 'vitest';
import { exitCodes } from '../../../proto/errors.ts';
import type { SiteHistory } from '../../../proto/gen/syncer/control/v1/site_history.ts';
import { startSites, type Site } from '../../e2e/sites.ts';
import { nextLeader } from '../../support/cluster-checks.ts';
import { startDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { hasLeader, isWhole, prepareSites, type ReplicaSite } from '../../support/replica-sites.ts';
import { askSyncer, runSyncer } from '../../support/run-syncer.ts';

/** Waits until the history of shanghai has spans of these states in this order. A busy machine may add others. */
function historyHas(dataDir: string, ...states: string[]): Promise<SiteHistory> {
  return poll(
    async () => {
      const { out } = await askSyncer(dataDir, ['history', 'shanghai', '--json']);
      const history = JSON.parse(out) as SiteHistory;
      const found = history.spans.map(({ state }) => state).join();
      expect(found).toMatch(new RegExp(states.join('.*')));
      return history;
    },
    150_000,
    2_000,
  );
}

it('survives a restart, and ends when the site is retired', { timeout: 400_000 }, async () => {
  const sites = await startSites('lab', 2);
  onTestFinished(() => sites.close());
  const [beijing, shanghai] = sites.all as [Site, Site];
  // After a restart, a syncer only knows a silent site by its copies.
  const serviceId = await shanghai.applications.service({ serviceName: 'tax' });
  await shanghai.applications.instance(serviceId, { endpoints: ['rest://127.0.0.1:1'] });
  await sites.inSync();
  await historyHas(beijing.dataDir, 'connected');
  await shanghai.daemon.stop('SIGKILL');
  await historyHas(beijing.dataDir, 'connected', 'silent');
  await beijing.daemon.stop();
  await beijing.startAgain();
  const { spans } = await historyHas(beijing.dataDir, 'connected', 'silent', 'silent');
  expect(spans.at(-1)?.count).toBe(0);

  const { out } = await askSyncer(beijing.dataDir, ['history', 'shanghai']);
  expect(out).toMatch(/^Last 24 hours: connected for [\d.]+ % of the .*Silent \d+/s);
  await askSyncer(beijing.dataDir, ['retire', 'shanghai', '--yes']);
  const after = await runSyncer(beijing.dataDir, ['history', 'shanghai']);
  expect(after.code).toBe(exitCodes.notFound);
});

it('is continued by the next leader', { timeout: 900_000 }, async () => {
  const sites = await prepareSites(['beijing', 'shanghai']);
  onTestFinished(() => sites.stop());
  const [site, farSite] = sites.sites as [ReplicaSite, ReplicaSite];
  const flags = ['--profile', 'local'];
  const far = await startDaemon({ cluster: 'shanghai', registries: [farSite.registry.url], flags });
  onTestFinished(async () => {
    await far.stop();
  });
  const nodes = [...site.machines.keys()];
  await Promise.all(nodes.map((node) => sites.startReplica(site, node, { join: [far.gossip] })));
  await isWhole(site);
  const dirOf = (node: string): string => site.machines.get(node)!.dataDir;
  const first = await hasLeader(site);
  await historyHas(dirOf(first), 'connected');
  await askSyncer(dirOf(first), ['pause', 'shanghai']);
  await historyHas(dirOf(first), 'connected', 'paused');

  await askSyncer(dirOf(first), ['replicas', 'transfer-leader']);
  await historyHas(dirOf(await nextLeader(site, first)), 'connected', 'paused', 'paused');
  await poll(
    async () => {
      const { samples } = await historyHas(dirOf(first), 'connected', 'paused', 'paused');
      expect(samples).toContainEqual(expect.objectContaining({ copiesIn: 5, copiesOut: 5 }));
      return samples;
    },
    // The first sample may be older than the first report of shanghai.
    360_000,
    2_000,
  );
});
