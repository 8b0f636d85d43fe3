import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { blockWrites } from '../../../proto/system/replace-file.fixture.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createPool } from './enrolment.ts';
import { ClosedPool } from './closed-pool.ts';

it('goes on while its disk is full, and stores what it has learned as soon as that is possible', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-pool-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const clock = new VirtualClock();
  createPool({ dataDir, site: 'a', node: 'a' }, { isClosed: true, neighbours: [] }, clock.nowMs());
  const pool = new ClosedPool(dataDir, clock);
  let changes = 0;
  pool.onChange(() => (changes += 1));
  const unblock = blockWrites(join(dataDir, 'pool.json'));
  const neighbours = [{ site: 'b', gossip: '10.0.0.2:1', rpc: '10.0.0.2:2' }];
  pool.neighbours = neighbours;
  const key = { number: 9, key: Buffer.alloc(32, 1).toString('base64') };
  pool.learn({ statements: [], keys: [key] });
  expect(changes).toBe(1);
  expect(() => pool.inviter.invite(['10.0.0.1:2'], 60_000)).toThrow('cannot be written');

  unblock();
  pool.retryWrites();
  const next = new ClosedPool(dataDir, clock);
  expect(next.neighbours).toEqual(neighbours);
  expect(next.keys[0]).toEqual(key);
});
