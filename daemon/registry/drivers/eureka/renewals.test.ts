// Runs each case twice at a model of Eureka's lease table, with and without copies, and expects the same natives to stay.

import { expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { Cached } from '../../assemble.ts';
import type { Result } from '../../result.ts';
import { ok, signal } from '../../writer/writer.fixture.ts';
import type { ServerState } from './api.ts';
import { createRenew } from './renewals.ts';
import { createServerMonitor } from './server-monitor.ts';
import { decodeSingle } from './wire.ts';

interface Case {
  readonly natives: number;
  /** These stop renewing in the sixth minute. */
  readonly silent: number;
  readonly stay: number;
  readonly everySeconds?: number;
  readonly expectedEverySeconds?: number;
  /** The clients that the server expects beyond those that it lists. */
  readonly spare?: number;
  readonly dashboard?: 'hidden';
  readonly selfPreservation?: 'off';
  readonly copiesGoAt?: number;
  readonly syncerRestartsAt?: number;
  readonly uncounted?: 'refused';
}

const cutAt = 300;
const leaseMs = 90_000;

class Server {
  readonly leases = new Map<string, number>();
  readonly #case: Case;
  /** Its clock is not the syncer's. */
  nowMs = 7e9;
  #counted = 0;
  #lastMinute = 0;

  constructor(of: Case) {
    this.#case = of;
  }

  get threshold(): number {
    const { spare = 1, expectedEverySeconds = 30 } = this.#case;
    return Math.floor((this.leases.size + spare) * (60 / expectedEverySeconds) * 0.85);
  }

  renew(id: string, counts: boolean): boolean {
    if (!this.leases.has(id)) return false;
    this.leases.set(id, this.nowMs + leaseMs);
    if (counts) this.#counted++;
    return true;
  }

  endMinute(): void {
    [this.#lastMinute, this.#counted] = [this.#counted, 0];
  }

  evict(): void {
    if (this.#case.selfPreservation !== 'off' && this.#lastMinute <= this.threshold) return;
    const expired = [...this.leases].filter(([, storedMs]) => this.nowMs > storedMs + leaseMs);
    const limit = this.leases.size - Math.floor(this.leases.size * 0.85);
    for (const [id] of expired.slice(0, limit)) this.leases.delete(id);
  }

  instance(id: string) {
    const lastRenewalTimestamp = this.leases.get(id);
    const leaseInfo = { lastRenewalTimestamp, renewalIntervalInSecs: this.#case.everySeconds };
    return this.leases.has(id)
      ? decodeSingle({ instance: { app: 'A', instanceId: id, leaseInfo } })
      : undefined;
  }

  state(): ServerState {
    const { dashboard, selfPreservation } = this.#case;
    const fewestRenewals = dashboard === 'hidden' ? undefined : this.threshold;
    return { peers: [], selfPreservation, fewestRenewals };
  }
}

function syncerAt(server: Server, of: Case, clock: VirtualClock) {
  const state = () => Promise.resolve(server.state());
  const monitor = createServerMonitor({ state }, { auditMs: 0 }, clock, silentLogger);
  const entries = () =>
    [...server.leases.keys()].map((instanceId) => {
      const origin = instanceId.startsWith('copy') ? 'south' : undefined;
      return { instanceId, data: 'A', listed: true, origin } as Cached<string>;
    });
  const refusal = { ok: false, error: { kind: 'refused', status: 405 } } as Result<boolean>;
  const renew = createRenew({
    api: {
      renew: (_app, id) => ok(server.renew(id, true)),
      renewUncounted: (_app, id) =>
        of.uncounted === 'refused' ? Promise.resolve(refusal) : ok(server.renew(id, false)),
      instance: (_app, id) => ok(server.instance(id)),
    },
    informer: { synced: true, cache: { entries } },
    monitor,
    clock,
    random: seededRandom(1),
  });
  return { renew, monitor };
}

/** Returns the natives and copies that are listed after 13 minutes. The server's minutes end at second `phase`. */
async function run(of: Case, copies: number, phase: number) {
  const { everySeconds = 30 } = of;
  const clock = new VirtualClock();
  const server = new Server(of);
  let syncer = syncerAt(server, of, clock);
  for (let n = 0; n < of.natives; n++) server.leases.set(`native-${n}`, server.nowMs + leaseMs);
  for (let n = 0; n < copies; n++) server.leases.set(`copy-${n}`, server.nowMs + leaseMs);
  for (let second = 0; second < 780; second++) {
    if (second === of.syncerRestartsAt) syncer = syncerAt(server, of, clock);
    if (second % 45 === 0) {
      const read = { isDue: () => true, run: <T>(_step: unknown, work: () => T) => work() };
      syncer.monitor.afterRead(read, { get: () => undefined }, server.leases.size);
      await syncer.monitor.idle();
    }
    for (let n = second % everySeconds; n < of.natives; n += everySeconds) {
      if (n >= of.silent || second < cutAt) server.renew(`native-${n}`, true);
    }
    const interval = Math.floor(Math.min(25, syncer.monitor.expectedRenewalMs / 1_000));
    for (let n = second % interval; n < copies; n += interval) {
      if (second >= (of.copiesGoAt ?? Infinity)) server.leases.delete(`copy-${n}`);
      else await syncer.renew('A', `copy-${n}`, signal);
    }
    if (second % 60 === phase) server.endMinute();
    server.evict();
    server.nowMs += 1_000;
    clock.advance(1_000);
  }
  const natives = [...server.leases.keys()].filter((id) => id.startsWith('native')).length;
  return { natives, copies: server.leases.size - natives };
}

it.each<[string, Case]>([
  ['all are cut off', { natives: 5, silent: 5, stay: 5 }],
  ['a quarter is cut off', { natives: 20, silent: 5, stay: 20 }],
  ['a quarter of many is cut off', { natives: 200, silent: 50, stay: 200 }],
  ['one of five dies', { natives: 5, silent: 1, stay: 5 }],
  ['one of twenty dies', { natives: 20, silent: 1, stay: 19 }],
  ['a twentieth of many dies', { natives: 200, silent: 10, stay: 190 }],
  ['one of ten dies, at a single server', { natives: 10, silent: 1, stay: 10 }],
  ['one of ten dies, in a cluster', { natives: 10, silent: 1, stay: 9, spare: 0 }],
  ['the others renew often', { natives: 10, silent: 5, stay: 5, everySeconds: 10 }],
  [
    'the server expects them often',
    { natives: 10, silent: 5, stay: 10, everySeconds: 10, expectedEverySeconds: 10 },
  ],
  [
    'one dies where the server expects them often',
    { natives: 20, silent: 1, stay: 19, everySeconds: 10, expectedEverySeconds: 10 },
  ],
  ['the dashboard is hidden', { natives: 20, silent: 5, stay: 20, dashboard: 'hidden' }],
  ['self-preservation is off', { natives: 5, silent: 5, stay: 0, selfPreservation: 'off' }],
  ['the copies go meanwhile', { natives: 5, silent: 5, stay: 5, copiesGoAt: 600 }],
  ['the syncer restarts meanwhile', { natives: 5, silent: 5, stay: 5, syncerRestartsAt: 600 }],
  ['the server is old', { natives: 20, silent: 1, stay: 19, uncounted: 'refused' }],
])('copies do not change which natives stay if %s', async (_name, of) => {
  for (const phase of [0, 30]) {
    expect(await run(of, 0, phase)).toEqual({ natives: of.stay, copies: 0 });
    const copies = of.copiesGoAt === undefined ? 60 : 0;
    expect(await run(of, 60, phase)).toEqual({ natives: of.stay, copies });
  }
});
