// A Spring Cloud provider and consumer move from a real Eureka into a group of a real Nacos while calls go on. The
// provider's name is in capitals, and its caller at Eureka asks in lower case.

import { expect, it } from 'vitest';
import { javaMissing } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startEureka } from '../eureka/eureka-server.ts';
import { startNacos } from '../nacos/nacos-server.ts';
import { eurekaMissing, nacosMissing } from '../servers/servers.ts';
import { keepCalling } from './keep-calling.ts';
import { blocksOf, fromManual, limitMs, openShell, speed } from './manual.ts';
import { closing } from './resources.ts';
import { startApplication, type SpringSettings } from './spring-application.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing ?? javaMissing);
const host = '127.0.0.1';

it('has the same commands and settings in both languages', () => {
  expect(blocksOf('zh-CN/guides/change-registry.md')).toEqual(
    blocksOf('guides/change-registry.md'),
  );
});

it.skipIf(skipped !== '')(
  `moves without one failed call${skipped}`,
  { timeout: 1_800_000 },
  async () => {
    const [eureka, nacos] = await Promise.all([
      startEureka([`--eureka.server.responseCacheUpdateIntervalMs=${30_000 / speed}`]).then(
        closing,
      ),
      startNacos().then(closing),
    ]);
    const atEureka: SpringSettings = {
      kind: 'eureka',
      host,
      yaml: fromManual('management:'),
      properties: [
        `eureka.client.serviceUrl.defaultZone=${eureka.url}/`,
        `eureka.client.registryFetchIntervalSeconds=${30 / speed}`,
        `eureka.instance.hostname=${host}`,
        `eureka.instance.ipAddress=${host}`,
      ],
    };
    const atNacos: SpringSettings = {
      kind: 'nacos',
      host,
      yaml: fromManual('server-addr').replace('10.0.0.2:8848', `${host}:${nacos.port}`),
      properties: [`ip=${host}`, 'group=RETAIL'].map(
        (each) => `spring.cloud.nacos.discovery.${each}`,
      ),
    };
    const [oldProvider, oldConsumer] = await Promise.all([
      startApplication('ORDERS', atEureka),
      startApplication('shop', atEureka),
    ]);
    await poll(() => oldConsumer.call('orders'), limitMs, 1_000);
    const endOldCalls = keepCalling('at Eureka', () => oldConsumer.call('orders'));

    const shell = openShell();
    expect(
      await shell.start({ from: eureka.url, to: `nacos://${host}:${nacos.port}?group=RETAIL` }),
    ).toContain('Copies flow both ways between eureka and nacos');
    expect(await shell.newName('orders')).toBe('RETAIL@@ORDERS');
    // From its first call on, while the provider is only at Eureka.
    const newConsumer = await startApplication('shop', atNacos);
    const endNewCalls = keepCalling('at Nacos', () => newConsumer.call('ORDERS'));
    await shell.expectTooEarly();

    await startApplication('ORDERS', atNacos);
    await shell.waitForCaches();
    await shell.run(oldProvider.takeOut);
    await oldProvider.shutDown();
    expect(await shell.newName('orders')).toBe('RETAIL@@ORDERS');
    await endOldCalls();
    await oldConsumer.shutDown();

    expect(await shell.finish()).toContain('The move to nacos is finished');
    await eureka.close();
    await shell.waitForCaches();
    await endNewCalls();
  },
);
