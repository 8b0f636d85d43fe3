// The replicas of a site have one compatibility level, whatever their files and data directories say.

import { utimesSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { dataPath } from '../../daemon/store/data-dir/table.ts';
import { fileHiding, RulesSite, type RulesMachine } from '../support/rules-site.ts';

let site: RulesSite;
beforeEach(() => {
  site = new RulesSite();
});

/** Returns a machine on which 0.1.0 has run. */
function upgraded(node: string): RulesMachine {
  const machine = site.machine(node);
  writeFileSync(dataPath(machine.dataDir, 'rules-in-force.json'), '{"entries":[],"copies":0}');
  return machine;
}

async function startAll(...machines: RulesMachine[]): Promise<RulesMachine[]> {
  for (const machine of machines) {
    await machine.start();
    await site.settle();
  }
  return machines;
}

async function expectLevel(all: readonly RulesMachine[], level: string): Promise<void> {
  await site.settle();
  const found = all.map(({ running, conditions }) => [
    running.rules.config.compatibility,
    conditions,
  ]);
  expect(found).toEqual(all.map(() => [level, []]));
}

it('an upgraded site keeps 0.1.0 without a warning, also at a replica with a new disk', async () => {
  await site.ledBy('c');
  await expectLevel(await startAll(site.machine('a'), upgraded('b'), upgraded('c')), '0.1.0');
});

it('replicas that still run 0.1.0 are no warning at that level', async () => {
  site.alive.add('b').add('c');
  await expectLevel(await startAll(upgraded('a')), '0.1.0');
});

it('a raise at one replica reaches all, survives their restart, and can be undone there', async () => {
  const all = await startAll(upgraded('a'), upgraded('b'), site.machine('c'));
  const fresh = all[2]!;
  await fresh.set('compatibility', '0.3.0');
  await expectLevel(all, '0.3.0');
  await expectLevel(await startAll(...all), '0.3.0');
  const { access } = fresh.running;
  await site.done(access.rollBack(access.view().version));
  await expectLevel(all, '0.1.0');
});

it('new replicas take the level of the single syncer that they replace', async () => {
  site.single = 'a';
  const joining = await startAll(site.machine('b'), site.machine('c'));
  site.single = undefined;
  await expectLevel([...joining, ...(await startAll(upgraded('a')))], '0.1.0');
});

it('a file that names another level than the site has is reported', async () => {
  const [, , late] = await startAll(
    upgraded('a'),
    upgraded('b'),
    site.machine('c', `compatibility: 0.3.0\n${fileHiding()}`),
  );
  expect(late!.running.rules.config.compatibility).toBe('0.1.0');
  expect(late!.conditions).toEqual(['config-differs']);
});

it('a file that is restored from before a raise does not take it back without a person', async () => {
  const one = await upgraded('a').start('single');
  await one.set('compatibility', '0.3.0');
  one.kill();
  one.write(fileHiding());
  utimesSync(one.file, 1, 1);
  await one.start('single');
  await site.settle();
  expect(one.running.rules.config.compatibility).toBe('0.3.0');
  expect(one.conditions).toEqual(['config-doubted']);
  await one.set();
  await expectLevel([one], '0.1.0');
});

/** Gives a machine the variable of the plain manifests. */
function inManifest(machine: RulesMachine): RulesMachine {
  machine.environment = { SYNCER_INITIAL_COMPATIBILITY: '0.4.0' };
  return machine;
}

it('new replicas get the initial level', async () => {
  const all = ['a', 'b', 'c'].map((node) => inManifest(site.machine(node)));
  await expectLevel(await startAll(...all), '0.4.0');
});

it.each([
  ['0.2.0', {}],
  ['0.3.0', { SYNCER_COMPATIBILITY: '0.3.0' }],
])(
  'replicas keep %s under an initial level, and give it to an empty volume',
  async (level, old) => {
    const used = [site.machine('a'), site.machine('b')];
    for (const one of used) one.environment = old;
    await startAll(...used);
    await expectLevel(await startAll(...[site.machine('c'), ...used].map(inManifest)), level);
  },
);

it.each(['a', 'b'])('an empty volume that is upgraded first has 0.1.0 if %s led', async (node) => {
  await site.ledBy(node);
  const all: RulesMachine[] = [];
  for (const one of [site.machine('a'), upgraded('b'), upgraded('c')]) {
    all.push(...(await startAll(inManifest(one))));
    await expectLevel(all, '0.1.0');
  }
});

it('an empty volume that is the first in a new etcd gets the level of a used one', async () => {
  const used = await site.machine('b').start('single');
  used.kill();
  await expectLevel(await startAll(...[site.machine('a'), used].map(inManifest)), '0.2.0');
});

it('a replica that loses its record does not take back a raise at another', async () => {
  const [one, other] = await startAll(upgraded('a'), upgraded('b'));
  await one!.set('compatibility', '0.3.0');
  await site.settle();
  writeFileSync(dataPath(other!.dataDir, 'rules-in-force.json'), '');
  await expectLevel(await startAll(other!, one!), '0.3.0');
});

it('a raise under an initial level can be undone', async () => {
  const one = await inManifest(upgraded('a')).start('single');
  await one.set('compatibility', '0.4.0');
  const { access } = (await one.start('single')).running;
  await site.done(access.rollBack(access.view().version));
  await expectLevel([one], '0.1.0');
});
