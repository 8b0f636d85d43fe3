import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { findMarkers, markClosed } from '../../daemon/mesh/trust/closed-marker.ts';
import { backUp, damage, empty, lose, newDataDir } from './disk.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { closedPool, hourMs, Machine, outcomeOf } from './machine.ts';
import { row } from './table.ts';

const refusesToStart = (accident: (file: string) => void) => async () => {
  for (const name of ['pool.json', 'pool.key']) {
    const [a] = await closedPool('a');
    accident(a.file(name));
    expect(await outcomeOf(() => a.start())).toBe('pool.damaged');
  }
};

row('pool membership', {
  'kill -9': [
    'is kept',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      await Promise.all([a.start(), b.start()]);
      expect(a.place.mode).toBe('closed');
      expect(await a.admits(b)).toBe(true);
    },
  ],
  'full disk': [
    'a join fails on either side, and the invitation stays valid',
    async () => {
      const [a] = await closedPool('a');
      const [b, code] = [new Machine('b'), a.invite()];
      const disks = [
        [b.file('pool.joining'), 'store.unwritable'],
        [a.file('pool.json'), 'invite.not-stored'],
        [b.file('pool.json'), 'store.unwritable'],
      ] as const;
      for (const [file, error] of disks) {
        expect(a.pool.roster.rootsOf('b')).toEqual([]);
        const free = blockWrites(file);
        expect(await outcomeOf(() => b.join(code))).toBe(error);
        free();
      }
      expect(await a.admits(await b.join(code))).toBe(true);
    },
  ],
  'empty file': ['the daemon refuses to start', refusesToStart(empty)],
  'damaged file': ['the daemon refuses to start', refusesToStart(damage)],
  'lost directory': [
    'the site admits nobody, and waits for an invitation',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      lose(b.dataDir);
      const { place } = await b.start();
      expect(place).toMatchObject({ mode: 'waiting', gossip: { plain: 'refused' } });
      expect(await b.admits(a)).toBe(false);
      a.pool.expel('b', false);
      await b.join(a.invite());
      expect(await b.admits(a)).toBe(true);
    },
  ],
  'restored backup': [
    'a backup from before the pool does not open the site',
    async () => {
      const [a] = await closedPool('a');
      const b = await new Machine('b').start();
      const restore = backUp(b.dataDir);
      await b.join(a.invite());
      restore();
      expect((await b.start()).place.mode).toBe('waiting');
    },
  ],
  clone: [
    'it is the same member, and no other site',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      const { pool } = await b.clone();
      expect(a.pool.roster.siteOf(pool.root)).toBe('b');
      expect(a.pool.roster.sites.map(({ name }) => name)).toEqual(['a', 'b']);
    },
  ],
  'network split': [
    'a new site proves its admission, unless its inviter is expelled',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      const c = await new Machine('c').join(a.invite());
      // Nothing has gone from a to b since.
      expect(await b.admits(c)).toBe(true);
      b.pool.expel('a', false);
      expect(await b.admits(await new Machine('d').join(a.invite()))).toBe(false);
    },
  ],
  'wrong clock': [
    'it stays closed, and refuses members whose clock differs by days',
    async () => {
      const [a, b] = await closedPool('a', 'b');
      for (const days of [30, -60]) {
        a.clock.jumpWallClock(days * 24 * hourMs);
        expect(await a.admits(b)).toBe(false);
      }
      expect((await a.start()).place.mode).toBe('closed');
    },
  ],
});

it('a site opens again when a person deletes the files that the status names', async () => {
  const [a] = await closedPool('a');
  a.settings = 'log: { level: info }';
  await a.start();
  rmSync(a.file('pool.json'));
  const { markers = [] } = (await a.start()).place;
  expect(markers).toHaveLength(3);
  for (const marker of markers) {
    expect((await a.start()).place.mode).toBe('waiting');
    rmSync(marker);
  }
  expect((await a.start()).place.mode).toBe('open');
});

it('with pool.closed, a site on a new machine waits, too', async () => {
  const a = new Machine('a');
  a.settings = 'pool: { closed: true }';
  expect((await a.start()).place.mode).toBe('waiting');
});

it('the marker goes to the state root if no other place is writable', () => {
  const dataDir = newDataDir();
  const stateRoot = join(dirname(dataDir), 'state');
  mkdirSync(stateRoot);
  blockWrites(`${dataDir}.closed`);
  const places = { dataDir, configFile: '', stateRoot };
  expect(markClosed(places)).toBe(true);
  expect(findMarkers(places)).toEqual(readdirSync(stateRoot).map((name) => join(stateRoot, name)));
  expect(findMarkers({ ...places, dataDir: `${dataDir}-2` })).toEqual([]);
});

it('a site that joins while the inviter is still starting learns its address', async () => {
  const [a] = await closedPool('a');
  const code = a.invite();
  await a.start(false);
  const asked = vi.spyOn(a.pool, 'located', 'get');
  const joining = new Machine('b').join(code);
  await expect.poll(() => asked.mock.calls.length, { timeout: 30_000 }).toBe(1);
  a.pool.locate(a.address);
  expect((await joining).pool.neighbours).toContainEqual(a.address);
});
