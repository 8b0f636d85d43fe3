// Calls copies like a pod does: with a real CoreDNS and a real kube-proxy, on a node in a network namespace.
// COREDNS_BIN and KUBE_PROXY_BIN name the programs. By default, they are taken from the PATH.

import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Resolver } from 'node:dns/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { startDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { createNetwork, hostsUnavailable, type Host, type Network } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { layLine } from '../eureka/cut-line.ts';
import { kubernetesMissing } from '../servers/servers.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';

const coreDns = process.env.COREDNS_BIN ?? 'coredns';
const kubeProxy = process.env.KUBE_PROXY_BIN ?? 'kube-proxy';
const missing =
  kubernetesMissing ??
  hostsUnavailable() ??
  [coreDns, kubeProxy, 'iptables'].flatMap((program) =>
    spawnSync(program, ['--version']).error === undefined ? [] : [`no program ${program}`],
  )[0];
const skipped = missing === undefined ? '' : ` (skipped: ${missing})`;

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;
const services = '/api/v1/namespaces/default/services';
const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

describe.skipIf(skipped !== '')(`a pod${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let network: Network;
  let node: Host;
  let server: ApiServer;
  let applications: Applications;
  let dns: Resolver;
  let home = 0;
  let far = 0;

  const run = (program: string, args: readonly string[]): ChildProcess => {
    const child = spawn(program, args, { stdio: 'ignore' });
    undo.push(async () => {
      const ended = once(child, 'exit');
      if (child.kill()) await ended;
    });
    return child;
  };
  /** Answers with this text where the node can reach it, and returns the port. */
  const answering = async (text: string): Promise<number> => {
    const listener = createServer((_request, response) =>
      response.setHeader('connection', 'close').end(text),
    );
    listener.listen(0, network.ownAddress);
    await once(listener, 'listening');
    undo.push(() => listener.close());
    return (listener.address() as AddressInfo).port;
  };
  /** Calls a service by its DNS name from the node, and returns the answer. */
  const call = async (name: string): Promise<string> => {
    const [address] = await dns.resolve4(`${name}.default.svc.cluster.local`);
    const [{ port } = { port: 0 }] = await dns.resolveSrv(
      `_http._tcp.${name}.default.svc.cluster.local`,
    );
    const url = `http://${address ?? ''}:${port}/`;
    const [program = '', ...args] = node.wrap(['curl', '-s', '-m', '5', '--noproxy', '*', url]);
    return (await promisify(execFile)(program, args)).stdout;
  };

  beforeAll(async () => {
    network = createNetwork(1);
    undo.push(() => network.close());
    node = network.hosts[0]!;
    const [ip = '', ...args] = node.wrap([
      ...['ip', 'route', 'add', 'default', 'via', network.ownAddress],
    ]);
    spawnSync(ip, args);
    server = await startApiServer();
    undo.push(() => server.close());
    const center = await startRegistry('lab');
    undo.push(() => center.close());
    applications = startApplications(center.url);
    undo.push(() => applications.stop());
    [home, far] = [await answering('home'), await answering('far')];

    const folder = await mkdtemp(join(tmpdir(), 'cluster-'));
    undo.push(() => rm(folder, { recursive: true }));
    const kubeconfig = join(folder, 'config');
    await writeFile(kubeconfig, kubeconfigOf(server.port, 'default'));
    const line = await layLine(server.port, network.ownAddress);
    undo.push(() => line.close());
    const ofNode = join(folder, 'node');
    await writeFile(ofNode, kubeconfigOf(line.port, 'default', undefined, network.ownAddress));
    await server.call('POST', '/api/v1/nodes', { metadata: { name: 'node' } });
    await server.call('PUT', '/api/v1/nodes/node/status', {
      metadata: { name: 'node' },
      status: { addresses: [{ type: 'InternalIP', address: node.address }] },
    });
    const [program = '', ...proxyArgs] = node.wrap([
      ...[kubeProxy, '--kubeconfig', ofNode, '--hostname-override', 'node'],
      ...['--proxy-mode', 'iptables', '--conntrack-max-per-core', '0'],
      ...['--iptables-min-sync-period', '100ms'],
    ]);
    run(program, proxyArgs);

    const port = await freePort();
    const corefile = join(folder, 'Corefile');
    const zone = `kubernetes cluster.local {\n    kubeconfig ${kubeconfig}\n    ttl 0\n  }`;
    await writeFile(corefile, `cluster.local:${port} {\n  bind 127.0.0.1\n  ${zone}\n}\n`);
    run(coreDns, ['-conf', corefile]);
    dns = new Resolver({ timeout: 1_000, tries: 1 });
    dns.setServers([`127.0.0.1:${port}`]);

    const south = await startDaemon({ cluster: 'south', registries: [center.url] });
    undo.push(() => south.stop());
    const north = await startDaemon({
      cluster: 'north',
      registries: [defaultAddress],
      join: [south.gossip],
      flags: ['--sc-plugin', 'kubernetes'],
      env: { KUBECONFIG: kubeconfig },
    });
    undo.push(() => north.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  const provideFar = async (serviceName: string): Promise<void> => {
    const id = await applications.service({ serviceName });
    await applications.instance(id, { endpoints: [`rest://${network.ownAddress}:${far}`] });
  };
  const answers = async (name: string, text: string): Promise<void> => {
    await poll(async () => (await call(name)) === text || undefined, limitMs, 250);
  };

  it('finds an application of another site by its DNS name, and calls it', async () => {
    await provideFar('orders');
    await answers('orders', 'far');
  });

  it('calls its own cluster, and another site only if nothing is left there', async () => {
    await server.call('POST', services, {
      metadata: { name: 'billing' },
      spec: { ports: [{ name: 'http', port: 80, targetPort: home }] },
    });
    const slice = {
      metadata: { name: 'billing-1', labels: { 'kubernetes.io/service-name': 'billing' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: home }],
      endpoints: [{ addresses: [network.ownAddress], conditions: { ready: true } }],
    };
    await server.call('POST', slices, slice);
    await answers('billing', 'home');
    await provideFar('billing');
    await poll(async () => {
      const beside = `${slices}?labelSelector=kubernetes.io%2Fservice-name%3Dbilling`;
      return (
        JSON.stringify(await server.call('GET', beside)).includes(`"port":${far}`) || undefined
      );
    }, limitMs);
    // kube-proxy needs a moment to write its rules.
    await wait(1_000);
    for (let n = 0; n < 20; n += 1) expect(await call('billing')).toBe('home');
    const away = { addresses: [network.ownAddress], conditions: { ready: false } };
    await server.call('PUT', `${slices}/billing-1`, { ...slice, endpoints: [away] });
    await answers('billing', 'far');
  });
});
