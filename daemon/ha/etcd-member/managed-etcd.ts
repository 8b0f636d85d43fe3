// The etcd that replicas run themselves, as one of them sees it: the program, the bootstrap, the member, and its
// encryption.

import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import type { SyncerTags } from '../../mesh/directory/tags.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { Clock } from '../../support/clock.ts';
import type { EtcdAccess, EtcdClient } from '../../support/etcd/client.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { EtcdCertificates } from './certificates.ts';
import { keepEncrypted, type EncryptionOptions, type EncryptionView } from './encryption.ts';
import { memberAccess, startEtcdMember, type EtcdMember } from './member.ts';
import { peerUrlOf } from './peers.ts';
import { findEtcd } from './binary.ts';
import { createBootstrap, type Bootstrap } from './bootstrap.ts';
import { readFormation, storedPeerHost } from './formation.ts';
import { PinnedKeys } from './pinned-keys.ts';
import { poolKeys, replacesPins, type SitePool } from './site-keys.ts';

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
  readonly tags: Pick<SyncerTags, 'etcd' | 'etcdTls' | 'etcdKey'>;
  /** The address at which the other replicas expect the member, if it has run before. */
  readonly host: string | undefined;
  /** `undefined` if this replica has lost its key. */
  readonly certificates: EtcdCertificates | undefined;
  /** `undefined` unless the certificates are made from pinned keys. */
  readonly pins: PinnedKeys | undefined;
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
  /** Does nothing before `start`. */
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
  const pinOptions = { node, directory, replicas };
  let pins = PinnedKeys.read(pinOptions);
  // With a new key, a member that has the site's data would trust whoever comes first.
  if (closedPool === undefined && readFormation(directory, random).tls !== true) {
    pins ??= PinnedKeys.create(pinOptions);
  }
  const ofPool = closedPool && poolKeys(closedPool);
  /** All replicas see at about the same time that the last of them has joined the pool, and restart their members. */
  const currentPins = (): PinnedKeys | undefined => {
    const former = pins;
    if (former === undefined || closedPool === undefined) return former;
    if (!replacesPins(closedPool, former.nodes)) return former;
    pins = undefined;
    former.discard();
    return undefined;
  };
  const lasting = ofPool ?? pins;
  const certificates =
    lasting && new EtcdCertificates(() => pins ?? lasting, directory, knownHosts, clock);
  let bootstrap: Bootstrap | undefined;
  let member: EtcdMember | undefined;
  let encryption: (() => EncryptionView) | undefined;

  return {
    tags: {
      etcd: program.version,
      ...(closedPool === undefined ? { etcdKey: pins?.hint ?? 'lost' } : { etcdTls: true }),
    },
    host,
    certificates,
    get pins() {
      return pins;
    },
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
      return encryption?.() ?? { encrypted: undefined, reason: 'none', nodes: [] };
    },

    async start(pool) {
      currentPins()?.attach(pool);
      const created = createBootstrap({
        cluster,
        node,
        pool,
        directory,
        replicas,
        certificates,
        pins: currentPins,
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
      const updateKeys = async (etcd?: EtcdClient): Promise<void> =>
        etcd === undefined ? currentPins()?.learn() : currentPins()?.follow(etcd);
      encryption = keepEncrypted(
        {
          ...dependencies,
          node,
          certificates,
          member,
          encrypt,
          updateKeys,
          replicas,
          clock,
          logger,
        },
        signal,
      );
    },

    stop: async () => member?.stop(),
  };
}
