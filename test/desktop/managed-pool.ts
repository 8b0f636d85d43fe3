// A hub and three edges behind NAT, each with a real ServiceCenter, and the desktop program on a workstation behind NAT.

import path from 'node:path';
import { inject, type TestContext } from 'vitest';
import { createEdgeNetwork, joinAll } from '../network/edge-sites.ts';
import { startApplications } from '../support/application.ts';
import { freePort } from '../support/free-port.ts';
import type { Host } from '../support/netns.ts';
import { registryUnavailable } from '../support/registry.ts';
import { startServiceCenter } from '../support/servicecenter.ts';
import { startSquid } from '../support/squid.ts';
import { startScreen } from './screen.ts';
import { spawnShell } from './spawned-shell.ts';
import { usedSettings } from './stage.ts';

/** lab-2 only gets out through a proxy, and lab-3 has a wrong sc-addr. The workstation has not joined yet. */
export async function startManagedPool(context: TestContext) {
  const { onTestFinished } = context;
  const runtime = inject('runtime');
  if ('missing' in runtime) return context.skip(runtime.missing);
  const missing = registryUnavailable('servicecenter');
  if (missing !== undefined) return context.skip(missing);
  const { internet, start } = createEdgeNetwork(context);

  async function startSite(name: string, host: Host, more = {}, env = {}) {
    const server = await startServiceCenter({ host: internet.ownAddress });
    onTestFinished(() => server.close());
    const applications = startApplications(server.address);
    onTestFinished(() => applications.stop());
    const register = async (serviceName = `of-${name}`): Promise<void> => {
      await applications.instance(await applications.service({ serviceName }));
    };
    await register();
    const settings = { registry: { addresses: [server.address] }, guard: { count: 0 }, ...more };
    const registry = { url: server.address, register };
    return Object.assign(await start(name, host, { registry, settings, env }), {
      applications,
      server,
    });
  }

  const factory = internet.addRouter();
  const firewall = internet.addRouter({ forwards: 'nothing' });
  const squid = await startSquid({ host: firewall.privateAddress, wrap: firewall.wrap });
  onTestFinished(() => squid.stop());
  const nowhere = `http://${internet.ownAddress}:${await freePort()}`;
  const [hub, ...edges] = await Promise.all([
    startSite('hub', internet.addHost(), { rpc: { bind: '0.0.0.0:443' } }),
    startSite('lab-1', factory.addHost()),
    startSite('lab-2', firewall.addHost(), {}, { HTTPS_PROXY: squid.url }),
    startSite('lab-3', internet.addRouter().addHost(), { registry: { addresses: [nowhere] } }),
  ]);
  await joinAll(hub, edges);

  const screen = await startScreen();
  onTestFinished(() => screen.close());
  const shell = await spawnShell(screen, {
    command: [runtime.executable, path.join(inject('built'), 'main')],
    host: internet.addRouter().addHost(),
    config: 'clusterName: ops\nregistry: { kind: none }\n',
    settings: usedSettings,
  });
  onTestFinished(() => shell.close());
  return {
    hub,
    edges,
    page: await shell.window(),
    /** Starts a machine without any settings beside lab-1. */
    addMachine: (name: string) => start(name, factory.addHost(), { replicaOf: edges[0] }),
  };
}

export type ManagedPool = Awaited<ReturnType<typeof startManagedPool>>;
