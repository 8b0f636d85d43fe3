// A provider at an edge, and three ways to call it from the hub or from another edge.

import { readRegistry } from '../../support/checker/read-registry.ts';
import type { Line } from '../../support/internet.ts';
import type { Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import type { BenchContext } from '../bench.ts';
import { foundPool, openInternet, startMember, type Site } from '../edges/pool.ts';
import { killTree } from '../process-tree.ts';
import type { Address } from './application-process.ts';
import { startApplication, type Application } from './application.ts';
import { prepareSsh, sshPort } from './ssh.ts';

const serviceName = 'called';
const firstPort = 8_000;

export interface Way {
  readonly consumer: Application;
  /** One for each instance. The direct way has only the first. */
  readonly addresses: readonly [Address, ...Address[]];
  /** The processes that carry its calls, with their children. The consumer's side is first. */
  readonly pids: readonly number[];
}

export type ByWay<Value> = Readonly<Record<'direct' | 'ssh' | 'pool', Value>>;

export interface Setting {
  readonly hub: Site;
  readonly exporter: Site;
  readonly ways: ByWay<Way>;
}

interface Wish {
  /** The consumer is at another edge, not at the hub. */
  readonly isRelayed?: boolean;
  readonly instances?: number;
  /** Of the provider's edge. */
  readonly line?: Line;
  /** Of all daemons, if it is not this version. */
  readonly program?: string | undefined;
}

/** Measures the ways one after the other. */
export async function byWay<Value>(
  { direct, ssh, pool }: ByWay<Way>,
  measure: (way: Way) => Promise<Value>,
): Promise<ByWay<Value>> {
  return { direct: await measure(direct), ssh: await measure(ssh), pool: await measure(pool) };
}

/** Resolves when all copies are in service. `stack` stops everything. */
export async function startSetting(
  context: BenchContext,
  stack: AsyncDisposableStack,
  { isRelayed = false, instances = 1, line, program }: Wish,
): Promise<Setting> {
  const internet = openInternet(stack);
  const [hubHost, router] = [internet.addHost(), internet.addRouter()];
  const providerHost = router.addHost();
  const consumerHost = isRelayed ? internet.addRouter().addHost() : hubHost;
  for (const port of [firstPort, sshPort]) router.forwardPort(port, providerHost, port);
  if (line !== undefined) await internet.degrade(router, line);
  const ports = Array.from({ length: instances }, (_, index) => firstPort + index);
  await stack.use(startApplication(providerHost, context.signal)).run('listen', ports);

  const membershipOf = foundPool('hub', hubHost, ['provider', 'consumer']);
  const start = async (name: string, host: Host, settings: object): Promise<Site> => {
    const site = await startMember(context, stack, membershipOf(name), {
      internet,
      host,
      program,
      settings,
    });
    // A gateway outlives a daemon that is killed.
    if (context.nodeFlags.length === 0) {
      stack.defer(() => {
        site.daemon.expectSignal('SIGKILL');
        killTree(site.daemon.pid);
      });
    }
    return site;
  };
  const rule = { match: { service: serviceName }, action: 'include' };
  const importing = { rules: { import: [{ ...rule, via: 'pool' }] } };
  const hub = await start('hub', hubHost, isRelayed ? { peers: { relayCalls: true } } : importing);
  const exporter = await start('provider', providerHost, {
    calls: { serve: [`${providerHost.address}/32:${firstPort}-${firstPort + instances - 1}`] },
    rules: { export: [{ ...rule, calls: true }] },
  });
  const importer = isRelayed ? await start('consumer', consumerHost, importing) : hub;
  const serviceId = await exporter.applications.service({ serviceName });
  for (const port of ports) {
    const endpoints = [`rest://${providerHost.address}:${port}`];
    await exporter.applications.instance(serviceId, { endpoints, properties: { serviceName } });
  }

  const ssh = prepareSsh(stack);
  const servers = [await ssh.serve(providerHost), ...(isRelayed ? [await ssh.serve(hubHost)] : [])];
  const client = await ssh.connect(consumerHost, [
    ...ports.map((port) => `-L${consumerHost.address}:${port}:${providerHost.address}:${port}`),
    ...(isRelayed ? ['-J', hubHost.address] : []),
    router.address,
  ]);

  // The last to start and the first to stop, because it fails if a connection breaks.
  const consumer = stack.use(startApplication(consumerHost, context.signal));
  const way = (addresses: readonly Address[], pids: readonly number[]): Way => ({
    consumer,
    addresses: addresses as Way['addresses'],
    pids,
  });
  const forwarded = ports.map((port) => ({ host: consumerHost.address, port }));
  const daemons = [...new Set([importer, hub, exporter])].map(({ daemon }) => daemon.pid);
  const ways = {
    direct: way([{ host: router.address, port: firstPort }], []),
    ssh: way(forwarded, [client, ...servers]),
    pool: way(await poll(() => findCopies(importer, instances), 60_000, 500), daemons),
  };
  return { hub, exporter, ways };
}

/** Throws unless all are in service. */
async function findCopies({ url, name, daemon }: Site, count: number): Promise<readonly Address[]> {
  const found = (await readRegistry(url)).instances
    .filter(({ properties, status }) => properties.serviceName === serviceName && status === 'UP')
    .flatMap(({ endpoints }) => endpoints.map((endpoint) => new URL(endpoint)));
  if (found.length < count) {
    const log = daemon.log.slice(-10).map((line) => JSON.stringify(line));
    throw new Error(
      [`${name} has ${found.length} of ${count} copies in service`, ...log].join('\n'),
    );
  }
  return found.map(({ hostname, port }) => ({ host: hostname, port: Number(port) }));
}
