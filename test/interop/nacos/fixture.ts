// The fixture of the contract suite for a real Nacos. All fixtures share one server, but each has its own
// namespaces. Instead of a restart, the connection is cut, and the namespaces are emptied if data should be lost. To a
// driver, this is the same. surprises.test.ts restarts real servers.

import { setTimeout as wait } from 'node:timers/promises';
import { driver as nacosDriver } from '../../../daemon/registry/drivers/nacos/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import type { RegistryFixture } from '../../contract/registry-driver.ts';
import { layLine } from '../eureka/cut-line.ts';
import { createNamespaces, nacosNative } from './nacos-native.ts';
import type { NacosServer } from './nacos-server.ts';
import { writeProxy } from '../../contract/write-proxy.ts';

/** How long a restart that keeps the data takes. */
const cutMs = 1_000;

/** How many fixtures each server has had. */
const counters = new WeakMap<NacosServer, number>();

/** Returns a fixture at this server. With `pushes`, the driver subscribes to changes over gRPC. */
export async function nacosFixture(server: NacosServer, pushes = true): Promise<RegistryFixture> {
  const counter = (counters.get(server) ?? 0) + 1;
  counters.set(server, counter);
  const namespace = `contract-${counter}`;
  // All fixtures use the same second project, one after another, and empty it at the end.
  const projects = ['default', 'other'];
  if (counter === 1) await createNamespaces(server.url, 'other');
  await createNamespaces(server.url, namespace);
  const line = await layLine(server.port);
  const pushLine = await layLine(server.port + 1_000);
  const lines = [line, pushLine];
  const native = nacosNative(server.url, namespace, projects);
  const proxy = writeProxy(
    `http://127.0.0.1:${line.port}/nacos`,
    '{"code":0,"message":"success","data":"ok"}',
  );
  return {
    answerWrites: proxy.answerWrites,
    servicesNeedInstances: true,
    refusedService: { name: 'a b' },
    createDriver: (options = {}) =>
      runInProcess(nacosDriver)(
        {
          addresses: [proxy.url],
          tenants: [{ domain: 'default', projects }],
          namespace,
          requestTimeoutMs: 2_000,
          ownersWaitMs: 2_000,
          pushPortOffset: pushLine.port - Number(new URL(proxy.url).port),
          pushSubscriptions: pushes ? 1_000 : 0,
          ...options,
        },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
    // Applications connect directly, and are never cut off.
    native,
    async restart(data) {
      await Promise.all(lines.map((each) => each.cut()));
      if (data === 'lose') await native.wipe();
      else await wait(cutMs);
      await Promise.all(lines.map((each) => each.mend()));
    },
    async outage(meanwhile) {
      await Promise.all(lines.map((each) => each.cut()));
      try {
        await meanwhile();
      } finally {
        await Promise.all(lines.map((each) => each.mend()));
      }
    },
    async pause(forMs) {
      for (const each of lines) each.hold();
      try {
        await wait(forMs);
      } finally {
        for (const each of lines) each.release();
      }
    },
    async close() {
      await Promise.all(lines.map((each) => each.close()));
      await native.wipe();
      await native.close();
    },
  };
}
