import { describe, expect, it, vi } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { EtcdValues } from '../../daemon/store/etcd/leader-values.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { finish } from '../../daemon/support/steps.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { coordinatorOf, instanceRecord, record, service } from './one-engine.ts';
import { Gateway, hourMs, reasons, rulesWith, to, world } from './routed-world.ts';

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
    await w.wait(hourMs);
    await w.add(engine, 2);
    expect(w.shown()).toContain('21000 UP');
  });

  it('is not given out by a preview, and closes with its rule', async () => {
    const w = world(defaultRules);
    const engine = await w.start();
    await w.offer(engine, 1);
    expect(finish(engine.planInSteps(rulesWith())).items).toMatchObject([{ action: 'update' }]);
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

  it('is awaited by a copy that exists, which is not removed for the lack of it', async () => {
    const w = world(defaultRules, 21_000);
    const engine = await w.start();
    await w.offer(engine, 3);
    engine.setRules(rulesWith(), defaultGuardLimits);
    await w.wait(120_000);
    expect(w.shown()).toEqual(['21000 UP', '80 UP', '80 UP']);
    expect(reasons(engine)).toEqual(['pool-no-port', 'pool-no-port']);
    expect(engine.importedCalls()?.sites).toMatchObject([{ withoutPort: 2, outOfService: 0 }]);
    await w.offer(engine, 1, 'c');
    expect(w.shown()).toHaveLength(3);
    for (const index of [0, 1, 2]) await w.remove(engine, index);
    expect(w.shown()).toEqual([]);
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

  it('rests for an hour, except for its own service, and the oldest is reused first', async () => {
    const w = world(undefined, 21_003);
    const engine = await w.start();
    await w.offer(engine, 4);
    for (const index of [3, 2, 1, 0]) await w.remove(engine, index);
    await w.add(engine, 7, { endpoints: ['rest://10.0.0.0:80'] });
    await w.add(engine, 8);
    await w.offer(engine, 1, 'c');
    expect([w.shown(), reasons(engine)]).toEqual([['21000 UP', '21003 UP'], ['pool-no-port']]);
    expect(w.gateway.table?.ports.map((port) => port.to)).toEqual([
      to(7),
      undefined,
      undefined,
      to(8),
    ]);
    await w.wait(hourMs);
    await w.wait(70_000);
    expect(w.shown()).toEqual(['21000 UP', '21002 UP', '21003 UP']);
  });

  it('lasts for 50 deployments an hour of 100 pods with two ports, and keeps its role', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 0);
    let revision = 1_000;
    const pods = (round: number) =>
      Array.from({ length: 100 }, (_, pod) => ({
        ...instanceRecord(round * 100 + pod, {
          endpoints: [`rest://10.1.${round}.${pod}:80`],
          properties: { 'management.port': '81' },
        }),
        revision: ++revision,
      }));
    const mainPorts = new Set<string>();
    for (let round = 1; round <= 51; round++) {
      engine.peer('b').upsert(pods(round), w.clock.nowMs());
      await w.wait();
      engine.peer('b').remove(
        pods(round - 1).map((pod) => Object.assign(pod, { proof: 'tombstone' as const })),
        w.clock.nowMs(),
      );
      await w.wait(6_000);
      expect(w.all().map(({ status }) => status)).toEqual(Array(100).fill('UP'));
      for (const shown of w.shown()) mainPorts.add(shown);
    }
    expect([engine.importedCalls()?.freePorts, mainPorts.size]).toEqual([600, 200]);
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
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE', '21000 OUTOFSERVICE']);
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

it.each([
  ['successor', new Map([['c', { predecessors: ['b'], isProven: true }]])],
  ['site that existed before', new Map()],
])('keeps the port of an instance that moves to a %s', async (_, successions) => {
  const w = world();
  let engine = await w.start();
  engine.setSuccessions(successions);
  engine.setMove({ from: 'b', to: 'c' });
  await w.offer(engine, 1);
  await w.offer(engine, 1, 'c');
  await w.remove(engine, 0);
  expect([w.shown(), w.gateway.entry(21_000)?.to?.site]).toEqual([['21000 UP'], 'c']);

  await w.stop(engine);
  engine = await w.start();
  await w.offer(engine, 1, 'c');
  expect(w.shown()).toEqual(['21000 UP']);
});

it('keeps the port that a successor has got under its own name', async () => {
  const w = world();
  let engine = await w.start();
  await w.offer(engine, 1, 'c');
  await w.stop(engine);
  engine = await w.start();
  engine.setSuccessions(new Map([['c', { predecessors: ['b'], isProven: true }]]));
  await w.offer(engine, 1, 'c');
  expect(w.shown()).toEqual(['21000 UP']);
});

it('leads a shared port to the new instance although the clock of its site was set back', async () => {
  const w = world();
  const engine = await w.start();
  await w.offer(engine, 1);
  const again = instanceRecord(7, { endpoints: ['rest://10.0.0.0:80'] });
  engine.peer('b').upsert([{ ...again, originTimeMs: 0 }], w.clock.nowMs());
  await w.wait();
  expect(w.gateway.entry(21_000)?.to).toEqual(to(7));
});
