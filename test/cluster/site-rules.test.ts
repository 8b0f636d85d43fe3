// Rules belong to the site: all replicas use the same ones, whatever their files say.

import { chownSync, existsSync, readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { epochKey } from '../../daemon/ha/election/terms.ts';
import { overridesPrefix } from '../../daemon/store/etcd/overrides.ts';
import { loadChecked } from '../../daemon/app/load-checked.ts';
import { openRules } from '../../daemon/config/live/active-rules.ts';
import { findOutside, outsidePlaces } from '../../daemon/store/data-dir/outside.ts';
import { dataPath } from '../../daemon/store/data-dir/table.ts';
import { migrateRules } from '../../daemon/ha/migrate/rules.ts';
import { damage, lose } from '../fail-closed/disk.ts';
import { excluding, fileHiding, RulesSite, type RulesMachine } from '../support/rules-site.ts';

let site: RulesSite;
beforeEach(() => {
  site = new RulesSite();
});

async function expectHidden(all: readonly RulesMachine[], ...services: string[]): Promise<void> {
  await site.settle();
  expect(all.map(({ hidden }) => hidden)).toEqual(all.map(() => services));
}

async function putRules(value: string): Promise<void> {
  const write = { type: 'put', key: `${overridesPrefix}rules`, value } as const;
  await site.done(site.etcd.directClient().commit([], [write]));
}

describe('a change at one replica', () => {
  it.each<[string, (at: RulesMachine) => unknown]>([
    ['a request', (at) => at.set('rules.export', excluding('payments'))],
    ['its file', (at) => at.write(fileHiding('payments'))],
    [
      'its file while it is stopped',
      (at) => {
        at.kill();
        at.write(fileHiding('payments'));
        return at.start();
      },
    ],
  ])('by %s reaches all, and survives a restart of all', async (_, change) => {
    const all = await site.three();
    await change(all[1]);
    await expectHidden(all, 'payments');
    for (const one of all) one.kill();
    for (const one of all) await one.start();
    expect(all.map(({ hidden }) => hidden)).toEqual([['payments'], ['payments'], ['payments']]);
    await expectHidden(all, 'payments');
  });

  it('by a variable reaches all', async () => {
    const [a, b] = await site.three();
    a.environment = { SYNCER_GUARD_COUNT: '80' };
    await a.start();
    await site.settle();
    expect(b.running.rules.config.guard.count).toBe(80);
  });

  it('is known to a leader that was elected a moment later, before it exports', async () => {
    const [a, b] = await site.three();
    await site.clock.advanceAsync(500);
    b.watchHangs = true;
    await a.set('rules.export', excluding('payments'));
    expect(b.hidden).toEqual([]);
    expect(await b.lead()).toEqual(['payments']);
  });

  it('is shown where the files differ, until they are equal again', async () => {
    const [a, b, c] = await site.three();
    await a.set('rules.export', excluding('payments'));
    await site.settle();
    expect(a.conditions).toEqual(['config-differs-there']);
    expect(b.conditions).toEqual(['config-differs', 'config-differs-there']);
    const shown = b.running.access.view().values.find(({ key }) => key === 'rules.export');
    expect(shown).toMatchObject({ value: excluding('payments'), source: 'site' });
    expect(readFileSync(b.file, 'utf8')).toBe(fileHiding());
    for (const one of [b, c]) one.write(fileHiding('payments'));
    await site.settle();
    expect([a, b, c].flatMap(({ conditions }) => conditions)).toEqual([]);
  });

  it('is not undone by a change of another key, or by a confirmation, at another replica', async () => {
    const all = await site.three();
    await all[0].set('rules.export', excluding('payments'));
    await site.settle();
    await all[1].set('guard.count', 80);
    all[2].write(`${fileHiding()}log: { level: debug }\n`);
    await all[2].set();
    await expectHidden(all, 'payments');
    expect(all[0].running.rules.config.guard.count).toBe(80);
  });

  it('is merged with an exclusion that is added to an outdated file', async () => {
    const all = await site.three();
    all[0].write(fileHiding('payments'));
    await site.settle();
    all[1].write(fileHiding('lab'));
    await expectHidden(all, 'lab', 'payments');
    all[1].write(fileHiding());
    await expectHidden(all, 'payments');
  });

  it('is not overridden by an outdated file that includes more, unless a person confirms it', async () => {
    const all = await site.three();
    await all[0].set('rules.export', excluding('payments'));
    all[1].write('rules: { export: [{ match: {}, action: include }] }\n');
    await expectHidden(all, 'payments');
    expect(all[1].conditions).toContain('config-doubted');
    await all[1].set();
    await expectHidden(all);
  });

  it('is not overwritten by a page that was loaded before it', async () => {
    const [a, b] = await site.three();
    const { version } = b.running.access.view();
    await a.set('rules.export', excluding('payments'));
    const saved = b.running.access.apply(version, [{ key: 'rules.export', value: [] }]);
    await expect(site.done(saved)).rejects.toMatchObject({ code: 'config.changed-meanwhile' });
  });

  it('is what an undo at another replica goes back to', async () => {
    const all = await site.three();
    await all[0].set('rules.export', excluding('payments'));
    await site.settle();
    const { version } = await all[1].set('rules.export', undefined);
    await expectHidden(all);
    await site.done(all[1].running.access.rollBack(version));
    await expectHidden(all, 'payments');
  });

  it('can be replaced with the rules of another file on purpose', async () => {
    const all = await site.three();
    await all[0].set('rules.export', excluding('payments'));
    await site.settle();
    const { access } = all[1].running;
    await site.done(access.apply(access.view().version, [], { overwrites: true }));
    await expectHidden(all);
  });

  it('that would remove many copies reaches nobody until it is confirmed, also after a restart', async () => {
    const all = await site.three();
    site.copiesAtStake = 120;
    all[1].write(fileHiding('payments'));
    await expectHidden(all);
    await all[1].start();
    await expectHidden(all);
    expect(all[1].running.access.status().waiting).toBe(120);
    await all[1].set();
    await expectHidden(all, 'payments');
  });

  it('fits into etcd with the most rules that are allowed', async () => {
    const [a, b] = await site.three();
    const names = Array.from({ length: 10_000 }, (_, at) => `service-${at}-${'x'.repeat(150)}`);
    const { site: before } = a.running.rules;
    const settings = { values: {}, file: '', modifiedMs: 0, outline: [] };
    const values = { 'rules.export': excluding(...names) };
    await site.done(a.running.rules.commit({ settings, values, doubt: undefined }));
    expect(a.running.rules.site?.revision).toBe((before?.revision ?? 0) + 1);
    expect(site.etcd.value(`${overridesPrefix}rules`)?.length).toBeLessThan(1_500_000);
    expect(await b.lead()).toEqual(names);
  }, 60_000);
});

describe('three identical files', () => {
  it('that are changed one after the other need nothing else', async () => {
    const text = fileHiding('payments');
    const all = await site.three(text, text, text);
    for (const services of [['lab', 'payments'], ['bank'], []]) {
      for (const one of all) {
        one.write(fileHiding(...services));
        await expectHidden(all, ...services);
      }
      expect(all.flatMap(({ conditions }) => conditions)).toEqual([]);
    }
  });
});

describe('the first rules of a site', () => {
  it('exclude what any of the files excludes, if nobody has led yet', async () => {
    const all = await site.three(fileHiding(), fileHiding('lab'), fileHiding('payments'));
    expect(all.map(({ hidden }) => hidden.toSorted())).toEqual(all.map(() => ['lab', 'payments']));
  });

  it('are awaited from all replicas for a moment before one leads', async () => {
    const a = await site.machine('a').start();
    site.alive.add('b');
    await site.clock.advanceAsync(5_000);
    expect(a.running.overrides.isCurrent).toBe(false);
    await site.settle();
    expect(a.running.overrides.isCurrent).toBe(true);
  });

  it.each([0, 1, 2])(
    'are those of the last leader after an upgrade, if that is number %i',
    async (at) => {
      const services = ['lab', 'payments', 'bank'];
      await site.ledBy('abc'.charAt(at));
      const all = await site.three(...services.map((name) => fileHiding(name)));
      await expectHidden(all, ...services.slice(at, at + 1));
    },
  );

  it.each(['an older version', 'single mode'])(
    'withhold what a leader in %s withheld, until it is back',
    async (kind) => {
      if (kind === 'single mode') site.single = 'a';
      else await site.ledBy('a');
      site.alive.add('a');
      const [b, c] = [await site.machine('b').start(), await site.machine('c').start()];
      await site.settle();
      site.withheld = excluding('payments');
      expect(await b.lead()).toEqual(['payments']);
      site.single = undefined;
      await site.settle();
      await c.set('guard.count', 80);
      await expectHidden([b, c], 'payments');
      expect(c.conditions).toContain('config-withheld');
      const a = await site.machine('a', fileHiding('pay*')).start();
      await expectHidden([a, b, c], 'pay*');
      expect(c.conditions).not.toContain('config-withheld');
      expect(a.running.rules.config.guard.count).toBe(80);
    },
  );

  it('stop withholding if a person confirms that the former leader is gone', async () => {
    await site.ledBy('a');
    const b = await site.machine('b').start();
    await site.settle();
    site.withheld = excluding('payments');
    await b.lead();
    await b.set();
    await expectHidden([b]);
    expect(await b.lead()).toEqual([]);
  });

  it('do not hide from the election that something else has written its term', async () => {
    await site.done(
      site.etcd.directClient().commit([], [{ type: 'put', key: epochKey, value: '?' }]),
    );
    const [a] = await site.three();
    expect(a.running.overrides.isCurrent).toBe(true);
  });
});

describe('the rules of a site', () => {
  let all: [RulesMachine, RulesMachine, RulesMachine];
  beforeEach(async () => {
    all = await site.three();
    await all[0].set('rules.export', excluding('payments'));
    await site.settle();
  });

  it.each([fileHiding(), fileHiding('lab')])('are not changed by a new replica', async (text) => {
    const added = await site.machine('d', text).start();
    expect(added.running.overrides.isCurrent).toBe(false);
    await expectHidden([...all, added], 'payments');
  });

  it('return to a new etcd, even if a replica without data is the first in it', async () => {
    for (const one of all) one.kill();
    site.etcd = new ModelEtcd(site.clock);
    lose(all[2].dataDir);
    await all[2].start();
    await site.clock.advanceAsync(100);
    await all[1].start();
    await expectHidden([all[1], all[2]], 'payments');
  });

  it('return to an etcd that was restored from a backup, or whose value is damaged', async () => {
    const backup = site.etcd.value(`${overridesPrefix}rules`) ?? '';
    await all[0].set('rules.export', excluding('payments', 'lab'));
    await site.settle();
    for (const value of [backup, 'garbage']) {
      await putRules(value);
      expect(await all[1].lead()).toEqual(['payments', 'lab']);
      await expectHidden(all, 'payments', 'lab');
      expect(site.etcd.value(`${overridesPrefix}rules`)).toContain('"lab"');
    }
  });

  it('keep a replica from leading if they need a newer version', async () => {
    const values = { 'rules.export': [{ match: { planet: 'mars' }, action: 'exclude' }] };
    await putRules(JSON.stringify({ ...all[0].running.rules.site, revision: 99, values }));
    await expectHidden(all, 'payments');
    expect(all[1].running.overrides.isCurrent).toBe(false);
    expect(all[1].conditions).toContain('config-too-new');
  });

  it('are migrated to a single syncer on a new machine', async () => {
    const single = site.machine('d');
    const loaded = loadChecked(single.input);
    const start = { input: single.input, loaded, config: loaded.config! };
    await site.done(migrateRules(site.etcd.directClient(), start));
    await expectHidden([await single.start('single')], 'payments');
  });

  describe('at a last syncer with an outdated file', () => {
    let last: RulesMachine;
    beforeEach(async () => {
      for (const one of all) one.kill();
      last = await all[1].start('single');
      last.kill();
    });

    it('survive each loss of its data', async () => {
      const text = readFileSync(last.file, 'utf8');
      for (const _time of [1, 2]) {
        lose(last.dataDir);
        await expectHidden([await last.start('single')], 'payments');
        last.kill();
      }
      expect(readFileSync(last.file, 'utf8')).toBe(text);
    });

    it('survive damage to their record', async () => {
      damage(dataPath(last.dataDir, 'rules-in-force.json'));
      await expectHidden([await last.start('single')], 'payments');
    });

    it('survive a loss that comes with an edit of the file', async () => {
      last.write(fileHiding('billing'));
      lose(last.dataDir);
      await expectHidden([await last.start('single')], 'billing', 'payments');
    });

    it('survive a loss after a rename that has not reached the file', async () => {
      const { input } = last;
      const loaded = loadChecked(input);
      const config = { ...loaded.config!, clusterName: 'renamed' };
      (await openRules({ input, loaded, config }, () => undefined)).save();
      lose(last.dataDir);
      await expectHidden([await last.start('single')], 'payments');
    });

    it('are not taken from the file of another user', async (context) => {
      if (process.getuid?.() !== 0) context.skip('only root can give a file away');
      for (const file of findOutside(outsidePlaces(last.dataDir, last.file), 'rules'))
        chownSync(file, 12_345, 12_345);
      lose(last.dataDir);
      await expectHidden([await last.start('single')]);
    });

    it('do not pass to another site that uses the directory', async () => {
      last.write('clusterName: other\n');
      lose(last.dataDir);
      await expectHidden([await last.start('single')]);
    });

    it('have a second copy only until the file has them', async () => {
      expect(existsSync(`${last.dataDir}.rules`)).toBe(true);
      last.write(fileHiding('payments'));
      await last.start('single');
      expect(existsSync(`${last.dataDir}.rules`)).toBe(false);
    });
  });

  it('stay with the replica that goes back to single mode, and its changes return to the cluster', async () => {
    const [a, b, c] = all;
    for (const one of all) one.kill();
    await b.start('single');
    await expectHidden([b], 'payments');
    await b.set('rules.export', excluding('payments', 'lab'));
    for (const one of [a, b, c]) await one.start();
    await expectHidden(all, 'payments', 'lab');
  });
});
