// Copies that are called through the pool: one engine, and a gateway that only keeps its table.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { CallConsent } from '../../daemon/model/call-consent.ts';
import {
  callTarget,
  type CallFailureCode,
  type CallGateway,
  type PortTable,
} from '../../daemon/model/calls.ts';
import { encodeService } from '../../daemon/model/record-codec.ts';
import {
  defaultGuardLimits,
  defaultRules,
  type Rule,
  type Rules,
} from '../../daemon/model/rules.ts';
import { serviceKeyText, withoutVersion } from '../../daemon/model/service.ts';
import { EtcdValues } from '../../daemon/store/etcd/leader-values.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import type { ReplicaEngine } from '../../daemon/sync/engine.ts';
import type { SyncEngineOptions } from '../../daemon/sync/parts.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { coordinatorOf, instanceRecord, record, service, setUp } from './one-engine.ts';

const hourMs = 3_600_000;
const rulesWith = (more: Partial<Rule> = {}): Rules => ({
  ...defaultRules,
  absence: { kind: 'keep' },
  import: [{ match: {}, action: 'include', via: 'pool', ...more }],
});

class Gateway implements CallGateway {
  table: PortTable | undefined;
  isUp = true;
  readonly closed = new Map<number, 'taken' | 'failed'>();
  answer: CallFailureCode | undefined;
  readonly changes = new Emitter();
  readonly traffic = [];
  readonly onChange = this.changes.on;
  readonly onTraffic = new Emitter().on;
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

function world(rules = rulesWith(), lastPort = 21_999) {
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
    stop: (engine: ReplicaEngine) => Promise.all([engine.stop(0), wait()]),
    shown: () =>
      all()
        .map(({ endpoints, status }) => `${endpoints[0]?.split(':')[2]} ${status}`)
        .sort(),
    async offer(engine: ReplicaEngine, count: number, cluster = 'b') {
      parts.snapshot(engine, count, 'e', cluster);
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

const reasons = (engine: ReplicaEngine) =>
  [...engine.differences(undefined)].map(({ reason }) => reason.key.replace('reason.', ''));
const to = (index: number) => ({ site: 'b', target: callTarget('s', `instance-${index}`, 0) });

describe('the port of a copy', () => {
  it('is its own even if two sites have the same address, and loopback is no difference', async () => {
    const w = world();
    w.now.host = '127.0.0.1';
    const engine = await w.start();
    await w.offer(engine, 1);
    await w.offer(engine, 1, 'c');
    expect(w.shown()).toEqual(['21000 UP', '21001 UP']);
    expect(w.gateway.entry(21_000)?.to).toEqual(to(0));
    expect(reasons(engine)).toEqual([]);
    expect(engine.importedCalls()).toMatchObject({
      freePorts: 998,
      sites: [{ site: 'b', ports: 1, copies: 1, outOfService: 0 }, { site: 'c' }],
    });
    expect(
      [...engine.instances({ cluster: 'b' })].flatMap((row) => engine.callChains(row)),
    ).toEqual([
      {
        local: { host: '127.0.0.1', port: 21_000 },
        destination: to(0),
        original: '10.0.0.0:80',
        isAllowed: true,
      },
    ]);
  });

  it('goes to one of two twins during a move', async () => {
    const w = world();
    const engine = await w.start();
    engine.setMove({ from: 'b', to: 'c' });
    await w.offer(engine, 1);
    await w.offer(engine, 1, 'c');
    expect([w.shown(), reasons(engine), w.gateway.table?.ports.length]).toEqual([
      ['21000 UP'],
      ['registered-twice'],
      1,
    ]);
  });

  it('is odd at the new site of a move, and for an hour after it', async () => {
    const w = world();
    const engine = await w.start();
    engine.setMove({ from: 'old', to: 'a' });
    await w.offer(engine, 1);
    engine.setMove(undefined);
    await w.add(engine, 1);
    expect(w.shown()).toEqual(['21001 UP', '21003 UP']);
    w.clock.jumpWallClock(hourMs);
    await w.add(engine, 2);
    expect(w.shown()).toContain('21000 UP');
  });

  it('is not given out by a preview, and closes with its rule', async () => {
    const w = world(defaultRules);
    const engine = await w.start();
    await w.offer(engine, 1);
    expect(engine.plan(rulesWith()).items).toMatchObject([{ action: 'update' }]);
    await w.wait();
    expect([w.gateway.table, engine.importedCalls()]).toEqual([undefined, undefined]);
    engine.setRules(rulesWith(), defaultGuardLimits);
    await w.wait();
    expect(w.shown()).toEqual(['21000 UP']);
    const { rulesHash } = w.gateway.table!;
    const listen = vi.spyOn(w.gateway, 'listen');
    engine.setRules(defaultRules, defaultGuardLimits);
    await w.wait();
    expect(w.shown()).toEqual(['80 UP']);
    expect(listen.mock.calls.find(([table]) => table.rulesHash !== rulesHash)?.[0].ports).toEqual([
      { port: 21_000 },
    ]);
  });

  it('is open and stored before the copy is written', async () => {
    const w = world();
    const store = new MemoryStore(w.disk, w.clock);
    const engine = await w.start({ coordinator: coordinatorOf(store) });
    w.gateway.closed.set(21_000, 'failed');
    await w.offer(engine, 1);
    await w.wait(10_000);
    expect([w.shown(), reasons(engine)]).toEqual([[], ['pool-port-closed']]);
    const flush = vi.spyOn(store, 'flush').mockRejectedValue(new Error('disk full'));
    w.gateway.closed.clear();
    w.gateway.changes.emit();
    await w.wait();
    expect(w.shown()).toEqual([]);
    flush.mockRestore();
    await w.wait(6_000);
    expect(w.shown()).toEqual(['21000 UP']);
  });

  it('rests for an hour, except for the same endpoint, and the oldest is reused first', async () => {
    const w = world(undefined, 21_002);
    const engine = await w.start();
    await w.offer(engine, 3);
    for (const index of [2, 1, 0]) await w.remove(engine, index);
    await w.add(engine, 7, { endpoints: ['rest://10.0.0.0:80'] });
    await w.add(engine, 8);
    expect([w.shown(), reasons(engine)]).toEqual([['21000 UP'], ['pool-no-port']]);
    expect(w.gateway.table?.ports).toEqual([
      { port: 21_000, to: to(7) },
      { port: 21_001 },
      { port: 21_002 },
    ]);
    w.clock.jumpWallClock(hourMs);
    await w.wait(70_000);
    expect(w.shown()).toEqual(['21000 UP', '21002 UP']);
  });

  it('does not go to another service at the same address', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 1);
    await w.remove(engine, 0);
    engine
      .peer('b')
      .upsert([record('s/t', encodeService({ ...service, serviceId: 't', name: 'pay' }), 1)], 1);
    await w.add(engine, 0, { serviceId: 't' });
    expect(w.shown()).toEqual(['21001 UP']);
  });

  it('cannot be claimed by a property from another site', async () => {
    const w = world(rulesWith({ match: { cluster: 'c' } }));
    const engine = await w.start();
    await w.offer(engine, 0);
    await w.add(engine, 1, { properties: { 'syncer-pool-ports': '21000-a' } });
    expect([w.shown(), w.gateway.table?.ports]).toEqual([['80 UP'], []]);
  });

  it('is shared with an alias, and stays during a pause', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 1);
    const spelled = encodeService({ ...service, serviceId: 't', name: 'Orders' });
    engine.peer('b').upsert([record('s/t', spelled, 1)], 1);
    engine.peer('b').heartbeat({
      position: { epoch: 'e', revision: 100 },
      health: {
        state: 'healthy',
        reason: '',
        registryNames: { kind: 'eureka', ignoresCase: true },
      },
      clockOffsetMs: 0,
      roundTripMs: 1,
      provenEqual: true,
      receivedAtMs: w.clock.nowMs(),
    });
    await w.wait(10_000);
    engine.pause('b');
    await w.remove(engine, 0);
    expect(w.shown()).toEqual(['21000 UP', '21000 UP']);
    expect(w.gateway.table?.ports).toEqual([{ port: 21_000, to: to(0) }]);
  });

  it('moves if it is taken, and follows a new address', async () => {
    const w = world();
    await w.offer(await w.start(), 1);
    w.gateway.closed.set(21_000, 'taken').set(21_001, 'taken');
    w.gateway.changes.emit();
    await w.wait();
    expect(w.shown()).toEqual(['21002 UP']);
    w.now.host = '10.9.0.2';
    await w.wait(7_000);
    expect(w.all()).toMatchObject([{ endpoints: ['rest://10.9.0.2:21002'], hostName: '10.9.0.2' }]);
  });

  it('opens after a restart before the registry or its site answers', async () => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    w.gateway.table = undefined;
    w.registry.manner = 'down';
    await w.start();
    expect(w.gateway.table).toEqual({
      hosts: ['10.9.0.1'],
      from: [],
      allowedBy: [],
      ports: [{ port: 21_000, to: to(0) }],
    });
  });

  it('survives a lost state file, and so does the rest of a freed one', async () => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 2);
    await w.remove(first, 1);
    await w.stop(first);
    w.disk.wipe();
    const second = await w.start();
    await w.offer(second, 1, 'c');
    await w.offer(second, 1);
    expect(w.shown()).toEqual(['21000 UP', '21101 UP']);
    expect(w.gateway.entry(21_000)?.to).toEqual(to(0));
  });

  it('is the same at all replicas, after a single syncer and before one', async () => {
    const w = world();
    const single = await w.start();
    await w.offer(single, 2);
    await w.remove(single, 1);
    await w.stop(single);
    const etcd = new ModelEtcd(w.clock);
    const replica = async (disk: MemoryDisk, isLeader: boolean, host: string) => {
      const store = new MemoryStore(disk, w.clock);
      const values = await EtcdValues.open('call-ports', store, {
        clock: w.clock,
        random: seededRandom(1),
        logger: silentLogger,
      });
      values.attach(etcd.directClient());
      if (isLeader) values.lead({ key: 'leader', createdRevision: 0 });
      const gateway = new Gateway();
      const engine = await w.start({
        gateway,
        callPorts: { ...w.callPorts, findAddress: async () => ({ host, bind: host }) },
        coordinator: {
          ...coordinatorOf(store, { isLeader, epoch: 5, onChange: new Emitter().on }),
          openCallPorts: async () => values,
        },
      });
      await w.offer(engine, 1);
      return { engine, gateway };
    };
    const leader = await replica(new MemoryDisk(), true, '10.9.0.2');
    const follower = await replica(w.disk, false, '10.9.0.1');
    for (const { engine } of [leader, follower]) await w.add(engine, 1);
    await w.wait(10_000);
    const ports = [0, 1].map((index) => ({ port: 21_000 + index, to: to(index) }));
    expect(leader.gateway.table).toMatchObject({ hosts: ['10.9.0.2'], ports });
    expect(follower.gateway.table).toMatchObject({ hosts: ['10.9.0.1'], ports });
    expect([w.all()[0]?.hostName, reasons(follower.engine)]).toEqual(['10.9.0.2', []]);
    for (const { engine } of [leader, follower]) await w.stop(engine);
    await w.start();
    expect(w.gateway.table?.ports).toEqual(ports);
  });
});

describe('a copy through the pool', () => {
  it('is out of service after 10 s without a path, and never removed for it', async () => {
    const w = world(rulesWith({ unreachable: 'leave-out' }));
    const engine = await w.start();
    await w.offer(engine, 1);
    w.setPath(false);
    await w.wait(9_000);
    expect(w.shown()).toEqual(['21000 UP']);
    await w.wait();
    expect([w.shown(), reasons(engine)]).toEqual([['21000 OUTOFSERVICE'], ['pool-no-path']]);
    await w.wait(600_000);
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
    w.setPath(true);
    await w.wait();
    expect(w.shown()).toEqual(['21000 UP']);
  });

  it.each([
    ['allowed', 'UP'],
    ['not-allowed', 'OUTOFSERVICE'],
  ] as const)('that was %s stays %s while the consent is unknown', async (consent, status) => {
    const w = world();
    w.now.consent = consent;
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    w.now.consent = 'unknown';
    await w.offer(await w.start(), 1);
    expect(w.shown()).toEqual([`21000 ${status}`]);
  });

  it('is marked although its site has not been heard since the start', async () => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    w.setPath(false);
    await w.start();
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
  });

  it('is out of service without a gateway', async () => {
    const w = world();
    const engine = await w.start({ gateway: undefined });
    await w.offer(engine, 1);
    expect([w.shown(), reasons(engine)]).toEqual([['80 OUTOFSERVICE'], ['pool-unavailable']]);
  });

  it('is not proven dead by a closed port of ours, and is marked at a stop even if it is held', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 4);
    w.snapshot(engine, 1, 'other');
    await w.wait(180_000);
    expect([engine.held().length, w.connect.mock.calls]).toEqual([3, []]);
    expect(engine.importedCalls()?.restingPorts).toBe(0);
    const [atStop] = await Promise.all([engine.stopCalls(5_000).then(w.all), w.wait()]);
    expect(atStop.map(({ status }) => status)).toEqual(Array(4).fill('OUTOFSERVICE'));
  });

  it('is probed by its site: rarely while nobody calls, and on request', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 3);
    await w.wait(300_000);
    expect(w.gateway.try).toHaveBeenCalledOnce();
    for (const [answer, result] of [
      ['no-gateway', 'silent'],
      ['refused', 'refused'],
      [undefined, 'open'],
    ] as const) {
      w.gateway.answer = answer;
      const { addresses } = await engine.tryAddresses(
        [withoutVersion(serviceKeyText(service))],
        'b',
        new AbortController().signal,
      );
      expect(addresses.map((each) => each.result)).toEqual([result, result, result]);
    }
    expect(w.connect).not.toHaveBeenCalled();
  });

  it('has no address in its metadata that leads past its ports', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 0);
    await w.add(engine, 1, {
      endpoints: ['udp://10.0.0.1:53', 'rest://10.0.0.1:8080?a=b'],
      properties: {
        'management.port': '8080',
        gRPC_port: '9090',
        'jmx.port': '1099',
        'eureka-home-page': 'http://host:8080/home',
        'eureka-status-page': 'http://host:22/',
        'kubernetes-service': 'dns:53:0 web:80:1',
      },
    });
    const { endpoints, properties } = w.all()[0]!;
    expect(endpoints).toEqual(['rest://10.9.0.1:21000?a=b']);
    expect(
      Object.fromEntries(Object.entries(properties).filter(([key]) => !key.startsWith('syncer-'))),
    ).toEqual({
      'management.port': '21000',
      gRPC_port: '21001',
      'eureka-home-page': 'http://10.9.0.1:21000/home',
      'kubernetes-service': 'dns:53: web:80:0',
    });
    expect(w.gateway.entry(21_001)?.to?.target).toBe(callTarget('s', 'instance-1', 'gRPC_port'));
    expect(reasons(engine)).toEqual(['pool-not-tcp']);
  });

  const application = { 'dubbo.metadata.revision': 'a1', 'dubbo.endpoints': '[{"port":20880}]' };
  it.each([
    ['eureka', 'rest://lab-pc:8080', {}, 1, []],
    ['nacos', 'dubbo://10.0.0.1:20880', {}, 1, []],
    ['nacos', 'dubbo://10.0.0.1:20880', application, 0, ['pool-dubbo-application']],
    ['consul', 'udp://10.0.0.1:53', {}, 0, ['pool-not-tcp']],
    ['consul', 'kafka://10.0.0.1:9092', {}, 1, ['pool-announces']],
    ['eureka', 'rest://10.0.0.1:8443?sslEnabled=true', {}, 1, ['pool-tls']],
    ['eureka', 'rest://shop.example:80', {}, 1, ['pool-virtual-host']],
    [
      'eureka',
      'rest://shop.example:8080',
      { 'kubernetes-service': ':80:0 ingress' },
      1,
      ['pool-virtual-host'],
    ],
    [
      'kubernetes',
      'rest://10.0.0.1:80',
      { 'kubernetes-service': ':80:0 headless' },
      1,
      ['pool-headless'],
    ],
  ])('at %s names what fails for %s %j', async (kind, endpoint, properties, copies, expected) => {
    const w = world();
    Object.assign(w.driverExtras, { kind });
    const engine = await w.start();
    await w.offer(engine, 0);
    await w.add(engine, 1, { endpoints: [endpoint], properties });
    expect([w.copies(), reasons(engine)]).toEqual([copies, expected]);
  });
});
