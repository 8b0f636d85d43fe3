// The hub of a closed pool moves from a real ServiceCenter to a real Consul, which has no apps and no versions. Its edge
// is behind NAT and keeps its ServiceCenter. Only the syncers are on that network: applications reach each other directly.

import { expect, it, onTestFinished } from 'vitest';
import { createEdgeNetwork } from '../../network/edge-sites.ts';
import { startDaemon } from '../../support/daemon.ts';
import { javaMissing } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import type { Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { startServiceCenter } from '../../support/servicecenter.ts';
import { startConsul } from '../consul/consul-server.ts';
import { consulMissing } from '../servers/servers.ts';
import { keepCalling } from './keep-calling.ts';
import { fromManual, limitMs, openShell, speed } from './manual.ts';
import { closing } from './resources.ts';
import { startApplication, type SpringSettings } from './spring-application.ts';

const skipped = skipNote(registryUnavailable('servicecenter') ?? consulMissing ?? javaMissing);
const [app, version] = ['retail', '2.3.0'];

/** The syncer runs on `machine`. Its ServiceCenter and the applications listen on `host`. */
async function startSite(cluster: string, machine: Host, host: string) {
  const registry = closing(await startServiceCenter({ host }));
  const shell = openShell(machine);
  const daemon = await startDaemon({
    cluster,
    registries: [registry.address],
    dataDir: shell.dataDir,
    host: '0.0.0.0',
    gossipPort: 30190,
    rpcPort: 30191,
    wrap: (command) => machine.wrap(command),
  });
  onTestFinished(async () => {
    await daemon.stop();
  });
  const settings: SpringSettings = {
    kind: 'servicecenter',
    host,
    yaml: fromManual('management:'),
    properties: [
      `service.application=${app}`,
      `service.version=${version}`,
      `discovery.address=${registry.address}`,
      `discovery.publishAddress=${host}`,
      `discovery.pollInterval=${15_000 / speed}`,
      `discovery.waitTimeForShutDownInMillis=${15_000 / speed}`,
    ].map((each) => `spring.cloud.servicecomb.${each}`),
  };
  /** The applications accept any version, and their caches could hide a short gap. So each call also asks the registry. */
  const findOrders = async (): Promise<readonly unknown[]> => {
    const query = `appId=${app}&serviceName=orders&version=${version}`;
    const answer = await fetch(`${registry.address}/v4/default/registry/instances?${query}`, {
      headers: { 'x-domain-name': 'default' },
    });
    const { instances = [] } = (await answer.json()) as { instances?: { status: string }[] };
    return instances.filter(({ status }) => status === 'UP');
  };
  const startConsumer = async (name: string) => {
    const consumer = await startApplication(name, settings);
    const call = async (): Promise<unknown> => {
      expect(await findOrders()).not.toEqual([]);
      return consumer.call('orders');
    };
    await poll(call, limitMs, 1_000);
    return { ...consumer, endCalls: keepCalling(`at the ServiceCenter of ${cluster}`, call) };
  };
  return { registry, shell, settings, findOrders, startConsumer };
}

function atConsul(host: string, port: number): SpringSettings {
  const own = [
    `host=${host}`,
    `port=${port}`,
    `discovery.hostname=${host}`,
    `discovery.health-check-interval=${10 / speed}s`,
  ].map((each) => `spring.cloud.consul.${each}`);
  return { kind: 'consul', host, properties: [...own, fromManual('query-passing')] };
}

it.skipIf(skipped !== '')(
  `moves without one failed call${skipped}`,
  { timeout: 1_800_000 },
  async (context) => {
    const { internet } = createEdgeNetwork(context);
    const host = internet.ownAddress;
    const [hub, edge, consul] = await Promise.all([
      startSite('hub', internet.addHost(), host),
      startSite('edge', internet.addRouter({ forwards: 'tcp' }).addHost(), host),
      startConsul({ flags: [`-client=127.0.0.1 ${host}`] }).then(closing),
    ]);
    const { shell } = hub;
    const { code } = JSON.parse(await shell.run('syncer invite --json')) as { code: string };
    await edge.shell.run(`syncer join ${code}`);
    const oldProvider = await startApplication('orders', hub.settings);
    const [oldConsumer, edgeConsumer] = await Promise.all([
      hub.startConsumer('shop'),
      edge.startConsumer('kiosk'),
    ]);

    expect(await shell.start({ to: `http://${host}:${consul.port}` })).toContain(
      'Copies flow both ways',
    );
    const name = await shell.newName('orders');
    const moved = atConsul(host, consul.port);
    // From its first call on, while the provider is only at ServiceCenter.
    const newConsumer = await startApplication('shop', moved);
    const endNewCalls = keepCalling('at Consul', () => newConsumer.call(name));
    await shell.expectTooEarly();

    await startApplication('orders', moved);
    await shell.waitForCaches();
    await shell.run(oldProvider.takeOut);
    await oldProvider.shutDown();
    expect(await shell.newName('orders')).toBe(name);
    await oldConsumer.endCalls();
    await oldConsumer.shutDown();

    expect(await shell.finish()).toContain('is finished');
    await hub.registry.close();
    // Copies would also stay for a while at an edge that is cut off, so a change has to arrive.
    await startApplication('orders', moved);
    await expect.poll(edge.findOrders, { timeout: limitMs }).toHaveLength(2);
    await shell.waitForCaches();
    expect(await newConsumer.call('kiosk')).toBe('kiosk');
    await Promise.all([edgeConsumer.endCalls(), endNewCalls()]);
  },
);
