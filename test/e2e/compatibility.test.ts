// An operator raises the compatibility level of a running site, and takes that back.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { copiesIn } from '../support/copies-in.ts';
import { startDaemon } from '../support/daemon.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

const settings = `rules:
  import:
    - { match: { address: 10.2.0.0/16 }, action: include }
    - { match: {}, action: exclude }
guard: { count: 0 }
`;

it('shows the plan, asks, changes the copies, and can be undone', async () => {
  const sites = await startSites('lab', 2);
  onTestFinished(() => sites.close());
  const [here, there] = sites.all as [Site, Site];
  const file = join(here.dataDir, 'settings.yaml');
  const ask = (...words: string[]) => askSyncer(here.dataDir, words);
  const level = async (): Promise<unknown> => {
    const { out } = await ask('compatibility', '--json');
    return out === '' ? undefined : (JSON.parse(out) as { level: string }).level;
  };
  const copies = () => copiesIn(here.registry.url);

  // The data directory as 0.1.0 leaves it.
  expect(await here.daemon.stop()).toBe(0);
  await writeFile(file, settings);
  await writeFile(join(here.dataDir, 'rules-in-force.json'), '{"entries":[],"copies":0}');
  await here.startAgain({ join: [there.daemon.gossip] });
  await expect
    .poll(async () => (await ask('config', 'show')).out, { timeout: 60_000 })
    .toContain('10.2.0.0/16');
  expect((await ask('config', 'apply')).code).toBe(0);
  const parcels = await there.applications.service({ serviceName: 'parcels' });
  for (const endpoints of [
    ['rest://10.2.0.5:80', 'rest://172.17.0.5:80'],
    ['rest://10.2.0.7:80'],
  ]) {
    await there.applications.instance(parcels, { endpoints });
  }
  await expect.poll(copies, { timeout: 60_000 }).toBe(2);
  await expect.poll(async () => (await ask('status', '--check')).code).toBe(0);

  const refused = await ask('compatibility', '0.3.0');
  expect(refused.code).toBe(1);
  expect(refused.out).toContain('This site has compatibility level 0.1.0.');
  expect(refused.out).toContain('beijing loses instances of 1 service');
  expect(await readFile(file, 'utf8')).toBe(settings);

  const raised = await ask('compatibility', '0.3.0', '--yes');
  expect([raised.code, await level()]).toEqual([0, '0.3.0']);
  expect(raised.out).toContain('syncer compatibility 0.1.0');
  await expect.poll(copies, { timeout: 60_000 }).toBe(1);

  expect((await ask('config', 'back')).code).toBe(0);
  await expect.poll(level, { timeout: 60_000 }).toBe('0.1.0');
  await expect.poll(copies, { timeout: 60_000 }).toBe(2);

  // An edit of the file has had no plan, so its removals wait for a person.
  await writeFile(file, `compatibility: 0.2.0\n${settings}`);
  await expect
    .poll(async () => (await ask('status')).out, { timeout: 60_000 })
    .toContain('syncer config apply');
  expect([await level(), await copies()]).toEqual(['0.1.0', 2]);
  expect((await ask('config', 'apply')).code).toBe(0);
  await expect.poll(copies, { timeout: 60_000 }).toBe(1);
  await expect.poll(level, { timeout: 60_000 }).toBe('0.2.0');
});

it.each([
  ['0.4.0', false],
  ['0.5.0', true],
])('at level %s, the logs include a run that was killed: %s', async (level, isIncluded) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-logs-'));
  onTestFinished(() => rm(dataDir, { recursive: true }));
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const env = { SYNCER_COMPATIBILITY: level };
  const start = () => startDaemon({ cluster: 'lab', registries: [registry.url], dataDir, env });
  const killed = await start();
  await killed.stop('SIGKILL');
  const running = await start();
  onTestFinished(async () => expect(await running.stop()).toBe(0));

  const { out } = await askSyncer(dataDir, ['logs', '--json']);
  expect(out).toContain(String(running.log[0]!.time));
  expect(out.includes(String(killed.log[0]!.time))).toBe(isIncluded);
});
