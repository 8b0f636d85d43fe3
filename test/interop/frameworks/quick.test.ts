// What CI has time for: the ServiceComb frameworks that packages provide share two sites and their providers.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { loopback, pullMs, type Application, type Framework, type Registry } from './framework.ts';
import { startServiceCenter } from './servicecenter.ts';
import { goChassis, javaChassis2, springCloudHuawei } from './servicecomb.ts';
import { firstBuild } from './situations.ts';

const frameworks = [javaChassis2, goChassis, springCloudHuawei];
const skipped = skipNote(frameworks.find(({ missing }) => missing !== undefined)?.missing);

describe.skipIf(skipped !== '')(
  `java-chassis 2, go-chassis and Spring Cloud Huawei${skipped}`,
  () => {
    const stack = new AsyncDisposableStack();
    let callers: readonly Application[];
    let ports: { readonly local: string; readonly far: string };
    let farProvider: Application;

    async function startSite(cluster: string, join?: readonly string[]) {
      const registry = stack.adopt(await startServiceCenter(), (each) => each.close());
      const daemon = await startDaemon({
        cluster,
        registries: [registry.url],
        ...(join && { join }),
      });
      stack.defer(async () => {
        await daemon.stop();
      });
      return { registry, daemon };
    }

    async function start(framework: Framework, registry: Registry, name: string) {
      const port = await freePort();
      const application = await framework.start({
        registry,
        name,
        host: loopback,
        port,
        build: firstBuild,
      });
      stack.defer(() => application.kill());
      return { ...application, port: String(port) };
    }

    async function untilAnswers(...expected: string[]): Promise<void> {
      for (const caller of callers) {
        // java-chassis answers in JSON, which the others do not decode.
        const call = async () => (await caller.call('orders', 'who')).replaceAll('"', '');
        const answers = async () => new Set(await Promise.all(Array.from({ length: 10 }, call)));
        await expect
          .poll(answers, { timeout: 120_000, interval: pullMs })
          .toEqual(new Set(expected));
      }
    }

    beforeAll(async () => {
      const home = await startSite('home');
      const far = await startSite('far', [home.daemon.gossip]);
      // The caller of java-chassis is also the local instance, which saves a JVM.
      const [provider, local, ...others] = await Promise.all([
        start(javaChassis2, far.registry, 'orders'),
        start(javaChassis2, home.registry, 'orders'),
        start(goChassis, home.registry, 'kiosk'),
        start(springCloudHuawei, home.registry, 'portal'),
      ]);
      callers = [local, ...others];
      ports = { local: local.port, far: provider.port };
      farProvider = provider;
    }, 900_000);
    afterAll(() => stack.disposeAsync());

    it('call a copy, and only the local instance once its provider is out of service', async () => {
      await untilAnswers(ports.local, ports.far);
      await farProvider.setInService(false);
      await untilAnswers(ports.local);
    });
  },
);
