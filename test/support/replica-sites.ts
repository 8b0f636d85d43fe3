// Sites with three replicas for tests: real daemons in cluster mode, each with an etcd member, at a lab or a real
// registry. Also answers the usual questions: which replica leads, is everything in sync, was anything lost?

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startApplications, type Applications } from './application.ts';
import { compareSites } from './checker/compare.ts';
import { watchByReading } from './checker/nothing-goes.ts';
import { readRegistry } from './checker/read-registry.ts';
import { startDaemon, type TestDaemon } from './daemon.ts';
import { freePort } from './free-port.ts';
import type { Host } from './netns.ts';
import { poll } from './poll.ts';
import { startRegistry, type RegistryKind, type TestRegistry } from './registry.ts';

export interface ReplicaSite {
  readonly cluster: string;
  readonly registry: TestRegistry;
  readonly applications: Applications;
  /** The running replicas. */
  readonly replicas: Map<string, TestDaemon>;
  readonly machines: ReadonlyMap<string, ReplicaMachine>;
}

/** The hosts of `netns.ts` on which a site runs. Without them, it runs on loopback. */
export interface SiteHosts {
  readonly registry: Host;
  readonly replicas: readonly Host[];
}

interface ReplicaMachine {
  readonly host: Host | undefined;
  readonly dataDir: string;
  readonly gossip: number;
  readonly rpc: number;
  readonly etcd: number;
}

/** Differences from the usual settings of a replica. */
export interface ReplicaStartOptions {
  readonly flags?: readonly string[];
  readonly join?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly wrap?: (command: readonly string[]) => readonly string[];
  /** The address at which this replica reaches the registry. */
  readonly registry?: string;
  /** The program to run, if it is not the version under test. */
  readonly program?: string;
  /** Another loopback address to listen on. */
  readonly host?: string;
}

export interface ReplicaSites {
  readonly sites: readonly ReplicaSite[];
  startReplica(site: ReplicaSite, node: string, more?: ReplicaStartOptions): Promise<void>;
  /** Waits until the native instances are unchanged and each site has copies of the others'. */
  inSync(limitMs?: number): Promise<void>;
  /** Watches all present instances. The returned function stops that, and returns what was missing meanwhile. */
  watchNothingGoes(): Promise<() => Promise<readonly object[]>>;
  stop(): Promise<void>;
}

/** With `TEST_REGISTRY=servicecenter`, these sites use real ServiceCenters (SERVICECENTER_BIN). */
export const siteRegistry: RegistryKind =
  process.env.TEST_REGISTRY === 'servicecenter' ? 'servicecenter' : 'lab';

/** Creates the sites, each with a registry and five instances. Does not start any replica. */
export async function prepareSites(
  names: readonly string[],
  kind: RegistryKind = siteRegistry,
  hosts: Readonly<Record<string, SiteHosts>> = {},
  /** Another parent directory for the data of the first replica of the first site. */
  firstDisk?: string,
): Promise<ReplicaSites> {
  const root = await mkdtemp(path.join(tmpdir(), 'syncer-walk-'));
  const sites: ReplicaSite[] = [];
  for (const [index, cluster] of names.entries()) {
    const at = hosts[cluster];
    const registry = await startRegistry(
      kind,
      at === undefined ? {} : { host: at.registry.address, wrap: at.registry.wrap },
    );
    const applications = startApplications(registry.url);
    const machines = new Map<string, ReplicaMachine>();
    for (const replica of [1, 2, 3]) {
      const node = `syncer0${index + 1}${replica}`;
      const ports = { gossip: await freePort(), rpc: await freePort(), etcd: await freePort() };
      const host = at?.replicas[replica - 1];
      const own = index === 0 && replica === 1 ? firstDisk : undefined;
      machines.set(node, { host, dataDir: path.join(own ?? root, node), ...ports });
    }
    sites.push({ cluster, registry, applications, replicas: new Map(), machines });
    const service = await applications.service({ serviceName: `shop-${cluster}` });
    for (let count = 0; count < 5; count += 1) await applications.instance(service);
  }
  const first = sites[0]?.machines.values().next().value;
  return {
    sites,

    async startReplica(site, node, more = {}) {
      const place = site.machines.get(node);
      if (place === undefined) throw new Error(`unknown replica ${node}`);
      const daemon = await startDaemon({
        cluster: site.cluster,
        node,
        registries: [more.registry ?? site.registry.url],
        dataDir: place.dataDir,
        gossipPort: place.gossip,
        rpcPort: place.rpc,
        ...(place.host === undefined ? {} : { host: place.host.address, wrap: place.host.wrap }),
        join: more.join ?? [`${first?.host?.address ?? '127.0.0.1'}:${first?.gossip ?? 0}`],
        flags: [
          ...['--mode', 'cluster', '--cluster-port', String(place.etcd), '--profile', 'local'],
          ...(more.flags ?? []),
        ],
        ...(more.program === undefined ? {} : { program: more.program }),
        ...(more.host === undefined ? {} : { host: more.host }),
        ...(more.env === undefined ? {} : { env: more.env }),
        ...(more.wrap === undefined ? {} : { wrap: more.wrap }),
      });
      site.replicas.set(node, daemon);
    },

    async inSync(limitMs = 60_000) {
      await poll(
        async () => {
          const read = await Promise.all(
            sites.map(async ({ cluster, registry }) => ({
              cluster,
              content: await readRegistry(registry.url),
            })),
          );
          const native = sites.flatMap(({ applications }, index) => {
            const content = read[index]?.content;
            return content === undefined ? [] : applications.differences(content);
          });
          const findings = [...native, ...compareSites(read).map((one) => JSON.stringify(one))];
          if (findings.length > 0) throw new Error(findings.slice(0, 8).join('\n'));
          return true;
        },
        limitMs,
        200,
      );
    },

    async watchNothingGoes() {
      const monitor = await watchByReading(
        sites.map(({ cluster, registry }) => ({ cluster, url: registry.url })),
      );
      return () => monitor.stop();
    },

    async stop() {
      for (const { replicas, applications, registry } of sites) {
        await Promise.all([...replicas.values()].map((daemon) => daemon.stop()));
        applications.stop();
        await registry.close();
      }
      await rm(root, { recursive: true, force: true });
    },
  };
}

/** Returns the replica that leads according to the logs, unless there is none or more than one. */
export function leaderOf(site: ReplicaSite): string | undefined {
  const said = [...site.replicas].flatMap(([node, { log }]) =>
    log
      .filter(({ msg }) => msg === `${node} leads` || msg.startsWith(`${node} leads no more`))
      .slice(-1)
      .filter(({ msg }) => msg === `${node} leads`)
      .map(() => node),
  );
  return said.length === 1 ? said[0] : undefined;
}

/** Waits for the leader of the site and returns its name. Rejects with the logs of the replicas if there is none. */
export async function hasLeader(site: ReplicaSite): Promise<string> {
  try {
    return await poll(() => leaderOf(site), 90_000);
  } catch (cause) {
    const said = [...site.replicas].flatMap(([node, { log }]) => [
      `${node}:`,
      ...log
        .filter(({ part }) => part === 'cluster')
        .slice(-15)
        .map((line) => JSON.stringify(line)),
    ]);
    throw new Error(`no leader, or more than one:\n${said.join('\n')}`, { cause });
  }
}

/** Waits until the etcd of every replica has three members, so that it keeps its quorum if one is lost. */
export async function isWhole(site: ReplicaSite): Promise<void> {
  const all = `the members of etcd: ${[...site.machines.keys()].sort().join(', ')}`;
  await poll(() => {
    const whole = [...site.replicas.values()].every(
      ({ log }) => log.findLast(({ msg }) => msg.startsWith('the members of etcd: '))?.msg === all,
    );
    return whole ? true : undefined;
  }, 120_000);
}
