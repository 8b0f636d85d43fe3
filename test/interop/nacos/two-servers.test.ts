// The driver at two real Nacos servers whose lists differ.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { driver as nacosDriver } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleInstance, sampleService } from '../../contract/native-application.ts';
import { skipNote } from '../../support/missing.ts';
import { runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { nacosNative } from './nacos-native.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

const missing = skipNote(nacosMissing);

const nightly = process.env.TEST_NIGHTLY === '1';
const twice = missing === '' && !nightly ? ' (skipped: two servers are started at night)' : missing;

describe.skipIf(twice !== '')(`two servers of one Nacos${twice}`, () => {
  let servers: readonly NacosServer[];
  beforeAll(async () => {
    // They do not know each other, like servers of a cluster that are cut off from each other.
    servers = [await startNacos(), await startNacos()];
  }, 2 * startLimitMs);
  afterAll(() => Promise.all(servers.map((each) => each.close())));

  it('an application is gone only if both have lost it, and stays if one server ends', async () => {
    const [first, second] = servers as readonly [NacosServer, NacosServer];
    const applications = servers.map(({ url }) => nacosNative(url, 'public', ['default']));
    onTestFinished(async () => {
      for (const each of applications) await each.close();
    });
    const service = sampleService({ environment: '', app: 'default', version: '0.0.1' });
    const stays = sampleInstance();
    const goes = sampleInstance();
    const registered = await Promise.all(
      applications.map(async (each) => {
        const ref = await each.registerService(service);
        return [
          await each.registerInstance(ref, stays),
          await each.registerInstance(ref, goes),
        ] as const;
      }),
    );
    const [[staying, going]] = registered as [(typeof registered)[0]];
    const observed = runDriver(nacosDriver, {
      addresses: servers.map(({ url }) => url),
      requestTimeoutMs: 5_000,
      ownersWaitMs: 1_000,
    });
    const { driver } = observed;
    await observed.until(() => observed.instance(staying) && observed.instance(going), limitMs);
    const [used, other] =
      driver.facts().address === first.url ? ([0, 1] as const) : ([1, 0] as const);

    await applications[used]?.removeInstance(going);
    await observed.untilCondition('differing-nodes', limitMs);
    await wait(5_000);
    expect(observed.removed).toEqual([]);
    await applications[other]?.removeInstance(going);
    await observed.until(() => observed.removal(going), limitMs);
    await observed.untilCondition('answering', limitMs);

    const left = servers[other]!.url;
    await (used === 0 ? first : second).close();
    await observed.until(() => (driver.facts().address === left ? true : undefined), limitMs);
    await observed.untilCondition('answering', limitMs);
    expect(observed.removed).toHaveLength(1);
    expect(observed.instance(staying)).toBeDefined();
  });
});
