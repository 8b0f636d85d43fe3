// The input and output of a self-check. Each check is one file under `checks/`.

import type { SyncerAddress } from '../../mesh/directory/addresses.ts';
import type { ClusterView } from '../../ha/operations.ts';
import type { Member, Routes } from '../../mesh/directory/types.ts';
import type { PingResult } from '../../mesh/member-calls.ts';
import type { PoolView } from '../../mesh/membership/peers.ts';
import type { ClockOffset, RpcAnswer } from '../../mesh/replication/probe.ts';
import type { RegistryAccess } from '../../registry/access.ts';
import type { BadServer, UnknownReason } from '../../registry/driver.ts';
import type { SyncStatus } from '../../sync/types.ts';
import type { Clock } from '../../support/clock.ts';
import type { SyncerError } from '../../../proto/errors.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import type { HostPort } from '../../config/values.ts';
import type { Attempt } from '../explain/calls.ts';

/** etcd as a running replica sees it. */
export interface EtcdSeen {
  readonly state: 'forming' | 'answering' | 'away';
  /** Why it does not answer, for people. Empty if it does. */
  readonly detail: string;
  readonly version: string;
  readonly members: number;
}

export interface OtherSite {
  readonly cluster: string;
  /** Empty if only its copies are known. */
  readonly syncers: readonly SyncerAddress[];
  /** Set while its export arrives here, which also works through a relay or a connection that it opened. */
  readonly stream?: { readonly clock: ClockOffset | undefined };
  /** Whether it was stopped on purpose. */
  readonly hasLeft?: boolean;
}

export interface SiteProbes {
  rpc(site: string, syncer: SyncerAddress): Promise<RpcAnswer>;
  /** Missing without a running daemon, because a ping needs a member with the keys of the pool. */
  readonly ping?: (node: string, address: string) => Promise<PingResult>;
}

/** What a driver reports after it has read its registry once. */
export interface RegistryProbe {
  readonly address: string;
  readonly version: string;
  /** Why it is unusable; `undefined` if it answers. */
  readonly error: { readonly reason: UnknownReason; readonly detail: string } | undefined;
  readonly tookMs: number;
  readonly warnings?: readonly Text[] | undefined;
}

/** The other sites, and the means to try them. */
export interface OtherSites extends SiteProbes {
  readonly sites: readonly OtherSite[];
}

/** Input of the checks: the configuration, and the knowledge of a running daemon. */
export interface CheckContext {
  readonly clock: Clock;
  readonly dataDirectory: string;
  readonly isWorkstation?: boolean;
  /** The open files that calls through the pool may need, if this site has any. */
  readonly callFiles?: number | undefined;
  /** Dials a copy of each site that is called through the pool. Only a running daemon can. */
  readonly tryCalls?: () => Promise<readonly Attempt[]>;
  /** The SQLite file of the store; it may not exist yet. */
  readonly storeFile: string;
  /** Whether the syncer takes part in nothing beyond its own machine, because it was told of no other. */
  readonly isLocal?: boolean;
  /** Where it listens. */
  readonly bind: HostPort;
  readonly rpc: HostPort;
  /** Whether only members with the pool's key or with certificates can take part. */
  readonly guarded: { readonly gossip: boolean; readonly rpc: boolean };
  /** The address that peers dial, or `undefined` for the bound address. */
  readonly advertise: HostPort | undefined;
  /** As configured: `host` or `host:port`. */
  readonly joinAddresses: readonly string[];
  readonly registryKind: string;
  /** URLs of the registry, in the order that they are tried. */
  readonly registryAddresses: readonly string[];
  /** Returns the certificates for these, if some are configured. Throws if a file cannot be read. */
  readonly registryTls?: () => RegistryAccess['tls'];
  /**
   * Asks the registry through its driver. `undefined` for a ServiceCenter, which is asked for its version.
   */
  readonly askDriver: ((signal: AbortSignal) => Promise<RegistryProbe>) | undefined;
  /** Counts the registry's servers, with each address of a name. */
  readonly countServers?: () => Promise<number>;
  /** Tries every address of the registry, and returns those that fail. */
  readonly checkServers?: () => Promise<readonly BadServer[]>;
  /** `undefined` for a single syncer without `--etcd-addr`. */
  readonly etcd:
    | {
        /** The program that each replica runs, or the addresses of an existing etcd. */
        readonly place: string;
        readonly own: boolean;
        /** It only holds the mapping of a single syncer, which works without it. */
        readonly isOfSingle?: boolean;
        /** Returns its version. Rejects when it is missing, silent, or not supported. */
        probe(): Promise<string>;
      }
    | undefined;
  /** The provider where people sign in, if there is one. */
  readonly signIn?: {
    readonly issuer: string;
    /** Rejects with the problem. `clockOffsetMs` is its clock minus ours. */
    probe(): Promise<{
      readonly clockOffsetMs: number | undefined;
      readonly warning?: SyncerError | undefined;
    }>;
  };
  readonly others?: OtherSites | undefined;
  /** Set if the site waits for an invitation: the files that say that it belongs to a closed pool. */
  readonly closedMarkers?: readonly string[] | undefined;
  /** What the running daemon knows, or `undefined` if no daemon uses this data directory. */
  readonly running:
    | {
        readonly node: string;
        /** Who may take part in the pool (`Pool.standing`), if known. */
        readonly securityMode?: string;
        /** Whether `advertise` was an address of this machine at the start. Behind NAT it never is. */
        readonly hadAdvertised?: boolean;
        readonly sync: SyncStatus;
        readonly routes?: Routes;
        /** Why requests do not reach a managed site that reports, by its name. */
        readonly requestFailures?: ReadonlyMap<string, string>;
        /** The only sites to use as relays, if any. */
        readonly through?: readonly string[];
        readonly members: readonly Member[];
        /** Absent if the daemon runs without a pool. */
        readonly pool?: Pick<PoolView, 'conflicts' | 'sharedRegistries'>;
        /** `undefined` outside cluster mode. */
        readonly etcd: EtcdSeen | undefined;
        readonly replicas?: Pick<ClusterView, 'spare' | 'problem' | 'membersDown'> | undefined;
      }
    | undefined;
}

type CheckStatus = 'ok' | 'warn' | 'fail' | 'skipped';

/** The result of one check. The text of a skipped one says why. */
export interface CheckFinding {
  readonly status: CheckStatus;
  readonly text: Text;
  /** `undefined` if there is nothing to do. */
  readonly remedy: Text | undefined;
}

export interface CheckResult extends CheckFinding {
  readonly id: string;
  readonly durationMs: number;
}

export interface Check {
  /** A stable name, which `syncer doctor NAME` accepts. */
  readonly id: string;
  /** Reports problems as results. If it rejects anyway, that counts as a failed check. */
  run(context: CheckContext, signal: AbortSignal): Promise<CheckFinding>;
}

type Values = Readonly<Record<string, TextValue>>;

export function ok(key: MessageKey, values: Values = {}): CheckFinding {
  return { status: 'ok', text: textOf(key, values), remedy: undefined };
}

export function skipped(key: MessageKey, values: Values = {}): CheckFinding {
  return { status: 'skipped', text: textOf(key, values), remedy: undefined };
}

export function warn(key: MessageKey, remedy: MessageKey, values: Values = {}): CheckFinding {
  return { status: 'warn', text: textOf(key, values), remedy: textOf(remedy, values) };
}

export function fail(key: MessageKey, remedy: MessageKey, values: Values = {}): CheckFinding {
  return { status: 'fail', text: textOf(key, values), remedy: textOf(remedy, values) };
}
