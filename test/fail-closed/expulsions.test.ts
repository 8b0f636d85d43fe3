import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { takeProof } from '../../daemon/mesh/trust/proof.ts';
import { backUp, empty, lose } from './disk.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { closedPool, hourMs, Machine, outcomeOf } from './machine.ts';
import { row } from './table.ts';

/** Returns a site, and the one that it has just expelled. */
async function afterExpulsion(): Promise<readonly [Machine, Machine]> {
  const [a, stolen] = await closedPool('a', 'stolen');
  expect(await a.admits(stolen)).toBe(true);
  a.pool.expel('stolen', false);
  a.pool.confirm();
  return [a, stolen];
}

row('expulsions', {
  'kill -9': [
    'is kept',
    async () => {
      const [a, stolen] = await afterExpulsion();
      expect(await (await a.start()).admits(stolen)).toBe(false);
    },
  ],
  'full disk': [
    'holds at once, is reported as not stored, and is stored when there is space',
    async () => {
      const [a, stolen] = await closedPool('a', 'stolen');
      const expel = (): void => {
        a.pool.expel('stolen', false);
        a.pool.confirm();
      };
      const free = blockWrites(a.file('pool.json'));
      expect(await outcomeOf(expel)).toBe('store.not-durable');
      expect(await a.admits(stolen)).toBe(false);
      expect(await outcomeOf(expel)).toBe('store.not-durable');
      free();
      a.pool.retryWrites();
      expect(await (await a.clone()).admits(stolen)).toBe(false);
      expect(await outcomeOf(expel)).toBe('ok');
    },
  ],
  'empty file': [
    'the daemon refuses to start',
    async () => {
      const [a] = await afterExpulsion();
      empty(a.file('pool.json'));
      expect(await outcomeOf(() => a.start())).toBe('pool.damaged');
    },
  ],
  'damaged file': [
    'the daemon refuses to start, even if only one letter of the expulsion is wrong',
    async () => {
      const [a] = await afterExpulsion();
      const file = a.file('pool.json');
      writeFileSync(file, readFileSync(file, 'utf8').replace('removesCopies', 'removesCopiez'));
      expect(await outcomeOf(() => a.start())).toBe('pool.damaged');
    },
  ],
  'lost directory': [
    'the site admits nobody',
    async () => {
      const [a, stolen] = await afterExpulsion();
      lose(a.dataDir);
      expect((await a.start()).place.mode).toBe('waiting');
      expect(await a.admits(stolen)).toBe(false);
    },
  ],
  'restored backup': [
    'is learned from the other members before the ports open',
    async () => {
      const [a, stolen, c] = await closedPool('a', 'stolen', 'c');
      const restore = backUp(a.dataDir);
      a.pool.expel('stolen', false);
      await a.exchangeWith(c);
      restore();
      await a.start();
      expect(await a.admits(stolen)).toBe(false);
      expect(a.place.gossip.keys).toEqual([c.pool.keys[0]?.key]);
    },
  ],
  clone: [
    'holds for every clone of the expelled machine',
    async () => {
      const [a, stolen] = await afterExpulsion();
      expect(await a.admits(await stolen.clone())).toBe(false);
    },
  ],
  'network split': [
    'holds on this side at once, and on the other side at the first contact',
    async () => {
      const [a, stolen, c] = await closedPool('a', 'stolen', 'c');
      a.pool.expel('stolen', false);
      expect([await a.admits(stolen), await c.admits(stolen)]).toEqual([false, true]);
      await c.exchangeWith(a);
      expect(await c.admits(stolen)).toBe(false);
    },
  ],
  'wrong clock': [
    'holds, whatever its date',
    async () => {
      const [a, stolen] = await afterExpulsion();
      a.clock.jumpWallClock(-12 * hourMs);
      expect(await (await a.start()).admits(stolen)).toBe(false);
    },
  ],
});

it('in a restored pool of two, nothing that the other site signs counts before the confirmation', async () => {
  const [a, stolen] = await closedPool('a', 'stolen');
  const restore = backUp(a.dataDir);
  a.pool.expel('stolen', false);
  restore();
  await a.start();
  const accomplice = await new Machine('accomplice').join(stolen.invite());
  await stolen.exchangeWith(a);
  expect(await a.admits(accomplice)).toBe(false);
  expect(a.pool.expel('stolen', false)).toEqual([]);
  a.suspension.confirm();
  expect([await a.admits(stolen), await a.admits(accomplice)]).toEqual([false, false]);
});

it('a confirmed restore catches up with the only other site', async () => {
  const [a, b] = await closedPool('a', 'b');
  backUp(a.dataDir)();
  await a.start();
  const later = await new Machine('later').join(b.invite());
  a.suspension.confirm();
  await b.exchangeWith(a);
  expect(await a.admits(later)).toBe(true);
});

it('an expelled site cannot bring statements of its own to a member', async () => {
  const [a, stolen] = await afterExpulsion();
  stolen.pool.expel('a', false);
  takeProof(a.pool, stolen.pool.sharedState.statements);
  expect(a.pool.expulsion).toBeUndefined();
});
