// A site loses its line while Spring Cloud calls a service that runs at both sites. The syncers have default settings.

import { execFileSync, spawn } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { startApplications } from '../../support/application.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { internetUnavailable } from '../../support/internet.ts';
import { skipNote } from '../../support/missing.ts';
import { commandOn, createNetwork } from '../../support/netns.ts';
import { startRegistry } from '../../support/registry.ts';
import { app, pullMs, type Framework } from './framework.ts';
import { springCloudHuawei } from './servicecomb.ts';
import { firstBuild } from './situations.ts';
import { springAtEureka, springAtNacos } from './spring-cloud.ts';
import { limitMs } from './world.ts';

const promisedMs = 10_000;
/** Calls count as working again after this long without a failure. */
const calmMs = 10_000;
const farPort = 8_080;
const provider = `require('node:http').createServer((_, answer) => answer.end('far')).listen(${farPort})`;

/** `cachesMs` is how long the registry and the framework, as they are set here, may take to show a change. */
const cases: Record<string, { framework: Framework; appId: string; cachesMs: number }> = {
  ServiceCenter: { framework: springCloudHuawei, appId: app, cachesMs: 1_000 + pullMs },
  Nacos: { framework: springAtNacos, appId: 'default', cachesMs: 1_000 },
  Eureka: { framework: springAtEureka, appId: 'default', cachesMs: 2_000 + pullMs },
};

for (const [title, { framework, appId, cachesMs }] of Object.entries(cases)) {
  const skipped = skipNote(internetUnavailable() ?? framework.missing);

  describe.skipIf(skipped !== '')(`Spring Cloud at a ${title}${skipped}`, () => {
    it('stops calling a site that is cut off, and calls it again when it is back', async () => {
      await using stack = new AsyncDisposableStack();
      const { call, local, setCutOff } = await startSites(framework, appId, stack);
      const untilBothAnswer = () =>
        expect
          .poll(async () => [await call(), await call()].sort(), { timeout: limitMs })
          .toEqual([local, 'far']);
      await untilBothAnswer();

      setCutOff(true);
      const cutMs = performance.now();
      let lastFailureMs = 0;
      for (let atMs = 0; atMs < Math.min(lastFailureMs + calmMs, limitMs);) {
        if ((await call()) !== local) lastFailureMs = Math.max(atMs, 1);
        await wait(50);
        atMs = performance.now() - cutMs;
      }
      console.info(
        `${title}: the last failed call began ${Math.round(lastFailureMs)} ms after the cut`,
      );
      expect(lastFailureMs).toBeGreaterThan(0);
      expect(lastFailureMs).toBeLessThan(promisedMs + cachesMs);

      setCutOff(false);
      await untilBothAnswer();
    }, 900_000);
  });
}

/** The other site has a host of its own for its syncer and its provider, and a lab. */
async function startSites(framework: Framework, appId: string, stack: AsyncDisposableStack) {
  const { hosts, ownAddress } = stack.adopt(createNetwork(1), (network) => network.close());
  const far = hosts[0]!;
  const startSyncer = async (options: DaemonOptions) =>
    stack.adopt(await startDaemon(options), async (daemon) => {
      await daemon.stop();
    });

  const registry = stack.adopt(await framework.startRegistry(), (each) => each.close());
  const port = await freePort();
  // The caller is also the local instance, which saves a JVM.
  const deployment = { registry, name: 'orders', host: ownAddress, port, build: firstBuild };
  const caller = stack.adopt(await framework.start({ ...deployment, callLimitMs: 1_000 }), (each) =>
    each.kill(),
  );
  const home = await startSyncer({
    cluster: 'home',
    host: ownAddress,
    registries: [registry.url],
    flags: ['--sc-plugin', registry.kind],
  });

  const lab = stack.adopt(await startRegistry('lab', { host: ownAddress }), (each) => each.close());
  const [node, ...words] = commandOn(far, [process.execPath, '--eval', provider]);
  stack.adopt(spawn(node, words, { stdio: 'inherit' }), (child) => void child.kill());
  const applications = stack.adopt(startApplications(lab.url), (each) => each.stop());
  await applications.instance(await applications.service({ appId, serviceName: 'orders' }), {
    endpoints: [`rest://${far.address}:${farPort}`],
  });
  await startSyncer({
    cluster: 'far',
    host: far.address,
    wrap: far.wrap,
    registries: [lab.url],
    join: [home.gossip],
  });

  const labPort = new URL(lab.url).port;
  const rules = [
    `INPUT -i eth0 -p tcp ! --sport ${labPort}`,
    `OUTPUT -o eth0 -p tcp ! --dport ${labPort}`,
    'INPUT -i eth0 -p udp',
    'OUTPUT -o eth0 -p udp',
  ];
  return {
    local: String(port),
    call: () => caller.call('orders', 'who').catch(String),
    /** Drops everything but the traffic with its own registry. */
    setCutOff(isCutOff: boolean): void {
      const script = rules.map((rule) => `iptables ${isCutOff ? '-A' : '-D'} ${rule} -j DROP`);
      const [shell, ...rest] = commandOn(far, ['sh', '-ec', script.join('\n')]);
      execFileSync(shell, rest);
    },
  };
}
