// The name of a member, with real daemons: a wrong one, a rename, and another key under it. Each test continues the last.

import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { QueryResponse, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startSites, type Site, type Sites } from '../e2e/sites.ts';
import { readHistory } from '../support/checker/history.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { freePort } from '../support/free-port.ts';
import { pollFastForwarding } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';

let sites: Sites;
let beijing: Site, shanghai: Site, lab: Site;
let leaving: readonly [string, string];

async function json<Answer>({ dataDir }: Site, ...words: string[]): Promise<Answer> {
  const { out, error } = await askSyncer(dataDir, [...words, '--json']);
  return JSON.parse(out === '' ? error : out) as Answer;
}
async function join(site: Site, inviter: Site): Promise<void> {
  await json(site, 'join', (await json<{ code: string }>(inviter, 'invite')).code);
}
async function register({ applications }: Site, serviceName: string) {
  const serviceId = await applications.service({ serviceName });
  const endpoints = [`rest://${serviceName}.example:80`];
  return [serviceId, await applications.instance(serviceId, { endpoints })] as const;
}
function eventually(read: () => Promise<unknown>, wanted: unknown): Promise<unknown> {
  return pollFastForwarding(
    async () => (expect(await read()).toEqual(wanted), true),
    120_000,
    sites.clock,
  );
}
const serviceOf = (endpoints: readonly string[] = []) =>
  /(\w+)\.example/.exec(endpoints.join())?.[1];
/** As `service@site`. */
const copiesAt =
  ({ registry }: Site) =>
  async () =>
    (await readRegistry(registry.url)).instances
      .flatMap(({ endpoints, properties: { 'syncer-origin-cluster': origin } }) =>
        origin && serviceOf(endpoints) ? `${serviceOf(endpoints)}@${origin}` : [],
      )
      .sort();
const warningsAt = (site: Site) => async () =>
  (await json<State>(site, 'status')).summary?.conditions.flatMap(({ severity, code }) =>
    ['warning', 'error'].includes(severity) ? code : [],
  );

/** Returns the services whose last instance has ever left a registry. */
async function gapsAt({ registry }: Site): Promise<readonly string[]> {
  const [present, gaps] = [new Map<string | undefined, string | undefined>(), [] as string[]];
  for (const { kind, instanceId, instance } of await readHistory(registry.url)) {
    const service = present.get(instanceId) ?? serviceOf(instance?.endpoints);
    if (service === undefined) continue;
    if (kind === 'instance-removed') present.delete(instanceId);
    else present.set(instanceId, service);
    if (![...present.values()].includes(service)) gaps.push(service);
  }
  return gaps;
}

beforeAll(async () => {
  const ports = await Promise.all(Array.from({ length: 6 }, freePort));
  const flags = ['--profile', 'local'];
  const options = (at: number) => ({
    gossipPort: ports[at]!,
    rpcPort: ports[at + 3]!,
    join: [],
    flags,
  });
  sites = await startSites('lab', 3, options, 'fast');
  [beijing, shanghai, lab] = sites.all as [Site, Site, Site];
  const rule = { match: { service: 'secret' }, action: 'include', to: ['shanghai'] };
  const edit = `rules.export=${JSON.stringify([rule])}`;
  expect(await askSyncer(beijing.dataDir, ['config', 'set', edit])).toMatchObject({ code: 0 });
  for (const site of [shanghai, lab]) await join(site, beijing);
  for (const name of ['common', 'secret']) await register(beijing, name);
  await register(shanghai, 'orders');
  leaving = await register(shanghai, 'stock');
  await eventually(copiesAt(shanghai), ['common@beijing', 'secret@beijing']);
  await eventually(copiesAt(lab), ['common@beijing', 'orders@shanghai', 'stock@shanghai']);
}, 300_000);
afterAll(() => sites.close(), 60_000);

it('a member that starts with the name of another keeps its own', async () => {
  await lab.daemon.stop('SIGKILL');
  await lab.startAgain({ cluster: 'shanghai' });
  const { identity } = await json<State>(lab, 'status');
  expect(identity).toMatchObject({ cluster: 'lab-1', node: `lab-1-${process.pid}` });
  const refused = await askSyncer(lab.dataDir, ['config', 'set', 'clusterName=west']);
  expect(refused.error).toContain('syncer rename west');
});

it('a site to which the export is paused cannot look it up', async () => {
  const found = (site: Site) => async () =>
    (await json<QueryResponse>(site, 'query', 'common', '--timeout', '1s')).answers.map(
      ({ hits }) => hits.length,
    );
  await json(beijing, 'pause', 'lab-1', '--direction', 'both');
  await Promise.all([eventually(found(lab), [0]), eventually(found(shanghai), [1])]);
  await json(beijing, 'resume', 'lab-1');
});

it('a rename leaves no gap, keeps what is granted, and reaches a site that was away', async () => {
  expect(await json(shanghai, 'rename', 'beijing')).toMatchObject({
    error: { code: 'pool.cannot-rename' },
  });
  await lab.daemon.stop('SIGKILL');
  expect(await json(shanghai, 'rename', 'east', '--yes')).toEqual({
    from: 'shanghai',
    to: 'east',
    renamed: true,
  });
  await eventually(copiesAt(beijing), ['orders@east', 'stock@east']);
  expect(await gapsAt(beijing)).toEqual([]);
  for (const line of ['expel shanghai', 'expel shanghai --dry-run', 'managers revoke shanghai']) {
    expect(await json(beijing, ...line.split(' ')), line).toMatchObject({
      error: { code: 'pool.renamed', parameters: { name: 'east' } },
    });
  }

  await shanghai.applications.remove(...leaving);
  await shanghai.daemon.stop('SIGKILL');
  await Promise.all([shanghai.startAgain(), lab.startAgain()]);
  await eventually(copiesAt(lab), ['common@beijing', 'orders@east']);
  await eventually(copiesAt(beijing), ['orders@east']);
  for (const site of sites.all) await eventually(warningsAt(site), []);
  expect(await Promise.all(sites.all.map(gapsAt))).toEqual([['stock'], ['stock'], ['stock']]);
  const { pool, peers } = await json<State>(beijing, 'status');
  expect(pool).toMatchObject({ sites: ['beijing', 'lab-1', 'east'], expelled: [] });
  expect(peers?.peers.map(({ cluster }) => cluster).sort()).toEqual(['east', 'lab-1']);
}, 300_000);

it('a new key gets what is granted to its name only once it is accepted', async () => {
  await shanghai.daemon.stop('SIGKILL');
  await json(lab, 'expel', 'east', '--yes');
  rmSync(shanghai.dataDir, { recursive: true });
  await shanghai.startAgain();
  await join(shanghai, lab);
  await eventually(copiesAt(shanghai), ['common@beijing']);
  await beijing.daemon.stop('SIGKILL');
  await beijing.startAgain();
  await eventually(warningsAt(beijing), expect.arrayContaining(['peer-key-changed']));
  expect(await warningsAt(lab)()).not.toContain('peer-key-changed');

  expect(await json(beijing, 'accept', 'shanghai')).toEqual({
    peer: 'shanghai',
    accepted: true,
    addresses: [],
  });
  await eventually(copiesAt(shanghai), ['common@beijing', 'secret@beijing']);
  expect(await warningsAt(beijing)()).not.toContain('peer-key-changed');
}, 300_000);
