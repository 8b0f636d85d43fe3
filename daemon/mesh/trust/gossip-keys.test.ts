import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createPool } from './enrolment.ts';
import { ClosedPool } from './closed-pool.ts';
import { firstRing, keepRing } from './gossip-keys.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'syncer-keys-'));
afterAll(() => rmSync(dataDir, { recursive: true }));

it('a new key is accepted, then used, then the only one; a pool that closes accepts plain gossip meanwhile', () => {
  const clock = new VirtualClock();
  const place = { dataDir, site: 'beijing', node: 'bj-1' };
  createPool(place, { isClosed: false, neighbours: [] }, clock.nowMs());
  const pool = new ClosedPool(dataDir, clock);
  const said: string[] = [];
  const names = new Map<string, string>([[pool.keys[0]?.key ?? '', 'old']]);
  const gossip = {
    setKeys: async (keys: readonly string[], plain: string) =>
      void said.push(`${keys.map((key) => names.get(key) ?? 'fresh').join('+')} ${plain}`),
  };
  const first = firstRing(pool, false);
  expect(first.plain).toBe('sent');
  const stop = keepRing(pool, first, gossip, { clock, logger: silentLogger });

  pool.close();
  clock.advance(10_000);
  // The first key may have been heard while the pool was open.
  expect(said).toEqual(['old+fresh taken', 'fresh+old taken', 'fresh refused']);

  said.length = 0;
  const key = Buffer.alloc(32, 7).toString('base64');
  names.set(key, 'new');
  pool.learn({ statements: [], keys: [{ number: 2, key }] });
  // Other news in the meantime delays nothing.
  clock.advance(1_000);
  pool.learn({ statements: [], keys: [{ number: 0, key: Buffer.alloc(16).toString('base64') }] });
  clock.advance(1_500);
  expect(said).toEqual(['fresh+new refused', 'new+fresh refused']);
  clock.advance(5_000);
  expect(said.at(-1)).toBe('new refused');
  // A member that was away starts with the present keys.
  expect(firstRing(new ClosedPool(dataDir, clock), false)).toEqual({
    keys: [key],
    plain: 'refused',
  });
  stop();
});
