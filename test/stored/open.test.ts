// Today's daemon opens what each release has stored. record.ts adds the fixture of a release.

import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { it, type TestContext } from 'vitest';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { startDaemon, type DaemonOptions } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { ensurePage } from '../web/page.ts';
import { decode, fillLab, fixtureFolder, readLab, writeFiles } from './fixture.ts';
import type { Fixture, RegistryState, StoredSite } from './fixture.ts';

const patiently = { timeout: 60_000, interval: 250 };
const firstBuild = '0.1.0-141988c.json';

const instancesOf = ({ instances }: RegistryState): string[] =>
  instances.map(({ instance }) => instance.endpoints.join()).sort();

async function open(
  { onTestFinished, onTestFailed }: TestContext,
  dataDir: string,
  { files, registry }: StoredSite,
  options: Partial<DaemonOptions>,
) {
  const lab = await startLabRegistry({ port: 0 });
  onTestFinished(() => lab.close());
  await fillLab(lab.url, registry);
  writeFiles(dataDir, files);
  const cluster = path.basename(dataDir);
  const daemon = await startDaemon({
    cluster,
    node: `${cluster}-1`,
    dataDir,
    registries: [lab.url],
    // The checker would take a canary for a copy.
    env: { SYNCER_CANARY_EVERY_SECONDS: '0' },
    ...options,
  });
  onTestFinished(async () => {
    await daemon.stop('SIGKILL');
  });
  onTestFailed(() => console.error(cluster, daemon.log.map(({ msg }) => msg).slice(-60)));
  const ask = (...words: string[]) => askSyncer(dataDir, words);
  return {
    daemon,
    ask,
    state: async () => JSON.parse((await ask('status', '--json')).out) as State,
    instances: async () => instancesOf(await readLab(lab.url)),
    /** Returns the addresses that consumers could not find at some moment. */
    async gaps(): Promise<string[]> {
      const present = new Map<string, string>();
      return (await readHistory(lab.url)).flatMap(({ kind, instance }) => {
        if (instance === undefined) return [];
        const address = String(instance.endpoints);
        if (kind === 'instance-removed') present.delete(instance.instanceId);
        else present.set(instance.instanceId, address);
        return [...present.values()].includes(address) ? [] : [address];
      });
    },
    verdict: async () => judgeHistory(await readHistory(lab.url)),
  };
}

const releases = readdirSync(fixtureFolder);
const read = (file: string) =>
  JSON.parse(readFileSync(path.join(fixtureFolder, file), 'utf8')) as Fixture;

function temporaryFolder({ onTestFinished }: TestContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

it.for(releases)('opens the data directories of %s whole', async (file, context) => {
  const { expect } = context;
  const [stored, folder] = [read(file), temporaryFolder(context)];
  ensurePage();
  const ui = `127.0.0.1:${await freePort()}`;
  const beijing = await open(context, path.join(folder, 'beijing'), stored.beijing, {
    flags: ['--config', path.join(folder, 'beijing/settings.yaml'), '--ui-addr', ui],
    // Its name is in its settings.
    wrap: (command) => command.toSpliced(command.indexOf('--cluster-name'), 2),
  });
  const shanghai = await open(context, path.join(folder, 'shanghai'), stored.shanghai, {
    join: [beijing.daemon.gossip],
  });

  // The rules of 0.1.0 matched differently, so its sites wait for their operators.
  const waits = file.startsWith('0.1.0');
  for (const { daemon, state } of [beijing, shanghai]) {
    const { identity, figures, pool } = await state();
    expect(identity?.cluster).toBe(daemon.cluster);
    expect([figures?.pausedAll, figures?.exportPaused === true]).toEqual([waits, waits]);
    if (stored.tokens === undefined) continue;
    expect(pool).toMatchObject({ standing: 'closed', expelled: ['lab-1'] });
    expect(pool?.sites.toSorted()).toEqual(['beijing', 'shanghai']);
  }

  if (stored.tokens !== undefined) {
    const statusWith = async (secret: string): Promise<number> => {
      const headers = { authorization: `Bearer ${secret}`, 'content-type': 'application/json' };
      return (await fetch(`http://${ui}/api/whoAmI`, { method: 'POST', headers, body: '{}' }))
        .status;
    };
    expect(await statusWith(stored.tokens.kept)).toBe(200);
    expect(await statusWith(stored.tokens.revoked)).toBe(401);
  }

  const peerOf = async ({ state }: typeof beijing) => (await state()).peers?.peers[0];
  await expect
    .poll(() => peerOf(shanghai), patiently)
    .toMatchObject({ cluster: 'beijing', paused: true });
  expect(await shanghai.instances()).toEqual(instancesOf(stored.shanghai.registry));

  expect((await beijing.ask('activity')).out.includes('after the upgrade')).toBe(waits);
  if (waits) for (const { ask } of [beijing, shanghai]) expect((await ask('resume')).code).toBe(0);
  expect((await shanghai.ask('resume', 'beijing')).code).toBe(0);
  // The refilled registries have new times, as after a loss of data. Waiting for applications would hide a false removal.
  for (const { ask } of [beijing, shanghai])
    expect(await ask('stop-waiting', '--yes')).toMatchObject({ code: 0 });
  for (const [site, copies] of [
    [beijing, 2],
    [shanghai, 3],
  ] as const) {
    await expect
      .poll(() => peerOf(site), patiently)
      .toMatchObject({ link: 'connected', copies, held: 0, provenEqualMs: expect.any(Number) });
  }
  // The first build gave copies a lease of ten minutes. For a longer one, each is registered again while a stand-in serves.
  const replaced = file === firstBuild ? 2 : 0;
  for (const { verdict } of [beijing, shanghai])
    await expect.poll(async () => (await verdict()).removed, patiently).toHaveLength(2 * replaced);
  // Shanghai gets `late`, but not `private`.
  await expect
    .poll(shanghai.instances, patiently)
    .toEqual([...instancesOf(stored.shanghai.registry), 'rest://10.1.0.3:80'].sort());
  expect(await beijing.instances()).toEqual(instancesOf(stored.beijing.registry));
  for (const { verdict, gaps } of [beijing, shanghai]) {
    expect(await gaps()).toEqual([]);
    expect(await verdict()).toMatchObject({
      ...blameless,
      twice: { length: replaced },
      removed: { length: 2 * replaced },
    });
  }
});

it.for(releases)('opens the etcd of %s whole', { tags: 'etcd' }, async (file, context) => {
  const { expect, onTestFinished } = context;
  const [{ replicas, beijing }, folder] = [read(file), temporaryFolder(context)];
  const member = await startLoneEtcd(path.join(folder, 'etcd'));
  onTestFinished(() => member.stop());
  const etcd = createEtcdClient({ endpoints: [member.clientUrl] });
  onTestFinished(() => etcd.close());
  const entries = Object.entries(replicas.etcd);
  await etcd.commit(
    [],
    entries.map(([key, value]) => ({ type: 'put', key, value: decode(value) })),
  );

  // With an empty data directory, a replica knows only what etcd says.
  const files = { 'settings.yaml': beijing.files['settings.yaml']! };
  const dataDir = path.join(folder, 'beijing');
  const replica = await open(
    context,
    dataDir,
    { files, registry: replicas.registry },
    {
      flags: [
        '--config',
        path.join(dataDir, 'settings.yaml'),
        '--mode',
        'cluster',
        '--etcd-addr',
        member.clientUrl,
      ],
    },
  );
  // The first build kept a pause only at the replica that got the command.
  const pause = file === firstBuild ? {} : { paused: true };
  await expect.poll(replica.state, patiently).toMatchObject({
    identity: { role: 'leader' },
    peers: { peers: [{ cluster: 'shanghai', copies: 2, held: 0, ...pause }] },
  });
  await expect
    .poll(
      async () => JSON.parse((await replica.ask('replicas', 'status', '--json')).out),
      patiently,
    )
    .toMatchObject({ mapping: { state: 'following', waiting: 0, unreadable: [] } });
  expect(await replica.instances()).toEqual(instancesOf(replicas.registry));
  expect(await replica.verdict()).toEqual(blameless);
});
