// Two sites with empty exports on loopback ports. The larger scenarios are in test/replication.

import { expect, it, onTestFinished, vi } from 'vitest';
import type { ExportSource, ImportSink } from '../../model/records.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { Transport } from '../transport/transport.ts';
import { createReplication } from './replication.ts';

const digests = (): number[] => Array.from({ length: 256 }, () => 0);
const ignore = (): void => undefined;

/** Starts a site. `intervals` gets the agreed interval of each heartbeat that it receives: 0 on a regular stream. */
async function startSite(site: string, leads: () => boolean) {
  const intervals: number[] = [];
  const source: ExportSource = {
    cluster: site,
    epoch: 'first',
    revision: 0,
    health: { state: 'healthy', reason: '' },
    ready: true,
    size: 0,
    since: () => [],
    records: () => [],
    digests,
    bucket: () => [],
    onChange: () => ignore,
  };
  const sinkFor = (peer: string): ImportSink => ({
    cluster: peer,
    position: undefined,
    snapshotBegin: ignore,
    upsert: ignore,
    snapshotEnd: ignore,
    remove: ignore,
    advance: ignore,
    heartbeat: ({ intervalMs }) => void intervals.push(intervalMs ?? 0),
    setStreamState: ignore,
    digests,
    bucket: () => new Map(),
    report: () => undefined,
  });
  const replication = createReplication({
    cluster: site,
    node: `${site}-1`,
    source,
    sinkFor,
    leads,
    lookup: { find: () => [], withholds: () => false },
    transport: new Transport({ clock: systemClock, random: seededRandom(1), logger: silentLogger }),
    listen: { host: '127.0.0.1', port: 0 },
    push: 'never',
    // With these limits, a single peer already makes a large pool.
    limits: { heartbeatMs: 20, beatsPerSecond: 25 },
    clock: systemClock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  const { port } = await replication.start();
  onTestFinished(() => replication.stop(false));
  return { replication, address: `127.0.0.1:${port}`, intervals };
}

it('asks for a quiet stream only once this replica leads its site', async () => {
  let leads = false;
  const shanghai = await startSite('shanghai', () => true);
  const { replication, intervals } = await startSite('beijing', () => leads);
  const addresses = [shanghai.address];
  replication.connect({ cluster: 'shanghai', addresses, tls: false, liveNodes: ['shanghai-1'] });
  const patience = { timeout: 20_000 };

  // A request in the first echo would be confirmed by the third heartbeat.
  await vi.waitUntil(() => intervals.length >= 4 || intervals.some((ms) => ms > 0), patience);
  expect(new Set(intervals)).toEqual(new Set([0]));

  leads = true;
  await expect.poll(() => intervals.at(-1), patience).toBe(10_000);
});
