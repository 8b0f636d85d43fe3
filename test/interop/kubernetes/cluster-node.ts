// A node in a network namespace, with a real kube-proxy, and a real CoreDNS. Tests call Services from it like a pod does.

import { execFile, execFileSync, spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hostPort } from '../../../daemon/support/address.ts';
import { freePort } from '../../support/free-port.ts';
import { missingCommand } from '../../support/missing.ts';
import { createNetwork, hostsUnavailable } from '../../support/netns.ts';
import { layLine } from '../eureka/cut-line.ts';
import type { ApiServer } from './api-server.ts';
import { kubeconfigOf } from './fixture.ts';
import { clusterMissing, programPath } from './programs.ts';

/** Why no node can be started here, or `undefined`. */
export const nodeMissing =
  clusterMissing('kubectl', 'coredns', 'kube-proxy') ??
  hostsUnavailable() ??
  missingCommand('iptables', 'install it');

/** The option of an API server that has both address families. */
export const dualStack = '--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112';

export interface ClusterNode {
  /** The addresses of the test process, which the node can reach. */
  readonly ipv4: string;
  readonly ipv6: string;
  /** Asks CoreDNS, which knows only `cluster.local`. */
  readonly dns: Resolver;
  /** Answers HTTP requests at both addresses with this text, and returns the port. */
  answering(text: string): Promise<number>;
  answeringUdp(text: string): Promise<number>;
  /** Resolves `name.namespace`, calls it from the node, and returns the answer. */
  call(name: string, port: number, how?: 'IPv4' | 'IPv6' | 'UDP'): Promise<string>;
  close(): Promise<void>;
}

/** Sends a datagram, and prints the answer. */
const udpClient = `
const socket = require('node:dgram').createSocket('udp4');
socket.on('message', (text) => { process.stdout.write(text); process.exit(0); });
socket.send('?', Number(process.argv[2]), process.argv[1]);
setTimeout(() => process.exit(1), 2000);`;

/** Starts the node `node`. */
export async function startNode(server: ApiServer): Promise<ClusterNode> {
  const undo: (() => unknown)[] = [];
  const close = async (): Promise<void> => {
    for (const end of undo.splice(0).reverse()) await end();
  };
  const run = ([program = '', ...args]: readonly string[]): void => {
    const child = spawn(program, args, { stdio: 'ignore' });
    undo.push(async () => {
      const ended = once(child, 'exit');
      if (child.kill()) await ended;
    });
  };
  const network = createNetwork(1);
  undo.push(() => network.close());
  const host = network.hosts[0]!;
  const ipv4 = network.ownAddress;
  const subnet = `fd58:${ipv4.split('.').slice(1, 3).join(':')}`;
  const ipv6 = `${subnet}::254`.replace(':0::', '::');
  const inNode = async (command: readonly string[]): Promise<string> => {
    const [program = '', ...args] = host.wrap(command);
    return (await promisify(execFile)(program, args)).stdout;
  };
  const dns = new Resolver({ timeout: 1_000, tries: 1 });
  try {
    execFileSync('ip', ['addr', 'add', `${ipv6}/64`, 'dev', network.bridge, 'nodad']);
    await inNode(['ip', 'addr', 'add', `${subnet}::1/64`, 'dev', 'eth0', 'nodad']);
    // Without a gateway, so that a call which kube-proxy does not translate goes nowhere.
    for (const range of ['10.96.0.0/16', 'fd00:96::/112']) {
      await inNode(['ip', 'route', 'add', range, 'dev', 'eth0']);
    }
    const folder = await mkdtemp(join(tmpdir(), 'node-'));
    undo.push(() => rm(folder, { recursive: true }));
    const line = await layLine(server.port, ipv4);
    undo.push(() => line.close());
    const kubeconfig = join(folder, 'config');
    await writeFile(kubeconfig, kubeconfigOf(line.port, 'default', undefined, ipv4));
    const metadata = { name: 'node' };
    await server.call('POST', '/api/v1/nodes', { metadata });
    const addresses = [{ type: 'InternalIP', address: host.address }];
    await server.call('PUT', '/api/v1/nodes/node/status', { metadata, status: { addresses } });
    run(
      host.wrap([
        ...[await programPath('kube-proxy'), '--kubeconfig', kubeconfig],
        ...['--hostname-override', 'node', '--proxy-mode', 'iptables'],
        ...['--conntrack-max-per-core', '0', '--iptables-min-sync-period', '100ms'],
      ]),
    );
    const port = await freePort();
    const corefile = join(folder, 'Corefile');
    const local = join(folder, 'local');
    await writeFile(local, kubeconfigOf(server.port, 'default'));
    const zone = `kubernetes cluster.local {\n    kubeconfig ${local} test\n    ttl 0\n  }`;
    await writeFile(corefile, `cluster.local:${port} {\n  bind 127.0.0.1\n  ${zone}\n}\n`);
    run([await programPath('coredns'), '-conf', corefile]);
    dns.setServers([`127.0.0.1:${port}`]);
  } catch (error) {
    await close();
    throw error;
  }
  return {
    ipv4,
    ipv6,
    dns,
    async answering(text) {
      let port = 0;
      for (const address of [ipv4, ipv6]) {
        const listener = createServer((_request, response) =>
          response.setHeader('connection', 'close').end(text),
        );
        await once(listener.listen(port, address), 'listening');
        undo.push(() => listener.close());
        ({ port } = listener.address() as AddressInfo);
      }
      return port;
    },
    async answeringUdp(text) {
      const socket = createSocket('udp4', (_, from) => socket.send(text, from.port, from.address));
      await once(socket.bind(0, ipv4), 'listening');
      undo.push(() => socket.close());
      return socket.address().port;
    },
    async call(name, port, how = 'IPv4') {
      const full = `${name}.svc.cluster.local`;
      const [address = ''] = await (how === 'IPv6' ? dns.resolve6(full) : dns.resolve4(full));
      if (how === 'UDP') return inNode([process.execPath, '-e', udpClient, address, `${port}`]);
      const url = `http://${hostPort(address, port)}/`;
      return inNode(['curl', '-s', '-g', '-m', '2', '--noproxy', '*', url]);
    },
    close,
  };
}
