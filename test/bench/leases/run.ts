// Benchmark: one daemon keeps 150,000 copies alive in a lab registry, with the shortest lease that the daemon uses (60
// s, for `grace 30s`) and with a 10-minute lease. This is compared with a bare loop that sends single heartbeats, like
// SDKs.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Pool } from 'undici';
import { goal, type BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { configFile } from '../measured-daemon.ts';
import { processLoad } from '../process-load.ts';
import { round } from '../statistics.ts';
import { startCountingLab } from './counting-lab.ts';
import { importing, importLimitMs, imports, peer, services } from './lab-import.ts';

const sizes = { full: 300, quick: 40 };
/** Shorter than the time between two renewals of one lease, so that the load is steady. */
const windowSeconds = 15;
/** After a start all leases are renewed within 30 s (daemon/sync/apply/lease-keeper.ts). */
const startSpreadSeconds = 30;
/** SDKs renew every 30 s (servicecenter.md §5, the default health check). */
const singleIntervalSeconds = 30;
const singleLoopMs = 5_000;
const singleConnections = 8;

/** Runs the benchmark. Takes about five minutes, one and a half if quick (with 20,000 copies). */
export async function runLeasesBench(context: BenchContext): Promise<object> {
  const instancesPerService = context.quick ? sizes.quick : sizes.full;
  const copies = services * instancesPerService;
  const judged = !context.quick;
  await using generated = await startGeneratedPeer({
    cluster: peer,
    services,
    instancesPerService,
  });
  const short = await atShortLease(context, generated.gossip, copies);
  const long = await atLongLease(context, generated.gossip, copies);
  return {
    registry: 'lab',
    quick: context.quick,
    copies,
    shortLease: short,
    longLease: long,
    goals: [
      goal('leases, 10 min: cores', { atMost: 0.3 }, long.coresAtTenMinutes, judged),
      goal('leases, 10 min: MB resident', { atMost: 512 }, long.steady.rssWorstMb, judged),
      goal('leases, shortest: cores', { atMost: 1 }, short.steady.cores, judged),
      goal(
        'leases, shortest: part of the processor time of single heartbeats, for each renewal',
        { atMost: 1 },
        short.millisecondsPerRenewal / short.singleHeartbeats.millisecondsEach,
        judged,
      ),
    ],
  };
}

/** Measures the steady state with a 60-second lease, in which every copy is renewed every 20 s. */
async function atShortLease(context: BenchContext, gossip: string, copies: number) {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const lab = stack.use(await startCountingLab());
  const config = stack.use(await configFile({ rules: { absence: 'grace 30s' } }));
  const daemon = stack.use(await importing(context, lab.url, gossip, ['--config', config.path]));
  const imported = await imports(context, daemon, copies, 'lease 60 s');
  // Waits for a whole cycle, so that renewals are spread evenly.
  await wait(20_000, undefined, { signal });
  say(`lease 60 s: measuring for ${windowSeconds} s`);
  const before = await lab.count();
  const steady = await processLoad(daemon.daemon.pid, windowSeconds, signal);
  const after = await lab.count();
  const renewals = after.renewals - before.renewals;
  const { figures } = await daemon.state();
  say('single heartbeats by a bare loop');
  const singleHeartbeats = await heartbeatsByBareLoop(lab.url, copies);
  return {
    leaseSeconds: 60,
    imported,
    steady,
    renewalsPerSecond: Math.round(renewals / steady.seconds),
    /** Includes all other work of the daemon: reading the registry, the pool, the peer. */
    millisecondsPerRenewal: round((steady.cores * steady.seconds * 1000) / renewals, 4),
    alive: after.alive,
    inTimeShare: figures?.leasesInTimeShare,
    singleHeartbeats,
  };
}

/**
 * A 10-minute lease is renewed every 200 s, which is too long to wait for. So two parts are measured: a restarted
 * daemon renews everything within half a minute, and then nothing for a while. The result is calculated from both:
 * quiet + 150,000 / 200 s × the cost of one renewal.
 */
async function atLongLease(context: BenchContext, gossip: string, copies: number) {
  const { signal, say } = context;
  await using stack = new AsyncDisposableStack();
  const lab = stack.use(await startCountingLab());
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-bench-'));
  stack.defer(() => rm(dataDir, { recursive: true, force: true }));
  let imported;
  {
    await using first = await importing(context, lab.url, gossip, [], dataDir);
    imported = await imports(context, first, copies, 'lease 10 min');
  }
  say('lease 10 min: starting the daemon again');
  const startMs = performance.now();
  const daemon = stack.use(await importing(context, lab.url, gossip, [], dataDir));
  await daemon.until(({ figures }) => figures?.leasesKept === copies, importLimitMs);
  const restartSeconds = round((performance.now() - startMs) / 1000);
  const before = await lab.count();
  say('lease 10 min: all renewed within half a minute');
  const burst = await processLoad(daemon.daemon.pid, startSpreadSeconds + 5, signal);
  const between = await lab.count();
  say(`lease 10 min: measuring for ${windowSeconds} s`);
  const steady = await processLoad(daemon.daemon.pid, windowSeconds, signal);
  const after = await lab.count();
  const renewals = between.renewals - before.renewals;
  const millisecondsPerRenewal = ((burst.cores - steady.cores) * burst.seconds * 1000) / renewals;
  const perSecond = copies / 200;
  return {
    leaseSeconds: 600,
    imported,
    restart: { secondsUntilAllKept: restartSeconds, renewals, load: burst },
    steady,
    renewalsMeanwhile: after.renewals - between.renewals,
    alive: after.alive,
    /** The cost of one renewal in a batch. */
    millisecondsPerRenewal: round(millisecondsPerRenewal, 4),
    renewalsPerSecondAtTenMinutes: perSecond,
    /** Calculated from both parts, as described above. */
    coresAtTenMinutes: round(
      steady.cores + (perSecond * Math.max(0, millisecondsPerRenewal)) / 1000,
      3,
    ),
  };
}

/** Sends one heartbeat per call, like SDKs. Returns the rate that a loop reaches, and the cost of each. */
async function heartbeatsByBareLoop(url: string, copies: number) {
  const pool = new Pool(url, { connections: singleConnections });
  try {
    const list = await pool.request({
      method: 'GET',
      path: '/v4/default/registry/microservices',
      headers: { 'x-domain-name': 'default' },
    });
    const { services: listed } = (await list.body.json()) as { services: { serviceId: string }[] };
    const first = listed[0]?.serviceId ?? '';
    const found = await pool.request({
      method: 'GET',
      path: `/v4/default/registry/microservices/${first}/instances`,
      headers: { 'x-domain-name': 'default' },
    });
    const { instances } = (await found.body.json()) as { instances: { instanceId: string }[] };
    const startMs = performance.now();
    const startCpu = process.cpuUsage();
    let sent = 0;
    const loop = async (): Promise<void> => {
      while (performance.now() - startMs < singleLoopMs) {
        const { instanceId } = instances[sent % instances.length] ?? { instanceId: '' };
        sent += 1;
        const answer = await pool.request({
          method: 'PUT',
          path: `/v4/default/registry/microservices/${first}/instances/${instanceId}/heartbeat`,
          headers: { 'x-domain-name': 'default' },
        });
        await answer.body.dump();
        if (answer.statusCode !== 200) throw new Error(`heartbeat: ${answer.statusCode}`);
      }
    };
    await Promise.all(Array.from({ length: singleConnections }, loop));
    const seconds = (performance.now() - startMs) / 1000;
    const { user, system } = process.cpuUsage(startCpu);
    const millisecondsEach = (user + system) / 1000 / sent;
    const neededPerSecond = copies / singleIntervalSeconds;
    return {
      perSecond: Math.round(sent / seconds),
      cores: round((user + system) / 1e6 / seconds, 2),
      millisecondsEach: round(millisecondsEach, 4),
      neededPerSecond: Math.round(neededPerSecond),
      /** Calculated from the measured cost of one heartbeat and the needed rate. */
      coresExtrapolated: round((millisecondsEach * neededPerSecond) / 1000, 3),
    };
  } finally {
    await pool.destroy();
  }
}
