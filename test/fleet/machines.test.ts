// Machines are replaced and removed from one manager, with real daemons. Each test continues the last.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readPool } from '../../daemon/mesh/trust/pool-file.ts';
import { isOpen } from '../../proto/status/incidents.ts';
import { countCopies, startSites, syncFindings, type Site, type Sites } from '../e2e/sites.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { freePort } from '../support/free-port.ts';
import { runSyncer } from '../support/run-syncer.ts';
import { eventually, flagsIn, json, Machines, pidAt, problemsAt, until } from './set-up-machine.ts';
import type { Place } from './set-up-machine.ts';

let sites: Sites;
/** Beijing manages Shanghai and the lab, but not the edge. */
let beijing: Site, shanghai: Site, lab: Site, edge: Site;
let newShanghai: Place, newLab: Place;
let spareCode: string;
const machines = new Machines();

const rule = { match: { service: 'billing' }, action: 'include', to: ['beijing'] };
const register = async ({ applications, cluster }: Site, name = `shop-${cluster}`) =>
  applications.instance(await applications.service({ serviceName: name }));
async function set(site: Place, assignments: string): Promise<void> {
  expect(await json(site, `config set --yes ${assignments}`)).toMatchObject({ exit: 0 });
}
const listed = async () => (await json(beijing, 'sites')).clusters;
const reporting = async () =>
  (await listed()).flatMap(({ name, report }: any) =>
    report?.settings && report.connected ? name : [],
  );
const replace = async (site: string, node: string, more = '') =>
  machines.setUp(node, flagsIn((await json(beijing, `sites replace ${site}${more}`)).line));

async function expectCalm(places: readonly Place[]): Promise<void> {
  for (const place of places) await eventually(() => problemsAt(place)).toEqual([]);
}

beforeAll(async () => {
  const ports = await Promise.all(Array.from({ length: 8 }, freePort));
  sites = await startSites('lab', 4, (at) => ({
    gossipPort: ports[at]!,
    rpcPort: ports[at + 4]!,
    join: [],
    flags: ['--profile', 'local'],
  }));
  [beijing, shanghai, lab, edge] = sites.all as [Site, Site, Site, Site];
  for (const site of [shanghai, lab, edge]) {
    const { code } = await json(beijing, site === lab ? 'invite --limited' : 'invite');
    await json(site, `join ${code}`);
  }
  for (const site of [shanghai, lab]) await json(site, 'managers allow beijing --role admin --yes');
  const granted = [
    { match: { service: '*' }, action: 'include', to: ['beijing', 'lab-1', 'edge-2'] },
  ];
  await set(shanghai, `rules.export=${JSON.stringify(granted)}`);
  await set(beijing, 'rules.absence=drop');
  await set(lab, `rules.export=${JSON.stringify([rule])} guard.count=7`);
  for (const site of sites.all) await register(site);
  await sites.inSync();
  await until(async () => (await reporting()).length === 2);
}, 180_000);

afterAll(async () => {
  await machines.close();
  await sites.close();
});

describe('replacing a machine', { tags: 'posix', timeout: 180_000 }, () => {
  it('refuses a line whose rules have changed since, also after restarts', async () => {
    const { line } = await json(beijing, 'sites replace lab-1 --via shanghai');
    const hidden = { match: { service: 'secret' }, action: 'exclude' };
    await set(lab, `rules.export=${JSON.stringify([hidden, rule])}`);
    const paste = () => expect(machines.setUp('late', flagsIn(line))).rejects;
    await paste().toThrow('The rules of lab-1 have changed');
    await lab.daemon.stop('SIGKILL');
    await shanghai.daemon.stop();
    await shanghai.startAgain();
    await paste().toThrow('The rules of lab-1 have changed');
    await lab.startAgain();
  });

  it('pauses the successor of a dead one whose last rules the manager has missed', async () => {
    await eventually(reporting).toHaveLength(2);
    const marksAtShanghai = async () => readPool(shanghai.dataDir).content.rulesMarks?.join();
    const before = await marksAtShanghai();
    await beijing.daemon.stop();
    await set(lab, `rules.export=${JSON.stringify([rule])}`);
    await eventually(marksAtShanghai).not.toBe(before);
    await lab.daemon.stop('SIGKILL');
    await beijing.startAgain();
    await eventually(reporting).toEqual(['shanghai']);
    expect((await json(beijing, 'sites replace lab-1 --via shanghai')).line).toContain('--paused');
    await lab.startAgain();
    await eventually(reporting).toHaveLength(2);
    await sites.inSync();
  });

  it('changes nothing until the new one joins, and only the last line works', async () => {
    const first = await json(beijing, 'sites replace lab-1 --via shanghai');
    const second = await json(beijing, 'sites replace lab-1 --via shanghai');
    expect(await json(edge, `join --dry-run ${first.code}`)).toMatchObject({
      error: { code: 'invite.revoked' },
    });
    spareCode = second.code;
    const renamed = flagsIn(second.line).map((word) => (word === 'lab-1' ? 'lab-9' : word));
    await expect(machines.setUp('stray', renamed)).rejects.toThrow('replaces lab-1');
    expect(await problemsAt(lab)).toEqual([]);
  });

  it('keeps all copies, rules and limits of a running one, which stops for good', async () => {
    const watch = await sites.watchNothingGoes();
    newLab = await replace('lab-1', 'lab-new');
    expect(await lab.daemon.exited).toBe(0);
    // Shanghai's rule names the lab, and nobody accepts its new key there.
    await register(shanghai, 'orders');
    await register(lab, 'search');
    await sites.inSync();
    await watch.end();
    const { entries } = await json(newLab, 'config show');
    const valueOf = (name: string) => entries.find(({ key }: any) => key === name).value;
    expect([valueOf('guard.count'), valueOf('rules.export')]).toMatchObject([7, [rule]]);
    expect(await json(newLab, 'invite')).toMatchObject({ error: { code: 'pool.limited' } });
    await expect(lab.startAgain()).rejects.toThrow('another machine took its place');
    await expectCalm([beijing, shanghai, newLab, edge]);
  });

  it('ends the invitation that another site has made for the same machine', async () => {
    expect(await json(edge, `join --dry-run ${spareCode}`)).toMatchObject({
      error: { code: 'invite.outdated' },
    });
  });

  it('keeps the copies of a dead one, which stops when it comes back', async () => {
    await set(beijing, 'rules.absence=keep');
    // The longer leases rewrite the copies, each beside a stand-in that goes again.
    await until(async () =>
      (await readRegistry(beijing.registry.url)).instances.every(
        ({ instanceId, properties, healthCheck: { interval, times } }) =>
          properties['syncer-origin-cluster'] === undefined ||
          (!instanceId.startsWith('next-') && Number(interval) * (Number(times) + 1) > 3_600),
      ),
    );
    await shanghai.daemon.stop('SIGKILL');
    await eventually(reporting).toEqual(['lab-1']);
    const watch = await sites.watchNothingGoes();
    newShanghai = await replace('shanghai', 'shanghai-new');
    await register(shanghai, 'billing-2');
    await sites.inSync();
    await shanghai.startAgain();
    expect(await shanghai.daemon.exited).toBe(0);
    await watch.end();
    await expectCalm([beijing, newShanghai, newLab, edge]);
    const ofShanghai = (await listed()).find(({ name }: any) => name === 'shanghai');
    expect(ofShanghai.replicas).toMatchObject([{ node: 'shanghai-new' }]);
  });

  it('lets a running one admit its own successor, as the only hub has to', async () => {
    await eventually(reporting).toHaveLength(2);
    const [former, watch] = [newShanghai, await sites.watchNothingGoes()];
    newShanghai = await replace('shanghai', 'shanghai-3', ' --via shanghai');
    await eventually(() => pidAt(former)).toBeUndefined();
    await sites.inSync();
    await watch.end();
    await expectCalm([beijing, newShanghai, newLab, edge]);
  });
});

describe('removing a machine', { tags: 'posix', timeout: 180_000 }, () => {
  it('plans for all sites, like an expulsion', async () => {
    const plan = {
      copies: [
        { site: 'beijing', count: 2 },
        { site: 'shanghai', count: 2 },
      ],
      unasked: ['edge-2'],
    };
    await eventually(() => json(beijing, 'sites remove lab-1 --dry-run')).toMatchObject({
      ...plan,
      withdrawn: 5,
    });
    expect(await json(beijing, 'expel lab-1 --dry-run')).toMatchObject(plan);
    expect(await json(beijing, 'sites remove lab-1')).toMatchObject({ exit: 1, done: false });
    expect(await json(beijing, 'sites remove lab-7 --yes')).toMatchObject({ exit: 66 });
  });

  it('leaves nothing of a running one, also at a site that was offline', async () => {
    await edge.daemon.stop('SIGKILL');
    expect(await json(beijing, 'sites remove lab-1 --yes')).toMatchObject({ exit: 0, done: true });
    expect(await countCopies([lab, beijing])).toEqual([0, 4]);
    await eventually(() => pidAt(newLab)).toBeUndefined();
    expect(await json(newLab, 'status')).toMatchObject({
      exit: 78,
      error: { code: 'pool.dismissed' },
    });
    await edge.startAgain();
    await eventually(() => syncFindings([beijing, shanghai, edge])).toEqual([]);
    await expectCalm([beijing, newShanghai, edge]);
    for (const place of [beijing, newShanghai, edge]) {
      expect(JSON.stringify((await json(place, 'status')).summary)).not.toContain('lab-1');
      // Shanghai's rule still names it.
      const withoutRules = (key: string, value: unknown) =>
        key === 'settings' ? undefined : value;
      expect(JSON.stringify(await json(place, 'sites'), withoutRules)).not.toContain('lab-1');
      expect((await json(place, 'activity --incidents')).incidents.filter(isOpen)).toEqual([]);
    }
    expect(await json(beijing, 'sites remove lab-1 --yes')).toMatchObject({ exit: 0, done: true });
  });

  it('lets one that is not managed clear its registry by itself, when it comes back', async () => {
    await edge.daemon.stop('SIGKILL');
    expect(await json(beijing, 'sites remove edge-2 --yes')).toMatchObject({ exit: 0 });
    await edge.startAgain();
    expect(await edge.daemon.exited).toBe(0);
    expect(await countCopies([edge])).toEqual([0]);
    expect(await syncFindings([beijing, shanghai])).toEqual([]);
    await expectCalm([beijing, newShanghai]);
  });

  it('takes it back only with a new invitation', async () => {
    const setUp = (...flags: string[]) => runSyncer(newLab.dataDir, ['setup', ...flags]);
    expect(await setUp()).toMatchObject({ code: 78 });
    const { code } = await json(beijing, 'invite');
    expect(await setUp('--invitation', code)).toMatchObject({ code: 0 });
    await eventually(() => json(newShanghai, 'accept lab-1')).toMatchObject({
      peer: 'lab-1',
    });
    await eventually(() => syncFindings([beijing, shanghai, lab])).toEqual([]);
  });
});

it(
  'starts a successor paused if the former rules are not known',
  { tags: 'posix', timeout: 180_000 },
  async () => {
    await json(beijing, 'expel lab-1 --keep-copies --yes');
    // The manager forgets the settings of an expelled site.
    await eventually(async () => (await json(beijing, 'sites replace lab-1')).line).toContain(
      '--paused',
    );
    await register(lab, 'secret');
    const before = await countCopies([beijing]);
    const successor = await replace('lab-1', 'lab-3', ` --registry-addr ${lab.registry.url}`);
    const hidden = [{ match: { service: 'secret' }, action: 'exclude' }];
    await set(successor, `rules.export=${JSON.stringify(hidden)}`);
    expect(await countCopies([beijing])).toEqual(before);
    await register(lab, 'later');
    await json(successor, 'resume');
    await eventually(() => countCopies([beijing])).toEqual([before[0]! + 1]);
    const { entries } = await json(beijing, 'activity');
    expect(entries.map(({ service }: any) => service)).not.toContain('secret');
  },
);
