// Copies that are called through the pool: one engine, and a gateway that only keeps its table.

import { onTestFinished, vi } from 'vitest';
import type { CallConsent } from '../../daemon/model/call-consent.ts';
import {
  callTarget,
  type CallFailureCode,
  type CallGateway,
  type PortTable,
} from '../../daemon/model/calls.ts';
import { defaultRules, type Rule, type Rules } from '../../daemon/model/rules.ts';
import type { ReplicaEngine } from '../../daemon/sync/engine.ts';
import type { SyncEngineOptions } from '../../daemon/sync/parts.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { MemoryDisk } from './memory-store.ts';
import { instanceRecord, setUp } from './one-engine.ts';

export const hourMs = 3_600_000;
export const rulesWith = (more: Partial<Rule> = {}): Rules => ({
  ...defaultRules,
  absence: { kind: 'keep' },
  import: [{ match: {}, action: 'include', via: 'pool', ...more }],
});

export class Gateway implements CallGateway {
  table: PortTable | undefined;
  isUp = true;
  readonly closed = new Map<number, 'taken' | 'failed'>();
  answer: CallFailureCode | undefined;
  readonly changes = new Emitter();
  readonly traffic = [];
  readonly onChange = this.changes.on;
  readonly probe = async () => 'own' as const;
  readonly serve = () => undefined;
  readonly listen = async (table: PortTable) => void (this.table = table);
  readonly entry = (port: number) => this.table?.ports.find((each) => each.port === port);
  readonly portState = (port: number) =>
    this.entry(port) && (this.closed.get(port) ?? ('open' as const));
  readonly pathTo: CallGateway['pathTo'] = (site) =>
    this.isUp
      ? { state: 'up', relays: [], roundTripMs: 1 }
      : { state: 'down', sinceMs: 0, failure: { code: 'no-route', site, detail: '' } };
  readonly try = vi.fn<CallGateway['try']>(async ({ site }) => ({
    relays: [],
    failure: this.answer && { code: this.answer, site, detail: '' },
  }));
}

export function world(rules = rulesWith(), lastPort = 21_999) {
  const disk = new MemoryDisk();
  const connect = vi.fn(async ({ port }: { port: number }) =>
    port === 21_000 ? ('open' as const) : ('refused' as const),
  );
  const parts = setUp(disk, undefined, rules, connect);
  const { clock, registry } = parts;
  const gateway = new Gateway();
  const now = { host: '10.9.0.1', consent: 'allowed' as CallConsent };
  const spy = vi.spyOn(PeerState.prototype, 'callConsent').mockImplementation(() => now.consent);
  onTestFinished(() => spy.mockRestore());
  const callPorts = {
    range: { from: 21_000, to: lastPort },
    from: [],
    findAddress: async () => ({ host: now.host, bind: now.host }),
  };
  const wait = (ms = 2_000) => clock.advanceAsync(ms);
  const all = () =>
    [...registry.services.values()].flatMap(({ instances }) =>
      [...instances.values()].map(({ instance }) => instance),
    );
  let revision = 100;
  return {
    ...parts,
    disk,
    gateway,
    now,
    connect,
    callPorts,
    wait,
    all,
    start: (more: Partial<SyncEngineOptions> = {}) =>
      parts.start(disk, rules, undefined, { gateway, callPorts, ...more }),
    begin: () => parts.begin(disk, rules, undefined, { gateway, callPorts }),
    stop: (engine: ReplicaEngine) => Promise.all([engine.stop(0), wait()]),
    shown: () =>
      all()
        .map(({ endpoints, status }) => `${endpoints[0]?.split(':')[2]} ${status}`)
        .sort(),
    async offer(engine: ReplicaEngine, count: number, site = 'b') {
      parts.snapshot(engine, count, 'e', site);
      await wait();
    },
    async add(engine: ReplicaEngine, ...instance: Parameters<typeof instanceRecord>) {
      engine
        .peer('b')
        .upsert([{ ...instanceRecord(...instance), revision: ++revision }], clock.nowMs());
      await wait();
    },
    async remove(engine: ReplicaEngine, index: number) {
      const { kind, key } = instanceRecord(index);
      engine
        .peer('b')
        .remove(
          [{ kind, key, revision: ++revision, proof: 'tombstone', originTimeMs: 1 }],
          clock.nowMs(),
        );
      await wait(4_000);
    },
    setPath(isUp: boolean) {
      gateway.isUp = isUp;
      gateway.changes.emit();
    },
  };
}

export const reasons = (engine: ReplicaEngine) =>
  [...engine.differences(undefined)].map(({ reason }) => reason.key.replace('reason.', ''));
export const to = (index: number) => ({
  site: 'b',
  target: callTarget('s', `instance-${index}`, 0),
});
