// Two idle sites with their sync engines and canaries, connected by quiet streams on a virtual clock.

import { expect, it } from 'vitest';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { staleAfterMs } from '../../daemon/monitor/health/peer-conditions.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine, type ReplicaEngine } from '../../daemon/sync/engine.ts';
import { Application } from '../simulation/application.ts';
import { MemoryDisk, MemoryStore } from '../simulation/memory-store.ts';
import { driverOver } from '../simulation/assembled-driver.ts';
import { ModelRegistry } from '../simulation/model-registry.ts';
import { service } from '../simulation/one-engine.ts';
import { MemoryStream } from './models/memory-stream.ts';

const minuteMs = 60_000;
/** gRPC, two layers of TLS, the link's framing, TCP and IP, and the acknowledgement. */
const overheadBytes = 200;
/** An edge in a pool of 20 sites. */
const streamsOfAnEdge = 38;

async function startSite(
  clock: VirtualClock,
  siteName: string,
  site: number,
): Promise<ReplicaEngine> {
  const registry = new ModelRegistry(clock);
  const engine = createSyncEngine({
    cluster: siteName,
    clock,
    rules: defaultRules,
    limits: defaultGuardLimits,
    canaryMs: 10 * minuteMs,
    driver: driverOver(registry, clock),
    coordinator: createSingleCoordinator(new MemoryStore(new MemoryDisk(), clock)),
    random: seededRandom(site),
    logger: silentLogger,
  });
  await engine.start();
  const endpoint = `rest://10.0.${site}.1:80`;
  new Application({ clock, registry, site, service, instanceId: siteName, endpoint }).start();
  return engine;
}

it('keeps idle sites current and measured for 0.6 MB a day on the 38 streams of an edge', async () => {
  const clock = new VirtualClock();
  const names = ['factory-01', 'factory-02'] as const;
  const engines = [await startSite(clock, names[0], 1), await startSite(clock, names[1], 2)];
  const links = [0, 1].map((from) => {
    return new MemoryStream({
      clock,
      source: engines[from]!.exportSource,
      sink: engines[1 - from]!.peer(names[from]!),
      importer: names[1 - from]!,
      delayMs: 150,
      inTunnel: true,
    });
  });
  const wireBytes = (): number =>
    links.reduce((sum, { sent }) => sum + sent.bytes + sent.frames * overheadBytes, 0);
  // The canaries have measured for the first time by then.
  await clock.advanceAsync(25 * minuteMs);
  const before = wireBytes();

  // Two rounds of heartbeats, which follow every seventh change of the canary.
  const minutes = 2 * 64;
  for (let minute = 0; minute < minutes; minute++) {
    await clock.advanceAsync(minuteMs);
    for (const engine of engines) {
      const [peer] = engine.status().peers;
      expect(peer).toMatchObject({ link: 'connected', copies: 1, clockOffsetMs: 0 });
      expect(clock.nowMs() - peer!.lastHeardMs!).toBeLessThan(staleAfterMs);
      expect(clock.nowMs() - peer!.provenEqualMs!).toBeLessThan(76 * minuteMs);
    }
    const reported = links.map(({ exportStreams }) => exportStreams.statuses[0]!.report!.lag);
    for (const lag of [...engines.map((engine) => engine.status().peers[0]!.lag), ...reported]) {
      expect(lag.p50Ms).toBeGreaterThan(150);
      expect(lag.p50Ms).toBeLessThan(1_500);
      // The window grows in whole minutes.
      expect(clock.nowMs() - lag.lastSampleMs!).toBeLessThan((lag.windowSeconds + 61) * 1_000);
    }
  }
  const perStreamAndDay = ((wireBytes() - before) / links.length) * ((24 * 60) / minutes);
  expect(perStreamAndDay * streamsOfAnEdge).toBeLessThan(600_000);
  expect(links.flatMap(({ ends }) => ends)).toEqual([]);
});
