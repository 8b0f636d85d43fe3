// What real daemons tell people about held removals, changed addresses and invitations.

import { writeFile } from 'node:fs/promises';
import { join as pathOf } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../e2e/sites.ts';
import { startApplications } from '../support/application.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { serviceCenterBinary, startServiceCenter } from '../support/servicecenter.ts';

const missing = 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined;
const eventually = <T>(read: () => Promise<T>) =>
  expect.poll(read, { timeout: 120_000, interval: 1_000 });

async function ask(
  { dataDir }: { readonly dataDir: string },
  ...words: readonly string[]
): Promise<string> {
  const { out, error } = await askSyncer(dataDir, words);
  return `${out}${error}`.replaceAll(/\s+/g, ' ');
}

it.skipIf(missing !== undefined)(
  `tells the cause of held removals, and where else they wait${missing === undefined ? '' : ` (skipped: ${missing})`}`,
  { timeout: 900_000 },
  async () => {
    await using started = new AsyncDisposableStack();
    const siteOf = async (cluster: string, join?: readonly string[]) => {
      const registry = started.adopt(await startServiceCenter(), (one) => one.close());
      const env = { SYNCER_REACH_TRY: 'off', SYNCER_CANARY_EVERY_SECONDS: '15' };
      const file = pathOf(registry.home, 'syncer.yaml');
      await writeFile(file, '{}\n');
      const daemon = await startDaemon({
        flags: ['--config', file],
        cluster,
        registries: [registry.address],
        env,
        ...(join && { join }),
      });
      started.defer(async () => {
        await daemon.stop();
      });
      return { registry, daemon, file };
    };
    const guangzhou = await siteOf('guangzhou');
    const beijing = await siteOf('beijing', [guangzhou.daemon.gossip]);
    const shanghai = await siteOf('shanghai', [guangzhou.daemon.gossip]);
    const applications = started.adopt(startApplications(guangzhou.registry.address), (all) =>
      all.stop(),
    );
    for (const [at, serviceName] of ['orders', 'payments', 'stock'].entries()) {
      const serviceId = await applications.service({ serviceName });
      for (let host = 1; host <= 10; host += 1) {
        await applications.instance(serviceId, { endpoints: [`rest://10.1.${at}.${host}:8080`] });
      }
    }
    const activity = () => ask(beijing.daemon, 'activity', '--limit', '1000', '--output', 'wide');
    for (const { daemon } of [beijing, shanghai])
      await eventually(() => ask(daemon, 'activity', '--incidents')).toContain('30 added');

    // This registry cannot change an address, so its driver replaces the copy.
    const rule =
      '[{ match: { service: orders }, action: include, endpoints: [{ from: 10.1.0.0/24, to: 10.91.0.0/24 }] }]';
    await writeFile(beijing.file, `rules: { import: ${rule} }\n`);
    await eventually(async () =>
      (await activity()).match(
        /address changed from rest:..10\.1\.0\.\d+:8080 to rest:..10\.91\./g,
      ),
    ).toHaveLength(10);

    applications.stop();
    await guangzhou.registry.end('kill');
    await eventually(() => ask(beijing.daemon, 'activity', '--incidents')).toContain(
      'The registry of guangzhou did not answer',
    );
    await guangzhou.registry.begin({ emptyData: true });
    // The canary is not among what is missing.
    await eventually(() => ask(guangzhou.daemon, 'status')).toContain('30 instances, 3 services');
    expect(await activity()).not.toContain(' removed ');
    await ask(guangzhou.daemon, 'stop-waiting');

    await eventually(() => ask(beijing.daemon, 'held')).toMatch(
      /30 removals from guangzhou wait.*The registry of guangzhou was down from.*It now lists no instance. 3 services would lose.*are held at shanghai \(30\)/,
    );
    expect(await ask(beijing.daemon, 'held', 'approve', '--site', 'guangzhou')).toContain(
      'are held at shanghai (30)',
    );
    await eventually(() => ask(beijing.daemon, 'activity', '--incidents')).toContain(
      '30 approved by an operator; 30 copies removed',
    );
    await eventually(() => ask(shanghai.daemon, 'held')).toContain(
      'No other site waits for this decision.',
    );
  },
);

it(
  'tells an invitation as a site that joined, and its restarts as nothing',
  { timeout: 600_000 },
  async () => {
    const ports = await Promise.all(
      [0, 1].map(async () => ({ gossipPort: await freePort(), rpcPort: await freePort() })),
    );
    const sites = await startSites('lab', 2, (index) => ({ ...ports[index], join: [] }));
    onTestFinished(() => sites.close());
    const [here, there] = sites.all as [Site, Site];
    const { code } = JSON.parse(await ask(here, 'invite', '--json')) as { code: string };
    await ask(there, 'join', code);
    await eventually(() => ask(here, 'activity', '--incidents')).toMatch(
      /^ ?shanghai joined at [\d:]+\. $/,
    );
    await eventually(() => ask(there, 'activity', '--output', 'wide')).toContain(
      'first contact with beijing',
    );
    expect(await ask(there, 'activity', '--incidents')).not.toMatch(/joined|stopped/);
  },
);
