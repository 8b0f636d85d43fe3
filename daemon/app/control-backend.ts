// Gives the control API access to the parts of this daemon.

import type { Config } from '../config/schema.ts';
import type {
  ControlBackend,
  DaemonIdentity,
  LogSource,
  Storage,
  UiLink,
} from '../api/control/ports.ts';
import type { PoolDesk } from '../mesh/pool-admin.ts';
import type { ConfigAccess } from '../config/live/types.ts';
import type { ClusterOperations } from '../ha/operations.ts';
import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { JoinState } from '../mesh/membership/join-loop.ts';
import type { Membership } from '../mesh/membership/membership.ts';
import type { Person } from '../model/person.ts';
import type { People } from '../api/auth/auth.ts';
import type { Replication } from '../mesh/replication/replication.ts';
import type { Store } from '../store/ports.ts';
import type { Clock } from '../support/clock.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import type { Logger } from '../support/logger.ts';
import type { SyncEngine } from '../sync/types.ts';
import { certificateLives } from './certificates.ts';
import { checkContextOf } from '../monitor/diagnostics/context.ts';
import { exportLinks } from '../api/control/export-links.ts';
import { lookupAtPeer } from '../api/control/peer-lookup.ts';
import type { SiteWatch } from '../monitor/diagnostics/other-sites.ts';

export interface ControlParts {
  readonly identity: DaemonIdentity;
  readonly config: Config;
  readonly engine: SyncEngine;
  readonly pool: GossipPool;
  readonly membership: Membership;
  readonly replication: Replication;
  readonly store: Store;
  readonly replicas: ClusterOperations | undefined;
  readonly poolDesk: PoolDesk;
  readonly otherSites: SiteWatch;
  readonly storage: Storage;
  readonly logs: LogSource;
  readonly configAccess: ConfigAccess;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly people: People;
  uiLink(person: Person): UiLink;
  shutdown(reason: string): void;
  restart(): void;
  accept: ControlBackend['accept'];
  closeSite: ControlBackend['closeSite'];
  failingWebhooks: ControlBackend['failingWebhooks'];
  leave(forMs: number | undefined): Promise<number>;
}

/** A name may stand for several machines, and none of them answers. Readers expect one failure for it. */
export function onePerAddress({ failures, ...join }: JoinState): JoinState {
  const first = new Map(failures.toReversed().map((failure) => [failure.address, failure]));
  return {
    ...join,
    failures: failures.filter((failure) => first.get(failure.address) === failure),
  };
}

/** Returns the backend of the control API. */
export function controlBackend(parts: ControlParts): ControlBackend {
  const { identity, config, engine, pool, membership, replication } = parts;
  const { advertise } = config.gossip;
  const hadAdvertised = advertise !== undefined && isOwnAddress(advertise.host);
  return {
    identity,
    engine,
    pool,
    poolDesk: parts.poolDesk,
    storage: parts.storage,
    audit: parts.store.audit,
    logs: parts.logs,
    config: parts.configAccess,
    clock: parts.clock,
    replicas: parts.replicas,
    logger: parts.logger,
    joinState: () => onePerAddress(membership.join),
    poolView: () => membership.view,
    troubles: () => membership.problems(),
    certificates: certificateLives(config, parts.clock),
    failingWebhooks: parts.failingWebhooks,
    exportLinks: () => exportLinks(identity.cluster, replication.links()),
    peerRegistryKinds: () =>
      new Map(
        replication
          .links()
          .filter(({ registryKind }) => registryKind !== '')
          .map(({ cluster, registryKind }) => [cluster, registryKind]),
      ),
    checkContext: () => ({
      ...checkContextOf(config, parts.clock, {
        node: identity.node,
        standing: parts.poolDesk.view().standing,
        hadAdvertised,
        sync: engine.status(),
        members: pool.members(),
        pool: membership.view,
        etcd: parts.replicas?.view().etcd,
      }),
      others: parts.otherSites.current(),
      closedMarkers:
        parts.poolDesk.view().standing === 'waiting'
          ? (parts.storage.state().markers ?? [])
          : undefined,
    }),
    lookup: (cluster, request, timeoutMs) => lookupAtPeer(replication, cluster, request, timeoutMs),
    onChange(listener) {
      const stops = [membership.onChange(listener), replication.onChange(listener)];
      return () => {
        for (const stop of stops) stop();
      };
    },
    people: parts.people,
    uiLink: (person) => parts.uiLink(person),
    shutdown: (reason) => parts.shutdown(reason),
    restart: () => parts.restart(),
    accept: parts.accept,
    closeSite: (cluster, isOpen, by) => parts.closeSite(cluster, isOpen, by),
    leave: (forMs) => parts.leave(forMs),
  };
}
