// Services and instances as lists show them.

import type { ComparedView, ViewDifference } from '../../model/consumer-view.ts';
import type { Reason } from '../../model/reason.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import type { HeldRemoval } from '../../store/ports.ts';

/** A service that holds copies from a closing site, or was made for them. */
export interface ClosingService extends ServiceKey {
  readonly copies: number;
  /** The service is removed, too, because a syncer made it and nobody else needs it. */
  readonly isRemoved: boolean;
}

export interface ServiceRow extends ServiceKey {
  readonly serviceId: string;
  /** Who made the service in the local registry; `native` for an application. */
  readonly madeBy: string;
  readonly nativeInstances: number;
  /** Site → copies of its instances. */
  readonly foreignInstances: Readonly<Record<string, number>>;
}

/** A service that applications have registered here, or that a peer exports, under its local name. */
export interface KnownService extends ServiceKey {
  readonly cluster: string;
  /** Its name in its own registry. */
  readonly origin: ServiceKey;
  /** Its id there; only for the service of a peer. */
  readonly originServiceId?: string;
  readonly instances: number;
  /** False if a rule excludes it: a native one from the export, a peer's from the import. */
  readonly included: boolean;
  /** Name of the rule that decided this, or its path in the configuration; empty if none matched. */
  readonly rule: string;
  /** Set if an export rule offers it to some sites only. */
  readonly offeredTo?: readonly string[] | undefined;
}

/** What the row of an instance does not show. */
export interface Trace {
  /** When the registry last listed it, if the registry has lost it. Its row stays until its removal is proven. */
  readonly lostMs?: number;
  /** The registry has lost data, and its driver cannot tell which. */
  readonly mayBeLost?: boolean;
  /** The export rule that keeps this native instance from other sites. */
  readonly withheldBy?: string;
  /** What stays here of this native instance and its service. */
  readonly keptAtHome?: readonly ViewDifference[];
  /** The attempt to connect that was made for a question. */
  readonly tried?: Probe;
}

/** An endpoint that is different at other sites, by an export rule, or at its origin, by an import rule. */
export interface Rewritten {
  /** The origin. */
  readonly cluster: string;
  readonly service: ServiceKey;
  readonly rule: string;
  readonly here: string;
  readonly there: string;
}

export interface InstanceRow {
  readonly key: ServiceKey;
  readonly instance: Instance;
  /** Our own site's name for a native one. */
  readonly originCluster: string;
  readonly originServiceId: string;
  readonly originInstanceId: string;
  readonly state:
    /** Registered by an application. */
    | 'native'
    /** A copy that equals its origin. */
    | 'in-sync'
    /** Waits in the write queue, or failed and is retried. */
    | 'pending'
    /** The origin is silent; the copy is kept for now. */
    | 'kept'
    /** Its removal waits for a person. */
    | 'held'
    | 'quarantined'
    /** Known from the peer, and left out by a rule or a conflict, or because it is registered twice during a move. */
    | 'left-out';
  /** Whether a status of DOWN is the syncer's word for a copy that is out of service. */
  readonly isTakenOut?: boolean;
  /** Its origin no longer has it, and its removal waits for no decision. */
  readonly hasLeft?: boolean;
  /** Set if its removal was held, also after a person has decided. */
  readonly removal?: Pick<HeldRemoval, 'decision' | 'keepUntilMs'> | undefined;
  /** `undefined` if the state needs no explanation. */
  readonly stateReason: Reason | undefined;
  /** End of the copy's lease as we last renewed it, milliseconds since 1970. */
  readonly leaseUntilMs: number | undefined;
  /** When the absence policy removes it, if its origin stays silent. */
  readonly expiresAtMs: number | undefined;
  /** When we first saw this content. */
  readonly sinceMs: number;
  /** Why its endpoints cannot be reached; missing if they can, or if that is not known. */
  readonly unreachable?: Reason | undefined;
  /** What consumers here get for a written copy; missing if the driver does not say. */
  readonly view?: ComparedView | undefined;
  /** Only for a written copy. */
  readonly probe?: Probe | undefined;
}

/** The last attempt to connect to a copy. */
export interface Probe {
  /** `never`: its address may not be tried. `not-leader`: another replica tries it. `not-offered`: its site does not offer it now. */
  readonly result:
    | 'open'
    | 'refused'
    | 'silent'
    | 'not-yet'
    | 'never'
    | 'not-leader'
    | 'not-offered';
  readonly address?: string;
  /** Milliseconds since 1970. */
  readonly atMs?: number;
}

export interface TriedAddress {
  /** As in `InstanceFilter`. */
  readonly service: string;
  readonly site: string;
  readonly endpoint: string;
  readonly result: 'open' | 'refused' | 'silent' | 'never';
}

/** An answer to a `syncer-lookup` query. */
export interface LookupHit {
  readonly service: Service;
  readonly instances: readonly Instance[];
}

/** A removal that waits for a person, or that a person has decided. */
export interface HeldRow extends HeldRemoval {
  /** Name of the copy's service; empty if the copy has just gone. */
  readonly service: string;
  /** The address of the copy; empty if it has none, or has just gone. */
  readonly endpoint: string;
}

export interface InstanceFilter {
  readonly cluster?: string;
  readonly state?: InstanceRow['state'] | 'unreachable';
  /** `withoutVersion` of the key of a service. */
  readonly service?: string;
  /** Spares the work for services that fail this test. Some of their rows may be listed all the same. */
  readonly isMeant?: (key: ServiceKey) => boolean;
  /** Part of a service name, id, endpoint or host name, ignoring case. */
  readonly text?: string;
}

export type HeldSelection = (
  | { readonly ids: readonly string[] }
  | { readonly cluster: string }
  | { readonly all: true }
) & {
  /** An approval also covers the copies that a person keeps. */
  readonly kept?: boolean | undefined;
};

/** A service at a ServiceCenter, and the applications that may call it. */
export interface FrameworkFacts {
  readonly versions: readonly {
    /** As the registry here has it. */
    readonly service: Service;
    readonly isNative: boolean;
    /** As other sites have it, each with its kind of registry. */
    readonly offers: readonly {
      readonly site: string;
      readonly kind: string | undefined;
      /** A copy that must keep its id has had another address, or gets one from a rule here. */
      readonly isReaddressed: boolean;
      readonly service: Service;
    }[];
    readonly copyIds: ReadonlySet<string>;
  }[];
  /** Those with a known framework that run here, and can find it. */
  readonly applications: readonly { readonly service: Service; readonly hasKey: boolean }[];
}
