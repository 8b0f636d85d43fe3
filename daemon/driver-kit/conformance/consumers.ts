// Tests that consumers get what the driver says, and that a copy takes no name from its owner.

import type { ConsumerView } from '../../model/consumer-view.ts';
import type { Instance, Service } from '../../model/service.ts';
import { readInstanceStamp, stampInstance } from '../../model/stamp.ts';
import type { InstanceRef, WriteResult } from '../../registry/driver.ts';
import { eachLimited } from '../../registry/each-limited.ts';
import { expect, it, type PromiseContext } from './harness.ts';
import {
  sampleInstance,
  sampleService,
  value,
  type NativeApplication,
} from './native-application.ts';
import type { ObservedDriver } from './observed-driver.ts';
import { poll } from './poll.ts';

const never = new AbortController().signal;
/** Time limit for a write to reach consumers. Generous, because machines are busy. */
const foundLimitMs = 30_000;

/** The registry of the group that these tests belong to. Another group would need another registry. */
interface Scene {
  readonly native: NativeApplication;
  readonly observed: ObservedDriver;
}

/** A copy that the driver has written. */
interface Written {
  readonly service: Service;
  readonly copy: Instance;
  readonly ref: InstanceRef;
}

const endpointLists = [
  ['rest://10.7.0.1:8080'],
  ['rest://10.7.0.2:8080', 'rest://10.7.0.2:8443?sslEnabled=true'],
  ['highway://10.7.0.3:7070', 'rest://10.7.0.3:8080'],
  ['grpc://10.7.0.4:9000'],
  ['udp://10.7.0.5:5353'],
  ['rest://[fd00:7::6]:8080'],
];

/** Names that a registry may have to change, several of which may become the same. */
const oddNames = [
  ...['odd.name', 'odd_name', 'odd name', 'odd:name', 'odd/name', 'odd|name', 'odd,name'],
  ...['odd%2Fname', 'odd@@name', 'odd-name-', 'Odd-Name', '3-odd-name', '订单', '支付'],
  ...['a', 'b'].map((last) => `odd-${'long-'.repeat(26)}${last}`),
];

export function consumerPromises(sceneOf: () => Scene): void {
  it('gives consumers the name and the address that it says, or names a defect', async (context) => {
    const scene = sceneOf();
    if (!canLookUp(scene, context)) return;
    await Promise.all(
      endpointLists.map(async (endpoints, index) => {
        const written = value(await write(scene, `addressed-${index}`, { endpoints }));
        await expectFound(scene, written);
      }),
    );
  });

  it('leaves a name that needs no change to its owner, whichever comes first', async (context) => {
    const scene = sceneOf();
    const arrive = async (names: readonly string[], own: string): Promise<void> => {
      const all: Written[] = [];
      for (const name of names) {
        const written = await write(scene, name);
        // A registry may refuse the odd name.
        if (written.ok || name === own) all.push(value(written));
      }
      await Promise.all(all.map((each) => expectFound(scene, each)));
      const renamed = all.filter((each) => viewOf(scene, each).isRenamed === true);
      expect(renamed.filter(({ service }) => service.name === own)).toEqual([]);
      expect(new Set(all.map((each) => viewOf(scene, each).name)).size).toBe(all.length);
    };
    await Promise.all([
      arrive(['owned_last', 'owned.last', 'owned-last'], 'owned-last'),
      arrive(['owned-first', 'owned_first', 'owned.first'], 'owned-first'),
    ]);
    canLookUp(scene, context);
  });

  it('keeps services with odd names apart, or refuses them with a reason', async (context) => {
    const scene = sceneOf();
    const { observed } = scene;
    const results: WriteResult<Written>[] = [];
    // All at once, their handshakes would make each other time out on a busy machine, at every attempt.
    await eachLimited(oddNames, 4, async (name) => void results.push(await write(scene, name)));
    for (const result of results) {
      if (!result.ok) expect(result.failure.detail).not.toBe('');
    }
    const all = results.flatMap((result) => (result.ok ? [result.value] : []));
    expect(new Set(all.map(({ ref }) => ref.serviceId)).size).toBe(all.length);
    for (const { service, ref } of all) {
      await observed.until(() => observed.instance(ref));
      expect((await observed.until(() => observed.service(ref))).name).toBe(service.name);
    }
    await Promise.all(all.map((each) => expectFound(scene, each)));
    canLookUp(scene, context);
  });

  it('lets an application register under the name of a copy', async () => {
    const scene = sceneOf();
    const { native, observed } = scene;
    const { service, ref } = value(await write(scene, 'moves-here'));
    await observed.until(() => observed.instance(ref));
    const own = await native.registerInstance(
      await native.registerService(service),
      sampleInstance(),
    );
    const seen = await observed.until(() => observed.instance(own));
    expect(readInstanceStamp(seen.properties)).toBeUndefined();
    value(await observed.driver.removeInstance(ref, 'south', never));
    // The registry or the driver may refuse this, but the application must stay in any case.
    await observed.driver.removeService(ref, never);
    expect(await native.instanceIds(own)).toContain(own.instanceId);
    expect(observed.removal(own)).toBeUndefined();
  });
}

/** Reports the test as not checked if the fixture cannot ask as a consumer. */
function canLookUp({ native }: Scene, { skip }: PromiseContext): boolean {
  if (native.lookUp !== undefined) return true;
  skip?.('not checked as a consumer, because the fixture has no native.lookUp');
  return false;
}

/** Writes a service that has only a name to ask for, with one copy. Like the syncer, it repeats what may succeed later. */
async function write(
  { observed: { driver } }: Scene,
  name: string,
  change: Partial<Instance> = {},
): Promise<WriteResult<Written>> {
  const service = sampleService({ name, app: 'default', environment: '', schemas: [] });
  const { domain, project } = service;
  const base = sampleInstance(change);
  const { instanceId } = base;
  const stamp = {
    originCluster: 'south',
    originService: 's',
    originInstance: instanceId,
    epoch: 1,
  };
  const properties = stampInstance(base.properties, stamp, undefined);
  const attempt = async (): Promise<WriteResult<Written>> => {
    const ensured = await driver.ensureService(service, 'south', never);
    if (!ensured.ok) return ensured;
    const { serviceId } = ensured.value;
    const copy = { ...base, serviceId, properties };
    const put = await driver.putInstance(service, copy, never);
    const ref = { domain, project, serviceId, instanceId };
    return put.ok ? { ok: true, value: { service, copy, ref } } : put;
  };
  return poll(async () => {
    const result = await attempt();
    if (!result.ok && result.failure.retry) throw new Error(`${name}: ${result.failure.detail}`);
    return result;
  }, foundLimitMs);
}

function viewOf({ observed: { driver } }: Scene, { service, copy }: Written): ConsumerView {
  if (driver.consumerView === undefined) throw new Error('the driver has no consumerView');
  return driver.consumerView(copy, service);
}

/** Waits until a consumer who asks for the name in the view gets its target and no other, unless the view says that it is unusable. */
async function expectFound(scene: Scene, written: Written): Promise<void> {
  await poll(async () => {
    // The view may change when the driver reads what it has written.
    const { name, target, defects = [] } = viewOf(scene, written);
    if (defects.some(({ effect }) => effect === 'unusable')) return true;
    expect(target).toBeDefined();
    const found = await scene.native.lookUp?.(name);
    if (found !== undefined) expect({ name, found }).toEqual({ name, found: [target] });
    return true;
  }, foundLimitMs);
}
