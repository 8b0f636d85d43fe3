// A plan and its result name what holds a change back, and the registries agree with them.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readRegistry } from '../support/checker/read-registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site, type Sites } from './sites.ts';

const patiently = { timeout: 40_000, interval: 250 };

let sites: Sites;
let beijing: Site;
let shanghai: Site;
beforeAll(async () => {
  sites = await startSites('lab', 2, undefined, 'fast');
  [beijing, shanghai] = sites.all as [Site, Site];
  const payments = await beijing.applications.service({ serviceName: 'payments' });
  for (const port of [1, 2, 3, 4])
    await beijing.applications.instance(payments, { endpoints: [`rest://127.0.0.1:${port}`] });
  await sites.inSync();
}, 240_000);
afterAll(() => sites.close());

async function said({ dataDir }: Site, ...words: string[]): Promise<string> {
  const { out, error } = await askSyncer(dataDir, words);
  return (out + error).replaceAll(/\s+/g, ' ');
}
const until = (site: Site, text: string) =>
  expect.poll(() => said(site, 'status'), patiently).toContain(text);

/** Returns the names of the copies at shanghai. */
async function copies(): Promise<readonly string[]> {
  const { services, instances } = await readRegistry(shanghai.registry.url);
  const names = instances.map(({ serviceId }) => services.get(serviceId)?.key.split('|')[2] ?? '');
  return names.filter((name) => name.startsWith('pay'));
}
const four = Array.from({ length: 4 }, () => 'payments');

async function stop(site: Site): Promise<void> {
  await site.daemon.stop();
}

const hide = JSON.stringify([{ match: { service: 'payments' }, action: 'exclude' }]);
const rename = JSON.stringify([
  { match: { service: 'payments' }, action: 'include', rename: { service: 'pay' } },
]);

describe.each([
  ['hiding a service', () => beijing, `rules.export=${hide}`, [], 'at shanghai'],
  ['renaming an export', () => beijing, `rules.export=${rename}`, ['pay'], 'at shanghai'],
  ['excluding an import', () => shanghai, `rules.import=${hide}`, [], 'from beijing'],
  ['renaming an import', () => shanghai, `rules.import=${rename}`, ['pay'], 'from beijing'],
])('%s', (_name, siteOf, assignment, names, whose) => {
  const isExport = assignment.startsWith('rules.export');
  const obstacles = {
    'a pause at the importing site': {
      end: isExport ? 'the pause at shanghai ends' : 'the pause here ends',
      begin: () => said(shanghai, 'pause', 'beijing'),
      finish: () => said(shanghai, 'resume'),
    },
    'a pause at the exporting site': {
      // The importing site still knows the instances.
      end: isExport ? 'the pause here ends' : undefined,
      begin: () => said(beijing, 'pause', 'shanghai', '--direction', 'both'),
      finish: () => said(beijing, 'resume'),
    },
    'an outage of the exporting registry': {
      end: undefined,
      begin: () => beijing.registry.faults({ errorShare: 1 }),
      finish: () => beijing.registry.faults({ clear: true }),
    },
    'an outage of the importing registry': {
      end: `the registry ${isExport ? 'at shanghai' : 'here'} is in order again`,
      begin: () => shanghai.registry.faults({ errorShare: 1 }),
      finish: () => shanghai.registry.faults({ clear: true }),
    },
    'a stopped site': {
      end: isExport ? 'that site is connected again' : undefined,
      begin: () => stop(isExport ? shanghai : beijing),
      finish: () => (isExport ? shanghai : beijing).startAgain(),
    },
    'a site that was not heard since the start': {
      end: 'that site is connected again',
      async begin() {
        await Promise.all([stop(beijing), stop(shanghai)]);
        await siteOf().startAgain();
        await until(siteOf(), 'answering');
      },
      finish: () => (isExport ? shanghai : beijing).startAgain(),
    },
  };

  it.each(Object.entries(obstacles))(
    'during %s',
    async (obstacle, { end, begin, finish }) => {
      const set = (...more: string[]) => said(siteOf(), 'config', 'set', assignment, ...more);
      const done = () =>
        expect.poll(async () => [...new Set(await copies())], patiently).toEqual(names);
      expect(await set('--dry-run')).toMatch(/^(?!.*Held back).*pay/);
      await begin();
      if (end === undefined) {
        await expect.poll(() => said(siteOf(), 'status'), patiently).not.toContain('In sync with');
        expect(await set('--yes')).not.toContain('Held back');
        await done();
      } else {
        const sentence = `Held back: the copies ${whose} stay as they are until ${end}.`;
        await expect.poll(() => set('--dry-run'), patiently).toContain(sentence);
        expect((await set('--yes')).split('is up to date')[1]).toContain(sentence);
        await sites.clock.pass(5_000);
        if (!obstacle.endsWith('importing registry')) expect(await copies()).toEqual(four);
        const recorded = await said(siteOf(), 'activity', '--action', 'configured', '--limit', '1');
        expect(recorded).toContain('could not take effect at once');
      }
      await finish();
      await done();
      await said(siteOf(), 'config', 'set', assignment.replace(/=.*/, '='), '--yes');
      await expect.poll(copies, patiently).toEqual(four);
      for (const site of sites.all) await until(site, 'In sync with 1 site');
    },
    200_000,
  );
});

it('names a pause in the plan and the result of each action, also in JSON', async () => {
  const here = [{ side: 'here', cause: 'paused', sites: ['beijing'] }];
  const expectHeld = async (site: Site, line: string, obstacles: readonly unknown[]) => {
    const words = line.split(' ');
    expect.soft(await said(site, ...words, '--dry-run'), line).toContain('Held back');
    for (const flag of ['--dry-run', '--yes']) {
      const { out, error } = await askSyncer(site.dataDir, [...words, flag, '--json']);
      expect.soft(JSON.parse(out || error), `${line} ${flag}`).toMatchObject({ obstacles });
    }
  };
  await said(shanghai, 'config', 'set', `rules.import=${rename}`, '--yes');
  await expect.poll(copies, patiently).toEqual(four.map(() => 'pay'));
  await said(shanghai, 'pause', 'beijing');
  await expectHeld(shanghai, 'config rollback', here);
  expect(JSON.parse(await said(shanghai, 'plan', '--json'))).toMatchObject({ obstacles: here });
  expect(await said(shanghai, 'plan')).toContain('until the pause here ends');
  const reopened = await said(shanghai, 'retire', 'beijing', '--undo', '--json');
  expect(JSON.parse(reopened)).toMatchObject({ obstacles: here });
  // Without a wait, nothing changes that could be held back.
  await until(beijing, 'paused');
  expect.soft(await said(beijing, 'stop-waiting', '--yes', '--json')).not.toContain('obstacles');
  await stop(beijing);
  expect(await said(shanghai, 'quarantine', 'beijing')).toContain('beijing is paused');
  await beijing.startAgain();
  await said(shanghai, 'resume');
  await expect.poll(copies, patiently).toEqual(four);
}, 200_000);

it('says that what a site offers is not sent during its pause of both directions', async () => {
  await until(beijing, 'In sync with 1 site');
  await said(beijing, 'pause', '--direction', 'both');
  expect(await said(beijing, 'plan')).toContain(
    'at shanghai stay as they are until the pause here',
  );
  expect(await said(beijing, 'explain', 'payments')).toContain(
    'no change is sent to any other site',
  );
  expect(await said(beijing, 'query', 'payments')).not.toContain('last kn');
  const { answers } = JSON.parse(await said(shanghai, 'query', 'nosuch', '--json'));
  expect(answers).toMatchObject([{ cluster: 'beijing', total: 0, truncated: false }]);
  await said(beijing, 'resume');
  await until(beijing, 'In sync with 1 site');
}, 200_000);

it('shows the stops of a site in its own history', async () => {
  await stop(shanghai);
  await sites.clock.pass(20_000);
  await shanghai.startAgain();
  await expect
    .poll(() => said(shanghai, 'history', 'shanghai'), patiently)
    .toMatch(/Stopped 2\d s/);
  expect(await said(shanghai, 'history', 'shanghai')).not.toContain('100%');
}, 200_000);

it('does not count the copies of a registry that it cannot read', async () => {
  await stop(shanghai);
  await shanghai.registry.faults({ errorShare: 1, errorStatus: 403 });
  await shanghai.startAgain();
  await until(shanghai, 'imported unknown');
  const sentence = 'until the registry at shanghai is in order again';
  const plan = () => said(beijing, 'config', 'set', `rules.export=${hide}`, '--dry-run');
  await expect.poll(plan, patiently).toContain(sentence);
  await shanghai.registry.faults({ clear: true });
  await until(shanghai, 'imported 4');
}, 200_000);

it('blames no other program for a registry that loses its data again and again', async () => {
  for (const hasNatives of [false, true]) {
    const { applications } = shanghai;
    if (hasNatives)
      await applications.instance(await applications.service({ serviceName: 'own' }), {
        endpoints: ['rest://127.0.0.1:9'],
      });
    for (let time = 0; time < 4; time++) {
      await sites.clock.pass(5_000);
      await shanghai.registry.faults({ loseData: true });
      await sites.clock.pass(5_000);
      await expect.poll(copies, patiently).toEqual(four);
      await applications.reviveLost();
    }
    expect(await said(shanghai, 'status'), `${hasNatives}`).not.toContain('Another program');
  }
}, 400_000);

it('fails the check of a registry that has just begun to hang', async () => {
  await until(shanghai, 'In sync with 1 site');
  await shanghai.registry.faults({ hangShare: 1 });
  const { out } = await askSyncer(shanghai.dataDir, ['doctor', '--json']);
  await shanghai.registry.faults({ clear: true });
  expect(out).toMatch(/"id": "registry",\s+"status": "fail"/);
}, 200_000);
