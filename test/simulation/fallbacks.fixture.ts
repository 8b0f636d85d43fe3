// One engine beside a site `b`, whose instance N is at 10.0.0.N, on a network that the test controls.

import { onTestFinished } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import { defaultRules } from '../../daemon/model/rules.ts';
import type { Instance } from '../../daemon/model/service.ts';
import type { SyncEngineOptions } from '../../daemon/sync/parts.ts';
import type { ProbeResult } from '../../daemon/sync/peers/prober.ts';
import { MemoryDisk } from './memory-store.ts';
import { instanceRecord, service, setUp } from './one-engine.ts';

interface Options extends Partial<SyncEngineOptions> {
  readonly kind?: string;
  /** The version of the native instance, which is there unless this is null. */
  readonly native?: string | null;
}

export async function besideSite(count: number, { kind, native = '1.0.0', ...more }: Options = {}) {
  const network = { answer: (_host: string): ProbeResult => 'open' };
  const probes: { host: string; atMs: number }[] = [];
  const disk = new MemoryDisk();
  const world = setUp(disk, undefined, more.rules ?? defaultRules, async ({ host }) => {
    probes.push({ host, atMs: clock.monotonicMs() });
    const result = network.answer(host);
    if (result === 'silent') await new Promise<void>((resolve) => clock.after(1_000, resolve));
    return result;
  });
  const { clock, registry } = world;
  if (kind !== undefined) Object.assign(world.driverExtras, { kind });
  const serviceId = native === null ? '' : registry.putService({ ...service, version: native });
  const own = { status: (native === null ? undefined : 'UP') as Instance['status'] | undefined };
  const keepNative = (): void => {
    const { status } = own;
    const isThere = registry.find({ serviceId, instanceId: 'own' })?.instance.status === status;
    if (status === undefined) registry.unregister(serviceId, 'own');
    else if (isThere) registry.renew(serviceId, 'own');
    else {
      const fields = { serviceId, instanceId: 'own', endpoints: ['rest://own:80'], status };
      registry.register(serviceId, decodeInstance(instanceRecord(0, fields).payload));
    }
  };
  keepNative();
  let engine = await world.start(disk, undefined, undefined, more);
  let epoch: string | undefined;
  const stop = () => Promise.all([engine.stop(0), clock.advanceAsync(1_000)]);
  onTestFinished(async () => {
    await stop();
  });

  const site = {
    ...world,
    disk,
    network,
    probes,
    own,
    get engine() {
      return engine;
    },
    /** Lets time pass, with heartbeats while the site is connected. */
    async pass(seconds: number): Promise<void> {
      for (let second = 0; second < seconds; second++) {
        keepNative();
        if (epoch !== undefined) world.beat(engine, epoch);
        await clock.advanceAsync(1_000);
      }
    },
    /** Connects the site, which exports this many instances. */
    connect(instances = count): void {
      epoch = `e${clock.monotonicMs()}`;
      world.snapshot(engine, instances, epoch);
    },
    /** Takes the five seconds in which a stream notices silence. */
    async fallSilent(): Promise<void> {
      epoch = undefined;
      await site.pass(4);
      engine.peer('b').setStreamState('silent', '');
    },
    leave(): void {
      epoch = undefined;
      engine.peer('b').setStreamState('left', '');
    },
    change(index: number, fields: Partial<Instance>): void {
      engine.peer('b').upsert([instanceRecord(index, fields)], clock.nowMs());
    },
    /** The site has not connected to the new process. */
    async restart(): Promise<void> {
      await stop();
      epoch = undefined;
      keepNative();
      engine = await world.start(disk, undefined, undefined, more);
    },
    /** Returns the hosts in the registry, with their status unless that is UP. */
    offered: (): string[] =>
      [...registry.services.values()]
        .flatMap(({ instances }) => [...instances.values()])
        .map(({ instance: { endpoints, status } }) => {
          const { hostname } = new URL(endpoints[0] ?? '');
          return status === 'UP' ? hostname : `${hostname} ${status}`;
        })
        .sort(),
    differences: (): string[] =>
      Array.from(engine.differences('b'), (each) => `${each.kind} ${each.row.originInstanceId}`),
  };
  site.connect();
  await site.pass(5);
  return site;
}
