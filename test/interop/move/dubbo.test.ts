// A Dubbo 3 provider and consumer move from a real ZooKeeper to a real Nacos while calls go on. No syncer runs before.

import { expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { javaMissing } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { startNacos } from '../nacos/nacos-server.ts';
import { nacosMissing, zookeeperMissing } from '../servers/servers.ts';
import { startDubbo, type DubboOptions } from '../zookeeper/clients/dubbo.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';
import { keepCalling } from './keep-calling.ts';
import { fromManual, openShell } from './manual.ts';
import { closing } from './resources.ts';

const skipped = skipNote(zookeeperMissing ?? nacosMissing ?? javaMissing);
const api = 'com.acme.OrderApi';

const startProvider = (text: string, options: Omit<DubboOptions, 'name'>) =>
  startDubbo({ ...options, name: 'orders', provides: [{ interface: api, text }] }).then(closing);
/** Retries would hide a failed call. */
const startConsumer = (registry: string) =>
  startDubbo({ registry, name: 'shop', properties: { 'dubbo.consumer.retries': '0' } }).then(
    closing,
  );

it.skipIf(skipped !== '')(
  `moves without one failed call${skipped}`,
  { timeout: 1_800_000 },
  async () => {
    const [zookeeper, nacos] = await Promise.all([
      startZooKeeper().then(closing),
      startNacos().then(closing),
    ]);
    const [from, to] = [`zookeeper://${zookeeper.address}`, `nacos://127.0.0.1:${nacos.port}`];
    const qosPort = await freePort();
    const [oldProvider, oldConsumer] = await Promise.all([
      startProvider('old', { registry: from, qosPort }),
      startConsumer(from),
    ]);
    await oldConsumer.untilAnswers(api, ['old']);
    const endOldCalls = keepCalling('at ZooKeeper', () => oldConsumer.call(api));

    const shell = openShell();
    expect(await shell.start({ from, to })).toContain(
      'Copies flow both ways between zookeeper and nacos',
    );
    // From its first call on, while the provider is only at ZooKeeper.
    const newConsumer = await startConsumer(to);
    const endNewCalls = keepCalling('at Nacos', () => newConsumer.call(api));
    await shell.expectTooEarly();

    await startProvider('new', { registry: to });
    await shell.waitForCaches();
    await shell.run(fromManual('/offline').replace('22222', String(qosPort)));
    await shell.waitForCaches();
    for (const consumer of [oldConsumer, newConsumer])
      expect.soft(await consumer.answers(api)).toEqual(['new']);
    await oldProvider.shutDown();
    // The old consumer provides nothing, but ZooKeeper names it.
    await shell.expectTooEarly();
    await endOldCalls();
    await oldConsumer.shutDown();

    expect(await shell.finish()).toContain('The move to nacos is finished');
    await zookeeper.close();
    await shell.waitForCaches();
    await endNewCalls();
  },
);
