// Two directly connected sites with default settings, and the line between them. Every service of `far` also has an
// instance at `home`, whose registry is watched.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { startApplications } from '../../support/application.ts';
import { httpCall } from '../../support/checker/http-call.ts';
import { createInternet } from '../../support/internet.ts';
import { commandOn, type Host } from '../../support/netns.ts';
import { startRegistry, type RegistryKind } from '../../support/registry.ts';
import type { BenchContext } from '../bench.ts';
import { startMeasuredDaemon } from '../measured-daemon.ts';
import { round } from '../statistics.ts';

export interface Size {
  readonly services: number;
  readonly copiesEach: number;
}

/** The instances of `far` are spread over this many addresses, and as many ports of each. */
const spread = 100;
const firstPort = 8_000;
const answering = `for (let port = ${firstPort}; port < ${firstPort + spread}; port++)
  require('node:net').createServer((socket) => socket.on('error', () => {}).end()).listen(port, '0.0.0.0');
setImmediate(console.log, 'ready');
process.stdin.on('end', process.exit).resume();`;
const gossipPort = 30_190;
const lookMs = 50;
const connectLimitMs = 120_000;
const limitMs = 300_000;
const connections = 8;
/** So long that no lease has to be renewed during a measurement. */
const healthCheck = { mode: 'push', interval: 900, times: 3 };

function shell(host: Host, script: string): string {
  const [file, ...words] = commandOn(host, ['sh', '-ec', script]);
  return execFileSync(file, words, { encoding: 'utf8' });
}

export async function startSites(
  context: BenchContext,
  stack: AsyncDisposableStack,
  kind: RegistryKind,
  { services, copiesEach }: Size,
) {
  const internet = stack.adopt(createInternet(), (each) => each.close());
  const [home, far] = [internet.addHost(), internet.addHost()];
  const addressOf = (index: number): string =>
    far.address.replace(/\d+$/, String(10 + (index % spread)));
  const addresses = Array.from({ length: spread }, (_, index) => addressOf(index));
  shell(far, addresses.map((address) => `ip addr add ${address}/24 dev eth0`).join('\n'));
  shell(far, `iptables -A INPUT -p tcp --syn --dport ${firstPort}:${firstPort + spread - 1}`);
  const [file, ...words] = commandOn(far, [process.execPath, '--eval', answering]);
  const providers = spawn(file, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  stack.defer(() => void providers.kill());
  await once(providers.stdout, 'data');

  const startSite = async (
    cluster: string,
    host: Host,
    endpointsOf: (service: number) => readonly string[],
  ) => {
    const registry = await startRegistry(kind, { host: internet.ownAddress });
    stack.defer(() => registry.close());
    const applications = stack.adopt(startApplications(registry.url, 900_000), (each) =>
      each.stop(),
    );
    const ids: string[] = [];
    const waiting = Array.from({ length: services }).keys();
    const register = async (): Promise<void> => {
      for (const index of waiting) {
        const id = await applications.service({ serviceName: `service-${index}` });
        ids[index] = id;
        for (const endpoint of endpointsOf(index))
          await applications.instance(id, { endpoints: [`rest://${endpoint}`], healthCheck });
      }
    };
    await Promise.all(Array.from({ length: connections }, register));
    // A site admits a public address if it joins it itself.
    const join = [`${(host === home ? far : home).address}:${gossipPort}`];
    const place = { host: host.address, wrap: host.wrap, gossipPort, join };
    const syncer = stack.use(
      await startMeasuredDaemon(context, { cluster, registries: [registry.url], ...place }),
    );
    return { url: registry.url, ids, syncer };
  };
  const here = await startSite('home', home, (index) => [`${home.address}:${firstPort + index}`]);
  const copiesOf = (service: number): readonly string[] =>
    Array.from({ length: copiesEach }, (_, copy) => {
      const index = service * copiesEach + copy;
      return `${addressOf(index)}:${firstPort + Math.floor(index / spread)}`;
    });
  await startSite('far', far, copiesOf);
  await here.syncer.until(
    ({ peers }) => peers?.peers.some(({ link }) => link === 'connected'),
    connectLimitMs,
    500,
  );

  /** Returns the far addresses that callers of a service get. At a ServiceCenter, some ignore the status. */
  const offered = async (id: string): Promise<readonly string[]> => {
    const url = `${here.url}/v4/default/registry/microservices/${id}/instances`;
    const { status, text } = await httpCall('GET', url, {
      headers: { 'x-domain-name': 'default' },
    });
    if (status !== 200) throw new Error(`${url}: ${status} ${text}`);
    const { instances = [] } = JSON.parse(text) as { instances?: { endpoints: string[] }[] };
    const hosts = instances.map(({ endpoints: [first = ''] }) => new URL(first).hostname);
    return hosts.filter((host) => host !== home.address);
  };
  /** Returns the seconds until each service has been seen with the wanted addresses. */
  const until = async (isWanted: (hosts: readonly string[]) => boolean): Promise<number> => {
    const startMs = performance.now();
    for (const id of here.ids) {
      while (!isWanted(await offered(id))) {
        if (performance.now() - startMs > limitMs)
          throw new Error(`callers still get other addresses after ${limitMs} ms`);
        await wait(lookMs, undefined, { signal: context.signal });
      }
    }
    return round((performance.now() - startMs) / 1_000);
  };
  const untilAll = (): Promise<number> => until((hosts) => hosts.length === copiesEach);
  await untilAll();

  return {
    registryUrl: here.url,
    addresses,
    until,
    untilAll,
    /** Returns a function that restores the line. */
    cutOff: () => internet.disconnect(far),
    /** Returns a function that makes the address reachable again. */
    loseAddress(address: string): () => void {
      shell(far, `iptables -A INPUT -d ${address} -j DROP`);
      return () => void shell(far, `iptables -D INPUT -d ${address} -j DROP`);
    },
    /** Drops this share of the packets in each direction. The registries are not behind the line. */
    losePackets(share: number): void {
      const rule = `! -s ${internet.ownAddress} -i eth0 -m statistic --mode random --probability ${share} -j DROP`;
      for (const host of [home, far]) shell(host, `iptables -A INPUT ${rule}`);
    },
    /** Returns how many connections to instances have been tried so far. */
    probes: (): number => Number.parseInt(shell(far, 'iptables -nvxL INPUT 1')),
  };
}
