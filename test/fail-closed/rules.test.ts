import { cpSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { loadChecked } from '../../daemon/app/load-checked.ts';
import { dataPath } from '../../daemon/store/data-dir/table.ts';
import { excluding, fileHiding, RulesSite, type RulesMachine } from '../support/rules-site.ts';
import { backUp, damage, empty, lose } from './disk.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { row } from './table.ts';

const strict = fileHiding('bank', 'payments');
const hidden = ['bank', 'payments'];

let site: RulesSite;
beforeEach(() => {
  site = new RulesSite();
});

const single = (text = strict): Promise<RulesMachine> => site.machine('a', text).start('single');

/** Returns the replicas of a site whose rules are only in the file of the first. */
async function replicas(): Promise<[RulesMachine, RulesMachine, RulesMachine]> {
  const all = await site.three();
  all[0].write(strict);
  await site.settle();
  return all;
}

/** A running syncer keeps its rules and says why; `config check` and the next start refuse the file. */
async function expectRefused(one: RulesMachine, code: string): Promise<void> {
  await site.settle();
  expect(one.hidden).toEqual(hidden);
  expect(one.running.access.status().problems[0]?.code).toBe(code);
  expect(one.running.access.validate([]).problems[0]?.code).toBe(code);
  await expect(one.start('single')).rejects.toThrow(code);
}

/** The previous rules stay, also across a restart and a change of another key, until a person confirms. */
async function expectDoubted(one: RulesMachine): Promise<void> {
  await site.settle();
  expect([one.hidden, one.conditions]).toEqual([hidden, ['config-doubted']]);
  await one.set('log.level', 'debug');
  await one.start('single');
  expect(one.hidden).toEqual(hidden);
  await site.settle();
  expect([one.hidden, one.conditions]).toEqual([hidden, ['config-doubted']]);
  await one.set();
  expect([one.hidden, one.conditions]).toEqual([[], []]);
}

function setTime(file: string, shiftMs: number): void {
  const time = new Date(Date.now() + shiftMs);
  utimesSync(file, time, time);
}

row('rules', {
  'kill -9': [
    'a confirmed change is kept',
    async () => {
      const all = await site.three();
      await all[0].set('rules.export', excluding(...hidden));
      for (const one of all) one.kill();
      await all[1].start();
      await site.clock.advanceAsync(100);
      expect(await all[1].lead()).toEqual(hidden);
    },
  ],
  'full disk': [
    'the command fails, and nothing changes',
    async () => {
      const one = await single();
      blockWrites(dataPath(one.dataDir, 'rules-in-force.json'));
      const unblock = blockWrites(one.file);
      await expect(one.set('rules.export', [])).rejects.toMatchObject({
        code: 'settings.unwritable',
      });
      expect((await one.start('single')).hidden).toEqual(hidden);
      // With only the data directory full, the file keeps a change.
      unblock();
      await one.set('rules.export', excluding(...hidden, 'lab'));
      expect((await one.start('single')).hidden).toEqual([...hidden, 'lab']);
    },
  ],
  'empty file': [
    'the last rules stay; a start ends with 78',
    async () => {
      for (const text of ['', '\n', '# generated\n---\n']) {
        const one = await single();
        one.write(text);
        await expectRefused(one, 'config.damaged');
      }
    },
  ],
  'damaged file': [
    'the last rules stay; a start ends with 78',
    async () => {
      const lineEnds = new Set(
        [...strict.matchAll(/\n/g)].flatMap(({ index }) => [index, index + 1]),
      );
      const one = await single();
      for (let length = 1; length < strict.length; length += 1) {
        one.write(strict.slice(0, length));
        if (!lineEnds.has(length))
          expect(loadChecked(one.input).config, `${length}`).toBeUndefined();
      }
      one.write(strict.slice(0, 'clusterName: bei'.length));
      await expectRefused(one, 'config.damaged');
    },
  ],
  'lost directory': [
    'they stay, from the file or the other replicas',
    async () => {
      const [, b] = await replicas();
      lose(b.dataDir);
      expect((await b.start()).running.overrides.isCurrent).toBe(false);
      await site.settle();
      expect(await b.lead()).toEqual(hidden);
      const one = await single();
      lose(one.dataDir);
      expect((await one.start('single')).hidden).toEqual(hidden);
    },
  ],
  'restored backup': [
    'an older file that shares more waits for a person; a replica takes the rules of the site',
    async () => {
      const all = await site.three();
      const restore = backUp(all[0].dataDir);
      all[0].write(strict);
      await site.settle();
      restore();
      all[0].write(fileHiding());
      await all[0].start();
      await site.settle();
      expect(all.map((one) => one.hidden)).toEqual([hidden, hidden, hidden]);
      const one = await single();
      one.write(fileHiding());
      setTime(one.file, -86_400_000);
      await expectDoubted(one);
    },
  ],
  clone: [
    'the rules of the site stay',
    async () => {
      const all = await site.three();
      const clone = site.machine('d');
      cpSync(all[1].dataDir, clone.dataDir, { recursive: true });
      all[0].write(strict);
      await site.settle();
      await clone.start();
      await site.settle();
      expect([...all, clone].map((one) => one.hidden)).toEqual([hidden, hidden, hidden, hidden]);
    },
  ],
  'network split': [
    'a command fails; an edited file waits for etcd',
    async () => {
      const [a, b] = await replicas();
      a.isCutOff = true;
      await expect(a.set('rules.export', [])).rejects.toMatchObject({
        code: 'cluster.rules-unshared',
      });
      expect(readFileSync(a.file, 'utf8')).toBe(strict);
      a.write(fileHiding('bank'));
      await site.settle();
      expect([a.hidden, b.hidden]).toEqual([hidden, hidden]);
      expect(a.conditions).toContain('config-unshared');
      a.isCutOff = false;
      await site.settle();
      expect([a.hidden, b.hidden]).toEqual([['bank'], ['bank']]);
    },
  ],
  'wrong clock': [
    'a stricter rule applies; a file that seems older and shares more waits for a person',
    async () => {
      const one = await single(fileHiding('bank'));
      one.write(strict);
      setTime(one.file, -3_600_000);
      await site.settle();
      one.write(fileHiding());
      setTime(one.file, -7_200_000);
      await expectDoubted(one);
    },
  ],
});

describe('rules', () => {
  it('stay if their file is missing or invalid', async () => {
    const one = await single();
    rmSync(one.file);
    await site.settle();
    expect(one.running.access.status().problems[0]?.code).toBe('config.file-unreadable');
    await expect(one.start('single')).rejects.toThrow('config.file-unreadable');
    const other = await single();
    other.write(`${fileHiding()}guard: { count: many }\n`);
    await expectRefused(other, 'config.wrong-value');
  });

  it('stay if the syncer is started without their file', async () => {
    const one = await single();
    one.isFileNamed = false;
    expect((await one.start('single')).hidden).toEqual(hidden);
    await expectDoubted(one);
  });

  it('return to an emptied file when a command changes another key', async () => {
    const one = await single();
    empty(one.file);
    await one.set('log.level', 'debug');
    expect((await one.start('single')).hidden).toEqual(hidden);
    expect(loadChecked(one.input).config?.rules.export).toHaveLength(2);
  });

  it('come from the file if their record in the data directory is damaged', async () => {
    const one = await single();
    damage(dataPath(one.dataDir, 'rules-in-force.json'));
    expect((await one.start('single')).hidden).toEqual(hidden);
  });

  it('are protected by the record of an earlier version, too', async () => {
    const one = site.machine('a', strict);
    const { entries } = loadChecked(one.input);
    const ofRules = entries.filter(({ key }) => /^(?:rules|guard)\./.test(key));
    writeFileSync(
      dataPath(one.dataDir, 'rules-in-force.json'),
      JSON.stringify({ entries: ofRules, copies: 0 }),
    );
    empty(one.file);
    await expect(one.start('single')).rejects.toThrow('config.damaged');
  });

  it.each([fileHiding(), '{}', 'rules: {}'])('can be removed on purpose with %j', async (text) => {
    const one = await single();
    one.kill();
    one.write(text);
    expect((await one.start('single')).hidden).toEqual([]);
  });

  it.each(['log:\n  level: debug\n', 'gossip: { profile: wan }\n', '{"clusterName":"beijing"}\n'])(
    'are not at stake if only %j is commented out',
    async (text) => {
      const commented = text.replaceAll(/^/gm, '# ');
      const one = await single(text);
      one.kill();
      one.write(commented);
      await one.start('single');
      one.write(text);
      await site.settle();
      one.write(commented);
      await site.settle();
      expect(one.running.access.status().problems).toEqual([]);

      // What counts is the version that was read last.
      one.write('pool:\n  closed: true\n');
      await site.settle();
      one.write(commented);
      await expect(one.start('single')).rejects.toThrow('config.damaged');
    },
  );

  it('are not needed: a syncer starts with an empty file, and can go back to it', async () => {
    const one = await single('');
    await one.start('single');
    const { version } = await one.set('rules.export', excluding('bank'));
    await one.running.access.rollBack(version);
    expect((await one.start('single')).hidden).toEqual([]);
  });
});
