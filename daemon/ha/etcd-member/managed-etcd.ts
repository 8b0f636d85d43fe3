// The etcd that replicas run themselves, as one of them sees it: the program, the bootstrap, the member, and its
// encryption in a closed pool.

import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { Clock } from '../../support/clock.ts';
import type { EtcdAccess, EtcdClient } from '../../support/etcd/client.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { EtcdCertificates, type SitePool } from './certificates.ts';
import { keepEncrypted, type EncryptionOptions, type EncryptionView } from './encryption.ts';
import { memberAccess, startEtcdMember, type EtcdMember } from './member.ts';
import { peerUrlOf } from './peers.ts';
import { findEtcd } from './binary.ts';
import { createBootstrap, type Bootstrap } from './bootstrap.ts';
import { storedPeerHost } from './formation.ts';

export interface ManagedEtcdOptions {
  readonly cluster: string;
  readonly node: string;
  readonly dataDir: string;
  readonly etcdBinary: string;
  readonly listenHost: string;
  /** `undefined` if the pool is open. */
  readonly closedPool?: SitePool | undefined;
  /** Live replicas of our cluster, including this one. */
  readonly replicas: () => readonly PoolMember[];
  /** The client of the member, once it runs. */
  readonly client: () => EtcdClient | undefined;
  /** Called if the member will not start again. */
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export interface ManagedEtcd {
  /** The version of the program. */
  readonly version: string;
  /** The address at which the other replicas expect the member, if it has run before. */
  readonly host: string | undefined;
  /** `undefined` if the pool is open. */
  readonly certificates: EtcdCertificates | undefined;
  readonly hasStarted: boolean;
  /** Why the member does not run or will never have a quorum. */
  readonly error: string | undefined;
  /** Set while it waits to be replaced: etcd's error if its data is damaged, otherwise empty. */
  readonly damage: string | undefined;
  /** What its first start waits for. */
  readonly waitsFor: string;
  readonly encryption: EncryptionView;
  /** Bootstraps the cluster or joins it, starts the member, and returns the access to it. */
  start(pool: GossipPool): Promise<EtcdAccess>;
  /** Does nothing before `start`, or in an open pool. */
  keepEncrypted(
    dependencies: Pick<EncryptionOptions, 'etcd' | 'etcdView' | 'leader' | 'handOver'>,
  ): void;
  stop(): Promise<void>;
}

/** Rejects with `etcd.missing` or `etcd.unsupported`. */
export async function prepareManagedEtcd(options: ManagedEtcdOptions): Promise<ManagedEtcd> {
  const { cluster, node, closedPool, replicas, clock, random, logger, signal } = options;
  const directory = dataPath(options.dataDir, 'etcd');
  let program = await findEtcd(options.etcdBinary);
  const host = storedPeerHost(directory, node, random);
  const hosts = new Set(host === undefined ? [] : [host]);
  const self = (): PoolMember | undefined => replicas().find(({ name }) => name === node);
  const knownHosts = (): readonly string[] => {
    const address = self()?.address;
    if (address !== undefined) hosts.add(address);
    return [...hosts];
  };
  const certificates = closedPool && new EtcdCertificates(closedPool, directory, knownHosts, clock);
  let bootstrap: Bootstrap | undefined;
  let member: EtcdMember | undefined;
  let encryption: (() => EncryptionView) | undefined;

  return {
    version: program.version,
    host,
    certificates,
    get hasStarted() {
      return member !== undefined;
    },
    get error() {
      return member?.error ?? bootstrap?.permanentError;
    },
    get damage() {
      if (bootstrap?.permanentError !== undefined) return undefined;
      return member?.damage ?? (bootstrap?.isRejoining === true ? '' : undefined);
    },
    get waitsFor() {
      return bootstrap?.waitsFor ?? 'starting';
    },
    get encryption(): EncryptionView {
      return certificates === undefined && member !== undefined
        ? { encrypted: false, reason: 'open', nodes: [] }
        : (encryption?.() ?? { encrypted: undefined, reason: 'none', nodes: [] });
    },

    async start(pool) {
      const created = createBootstrap({
        cluster,
        node,
        pool,
        directory,
        replicas,
        certificates,
        clock,
        random,
        logger,
        signal,
        etcd: options.client,
        async version() {
          // Another version may have been installed since the last start.
          program = await findEtcd(options.etcdBinary);
          return program.version;
        },
      });
      bootstrap = created;
      await created.initialCluster();
      const own = self();
      if (own === undefined) throw new Error('this replica is not in its own pool');
      member = await startEtcdMember(
        {
          directory,
          listenHost: options.listenHost,
          failed: options.failed,
          name: node,
          peerUrl: peerUrlOf(own, false),
          token: cluster,
          program: () => program.file,
          tlsFlags: certificates && (() => certificates.prepareStart(program.version)),
          bootstrap: created,
        },
        options,
      );
      return memberAccess(directory);
    },

    keepEncrypted(dependencies) {
      if (certificates === undefined || member === undefined) return;
      const encrypt = (): void => bootstrap?.encrypt();
      encryption = keepEncrypted(
        { ...dependencies, node, certificates, member, encrypt, replicas, clock, logger },
        signal,
      );
    },

    stop: async () => member?.stop(),
  };
}
