// An engine with the Nacos driver, restarted with another value of the option `group`.

import { expect, it, onTestFinished } from 'vitest';
import { encodeService } from '../../daemon/model/record-codec.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { Service } from '../../daemon/model/service.ts';
import { serviceFrom } from '../../daemon/registry/codec/service-content.ts';
import { startFakeCluster } from '../../daemon/registry/drivers/nacos/fake-cluster.fixture.ts';
import { driver as nacos } from '../../daemon/registry/drivers/nacos/index.ts';
import { runInProcess } from '../../daemon/registry/plugin/in-process.ts';
import { systemClock as clock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { coordinatorOf, instanceRecord, record, service } from './one-engine.ts';

const plain = serviceFrom({ ...service, app: 'default' }, 's', undefined, undefined);
const dubbo = { ...plain, app: 'shop', name: 'a.Api', properties: { 'dubbo-service': 'a.Api::' } };

it.for<[string, Service, string]>([
  ['the app default', plain, 'orders'],
  ['a Dubbo service', dubbo, 'providers:a.Api::'],
  ['a Dubbo service with content', { ...dubbo, description: 'text' }, 'providers:a.Api::'],
])('moves the copies of %s to the group and back, without a gap', async ([, exported, name]) => {
  const cluster = await startFakeCluster();
  onTestFinished(() => cluster.close());
  cluster.connect({ name: 'native', ip: '10.0.1.1' });
  const groups = () => cluster.consumed(0, name).map(({ group }) => group);
  const copiesAtRemoval = new Set<number>();
  cluster.options.refuse = ({ method, form }) => {
    if (method === 'DELETE' && form.get('serviceName') === name)
      copiesAtRemoval.add(groups().length);
    return undefined;
  };
  const disk = new MemoryDisk();
  const around = { clock, random: seededRandom(1), logger: silentLogger };
  for (const group of ['DEFAULT_GROUP', 'SHOP', 'DEFAULT_GROUP']) {
    const options = { addresses: cluster.urls, pollMinMs: 20, pushSubscriptions: 0, group };
    const engine = createSyncEngine({
      ...around,
      cluster: 'a',
      driver: runInProcess(nacos)(options, around),
      coordinator: coordinatorOf(new MemoryStore(disk, clock)),
      rules: defaultRules,
      limits: defaultGuardLimits,
    });
    await engine.start();
    try {
      const peer = engine.peer('b');
      const position = { epoch: 'e', revision: 100 };
      const copy = instanceRecord(1, { endpoints: ['rest://127.0.0.1:1'] });
      peer.setStreamState('connected', '');
      peer.snapshotBegin(position);
      peer.upsert([record('s/s', encodeService(exported), 1), copy], clock.nowMs());
      peer.snapshotEnd(position, { state: 'healthy', reason: '' });
      await expect.poll(groups).toEqual([group]);
    } finally {
      await engine.stop(5_000);
    }
  }
  expect([...copiesAtRemoval]).toEqual([2]);
});
