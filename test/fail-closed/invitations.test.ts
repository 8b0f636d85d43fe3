import { linkSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { readCode, writeCode } from '../../daemon/mesh/trust/code.ts';
import { backUp, damage, empty, lose } from './disk.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { closedPool, hourMs, Machine, outcomeOf } from './machine.ts';
import { row } from './table.ts';

const present = (code: string, site = 'late'): Promise<string> =>
  outcomeOf(() => new Machine(site).join(code));

const refusesToStart = (accident: (file: string) => void) => async () => {
  const [a] = await closedPool('a');
  a.invite();
  accident(a.file('pool.json'));
  expect(await outcomeOf(() => a.start())).toBe('pool.damaged');
};

row('invitations', {
  'kill -9': [
    'an open one stays open, a used one stays used',
    async () => {
      const [a] = await closedPool('a');
      const code = a.invite();
      await a.start();
      expect(await present(code, 'b')).toBe('ok');
      await a.start();
      expect(await present(code)).toBe('invite.used');
    },
  ],
  'full disk': [
    'none is made',
    async () => {
      const [a] = await closedPool('a');
      blockWrites(a.file('pool.json'));
      expect(await outcomeOf(() => a.invite())).toBe('store.unwritable');
    },
  ],
  'empty file': ['the daemon refuses to start', refusesToStart(empty)],
  'damaged file': ['the daemon refuses to start', refusesToStart(damage)],
  'lost directory': [
    'none works',
    async () => {
      const [a] = await closedPool('a');
      const code = a.invite();
      lose(a.dataDir);
      await a.start();
      expect(await present(code)).toBe('invite.other-site');
    },
  ],
  'restored backup': [
    'those that were open are void',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      const [used, open] = [a.invite(), a.invite()];
      const restore = backUp(a.dataDir);
      await present(used, 'c');
      await a.exchangeWith(b);
      restore();
      await a.start();
      expect(await present(used)).toBe('invite.ended');
      a.suspension.confirm();
      await a.exchangeWith(b);
      expect(await present(used)).toBe('invite.used');
      expect(await present(open)).toBe('invite.ended');
      expect(await present(a.invite())).toBe('ok');
    },
  ],
  clone: [
    'one that was used at the original is used at the clone',
    async () => {
      const [a, b, c] = await closedPool('a', 'b', 'c');
      const code = a.invite();
      const clone = await a.clone();
      await present(code, 'd');
      for (const other of [b, c]) await a.exchangeWith(other);
      await clone.exchangeWith(b);
      const atClone = writeCode({ ...readCode(code), addresses: [clone.address.rpc] });
      expect(await present(atClone)).toBe('invite.used');
    },
  ],
  'network split': [
    'after a restart without other members, only new ones work',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      const old = a.invite();
      b.kill();
      await (await a.start()).exchangeWith(b);
      expect(await present(old)).toBe('invite.unconfirmed');
      expect(await present(a.invite())).toBe('ok');
    },
  ],
  'wrong clock': [
    'setting it back neither extends nor revives one',
    async () => {
      const [a] = await closedPool('a');
      const code = a.invite();
      a.clock.advance(0.9 * hourMs);
      a.clock.jumpWallClock(-0.9 * hourMs);
      a.clock.advance(0.2 * hourMs);
      expect(await present(code)).toBe('invite.ended');
      a.pool.retryWrites();
      const second = a.invite();
      await a.start();
      expect(await present(code)).toBe('invite.ended');
      a.clock.jumpWallClock(-5 * hourMs);
      await a.start();
      expect(await present(second)).toBe('invite.unconfirmed');
    },
  ],
});

it('a site whose clock is days ahead is told so, and does not use up its invitation', async () => {
  const [a] = await closedPool('a');
  const [b, code] = [new Machine('b'), a.invite()];
  b.clock.jumpWallClock(72 * hourMs);
  expect(await outcomeOf(() => b.join(code))).toBe('invite.clocks-apart');
  expect(await present(code)).toBe('ok');
});

it('after a return to a snapshot, none works until another member has said which were used', async () => {
  const [a, b] = await closedPool('a', 'b');
  const [used, open] = [a.invite(), a.invite()];
  // Like a snapshot of the disk, a hard link keeps the file itself.
  linkSync(a.file('pool.json'), a.file('snapshot'));
  await present(used, 'c');
  await a.exchangeWith(b);
  renameSync(a.file('snapshot'), a.file('pool.json'));
  await a.start();
  expect(await present(used)).toBe('invite.unconfirmed');
  await a.exchangeWith(b);
  expect(await present(used)).toBe('invite.used');
  expect(await present(open)).toBe('ok');
});

it('a restored founder refuses the code of its only guest, who is away, also after a restart', async () => {
  const [a] = await closedPool('a');
  const code = a.invite();
  const restore = backUp(a.dataDir);
  (await new Machine('b').join(code)).kill();
  restore();
  await a.start();
  expect(await present(code)).toBe('invite.ended');
  await a.start();
  expect(await present(code)).toBe('invite.ended');
});

it('a founder that is restored from before its first guest learns from that guest', async () => {
  const [a] = await closedPool('a');
  const code = a.invite();
  const restore = backUp(a.dataDir);
  const b = await new Machine('b').join(code);
  restore();
  (await a.start()).suspension.confirm();
  await b.exchangeWith(a);
  await expect.poll(() => a.admits(b), { timeout: 30_000 }).toBe(true);
  expect(await present(code)).toBe('invite.used');
});

it('admits as many machines as it was made for, across a restart and at the same moment', async () => {
  const [a] = await closedPool('a');
  const code = a.invite({ uses: 3 });
  const b = await new Machine('b').join(code);
  expect(await present(code, 'b')).toBe('invite.name-taken');
  await (await a.start()).exchangeWith(b);
  expect(a.pool.inviter.openInvitations('a')).toMatchObject([{ uses: 3, usedBy: ['b'] }]);
  const outcomes = await Promise.all(['c', 'd', 'e'].map((site) => present(code, site)));
  expect(outcomes.sort()).toEqual(['invite.used', 'ok', 'ok']);
  expect(a.pool.inviter.openInvitations('a')).toEqual([]);
});

it('keeps a partly used invitation revoked after a restart, and void after a restore', async () => {
  const [a] = await closedPool('a');
  const code = a.invite({ uses: 3 });
  await present(code, 'b');
  const restore = backUp(a.dataDir);
  a.pool.inviter.revoke(a.pool.inviter.openInvitations('a')[0]!.id, 'a');
  await a.start();
  expect(await present(code)).toBe('invite.revoked');
  restore();
  await a.start();
  expect(await present(code)).toBe('invite.ended');
});

it('lets a limited member neither invite nor expel, and be no replica of its inviter', async () => {
  const [a] = await closedPool('a');
  const code = a.invite({ isLimited: true });
  expect(await outcomeOf(() => new Machine('a').join(code, true))).toBe('invite.name-taken');
  const b = await new Machine('b').join(code);
  expect(await outcomeOf(() => b.invite())).toBe('pool.limited');
  expect(await outcomeOf(() => b.pool.expel('a', false))).toBe('pool.limited');
});

it('admits nobody with a limited invitation whose limit is lost', async () => {
  const [a] = await closedPool('a');
  const code = a.invite({ isLimited: true });
  const file = a.file('pool.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/,\s*"isLimited": true/, ''));
  await a.start();
  expect(await present(code)).toBe('invite.unknown');
});

it('lets a limited member admit its own replica, which the others accept as limited', async () => {
  const [a] = await closedPool('a');
  const b = await new Machine('b').join(a.invite({ isLimited: true }));
  const code = b.invite({ isForOwnSite: true });
  expect(await outcomeOf(() => new Machine('c').join(code, true))).toBe('invite.own-site-only');
  const replica = await new Machine('b').join(code, true);
  await b.exchangeWith(a);
  expect(await a.admits(replica)).toBe(true);
  expect(a.pool.roster.rights.isLimited(replica.pool.root)).toBe(true);
});
