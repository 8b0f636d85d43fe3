// The status of the engine and of its peers.

import type { ReviewReason, UnconfirmedCause } from '../../model/review.ts';
import type {
  InvisibleServices,
  UnexportedList,
  UnexportedService,
} from '../../model/consumer-view.ts';
import type { DifferenceFigures, LagFigures } from '../../model/import-report.ts';
import type { Merge } from '../../model/merge.ts';
import type { AwaitedGrant, Move } from '../../model/move.ts';
import type { ObjectiveStatus } from '../../model/objective.ts';
import type { Reason, Sites } from '../../model/reason.ts';
import type { StreamState, ReportedImport } from '../../model/records.ts';
import type { UnexportedPlaces, RegistryCondition, RegistryFacts } from '../../registry/driver.ts';

/** An export that was refused. Both numbers count services and instances. */
export interface Excess {
  readonly records: number;
  readonly room: number;
}

export interface TamperFigures {
  readonly copies: number;
  /** How often the most affected copy was written again. */
  readonly times: number;
  /** The service of that copy. */
  readonly service: string;
  /** When its first loss was noticed, milliseconds since 1970. */
  readonly sinceMs: number;
}

/** One of the services whose copies have a difference. */
export interface ViewExample {
  readonly service: string;
  readonly reason: Reason;
}

export interface PeerStatus extends Partial<DifferenceFigures> {
  readonly cluster: string;
  readonly link: StreamState;
  readonly linkReason: string;
  readonly sinceMs: number;
  /** Last heartbeat or record, milliseconds since 1970; `undefined` if there was none in this process. */
  readonly lastHeardMs: number | undefined;
  /** In a large pool: how long it need not be heard after `lastHeardMs`. */
  readonly intervalMs?: number;
  /** False if it did not connect to an earlier process here either. */
  readonly wasHeard?: boolean;
  /** Only in views, for a site that is in the member list of the pool and unknown to the engine. */
  readonly unheard?: boolean;
  /**
   * For a site that was absent before this process started, and has not connected since: from when, in milliseconds since
   * 1970, and whether it had said goodbye.
   */
  readonly absence?: { readonly sinceMs: number; readonly isMeant: boolean } | undefined;
  readonly originHealth: 'healthy' | 'unknown';
  readonly originReason: string;
  /** When it was last proven that consumers here find what the peer exports. */
  readonly provenEqualMs: number | undefined;
  readonly clockOffsetMs: number | undefined;
  readonly roundTripMs: number | undefined;
  /** Whether its whole export has arrived. */
  readonly isWhole?: boolean;
  /** Set while its export is refused, because there is no memory for it. */
  readonly excess?: Excess | undefined;
  /** Records held of the peer's export. */
  readonly services: number;
  readonly instances: number;
  /** Copies in the local registry, and those still to be written. */
  readonly copies: number;
  readonly pending: number;
  /** For how long the oldest of them has been due. */
  readonly pendingForMs?: number | undefined;
  /** Written copies that have not been compared with their origin yet. */
  readonly unchecked?: number;
  readonly held: number;
  /** Its instances that are left out because of a conflict. */
  readonly conflicts?: number | undefined;
  /** Removals of our instances that wait for a person there. Missing if it is not connected, or does not say. */
  readonly heldThere?: number | undefined;
  /** When its first copies are removed if it stays silent, milliseconds since 1970. */
  readonly expiresAtMs: number | undefined;
  /** The return that it announced, milliseconds since 1970, if any. */
  readonly awayUntilMs?: number | undefined;
  readonly paused: boolean;
  /** Set if our changes are not sent to it either. */
  readonly exportPaused?: true | undefined;
  /** Set while a person has taken its copies out of service. */
  readonly quarantined?: true | undefined;
  /** A move has retired the site. Only views set it (api/control/site-views.ts). */
  readonly isMovedAway?: true;
  /** How many of its copies are out of service under their absence policy. */
  readonly marked?: number | undefined;
  /** Milliseconds since 1970; missing if it is not paused, or the time is not known. */
  readonly pausedSinceMs?: number | undefined;
  /** When the pause ends by itself; missing if it lasts until somebody resumes. */
  readonly pausedUntilMs?: number | undefined;
  /** A pause that a withdrawal overrides, and that is in force again afterwards. */
  readonly suspendedPause?:
    | { readonly sinceMs?: number | undefined; readonly untilMs?: number | undefined }
    | undefined;
  /** From a change in the origin's registry until consumers here can read it. */
  readonly lag: LagFigures;
  /** Instances of its registry that its rules do not export; missing if it does not report this. */
  readonly withheld?: number | undefined;
  /** What it cannot export, as far as the rules here would import it. */
  readonly unexported?: UnexportedList | undefined;
  /** Those of `impaired` that are only merged with another service. */
  readonly merged?: number;
  readonly impairedExample?: ViewExample | undefined;
  readonly renamedExample?: ViewExample | undefined;
  /** Its streams to other sites; missing if it does not report them. */
  readonly links?: readonly ReportedImport[] | undefined;
  /** Missing if it does not report it. */
  readonly registryVersion?: string | undefined;
  /** The move that it last reported, even if that is over. */
  readonly move?: Move | undefined;
  /** Missing if it has no objective. */
  readonly objective?: ObjectiveStatus | undefined;
}

export interface SyncStatus {
  readonly cluster: string;
  readonly role: 'leader' | 'follower';
  readonly registry: RegistryFacts;
  /** As the driver reports them. */
  readonly ignoresCase?: boolean | undefined;
  /** The names under which consumers here get services that are apart at home. */
  readonly merges?: readonly Merge[];
  /** Why copies are never offered, once for each name. */
  readonly barred?: readonly Reason[];
  readonly invisible?: readonly InvisibleServices[];
  readonly blindSpots?: UnexportedPlaces | undefined;
  /** The unexported places that no export rule withholds anyway. */
  readonly unexported?: readonly UnexportedService[];
  readonly condition: RegistryCondition;
  readonly conditionSinceMs: number;
  readonly pausedAll: boolean;
  /** Set if that pause follows an upgrade. */
  readonly reviewReason?: ReviewReason | undefined;
  /** Set while all peers are paused until `syncer accept`. */
  readonly unconfirmed?: UnconfirmedCause | undefined;
  /** As for a peer. */
  readonly exportPaused?: true | undefined;
  /** The sites with such a pause. One that is not heard may be missing in `peers`. */
  readonly exportPausedTo?: Sites;
  readonly pausedSinceMs?: number | undefined;
  readonly pausedUntilMs?: number | undefined;
  /** True after `syncer withdraw`: all copies are removed, and none is written. */
  readonly withdrawn?: boolean;
  /** Sites that a person has closed and that have not connected since. */
  readonly retired?: readonly string[];
  /** The stored ends of announced absences, also of sites that `peers` lacks after a restart. */
  readonly awayUntilMs?: ReadonlyMap<string, number>;
  /** All services of the registry. Their versions count as one. */
  readonly serviceNames?: number;
  readonly nativeServices: number;
  readonly nativeInstances: number;
  readonly foreignServices: number;
  readonly foreignInstances: number;
  /** Copies of this site's own instances, which another syncer has written into this registry. */
  readonly ownCopies?: number;
  readonly exportedServices: number;
  readonly exportedInstances: number;
  /** Those of `nativeInstances` and `exportedInstances` that the registry no longer lists, and that may still return. */
  readonly missing?: { readonly instances: number; readonly exported: number } | undefined;
  readonly exportEpoch: string;
  readonly exportRevision: number;
  readonly queue: {
    readonly waiting: number;
    readonly inFlight: number;
    readonly writesPerSecond: number;
    /** At the present rate; `undefined` if nothing is waiting or no rate is known. */
    readonly etaMs: number | undefined;
    /** Set while the registry cannot keep up: how long the oldest write has been waiting. */
    readonly backlogMs?: number | undefined;
  };
  readonly leases: {
    readonly kept: number;
    /** Share of the last round that was renewed before two thirds of the lease had passed, 0 to 1. */
    readonly inTimeShare: number | undefined;
    /** Number of leases that the last round renewed; missing: there was none. */
    readonly renewed?: number | undefined;
    /** The leases whose renewals keep failing, and the reason of the first. */
    readonly failing?: { readonly count: number; readonly reason: Reason } | undefined;
    readonly lastRoundMs: number | undefined;
  };
  readonly peers: readonly PeerStatus[];
  readonly conflicts: number;
  /** The sites that rules name, and that have joined again with a key which nobody here has accepted. */
  readonly newKeys?: readonly string[];
  /** `Succession.unprovenName`. */
  readonly unprovenNames?: readonly { readonly site: string; readonly name: string }[];
  readonly awaitedGrants?: readonly AwaitedGrant[];
  readonly awaitedCalls?: readonly AwaitedGrant[];
  /** The same for import rules that a successor has not inherited. */
  readonly uninheritedRules?: readonly AwaitedGrant[];
  /** The move in the settings of this site, even if it is over. */
  readonly move?: Move | undefined;
  /** The moves that are under way, as recorded here or at other sites. */
  readonly moves?: readonly Move[];
  /** Copies that somebody else removes or changes again and again; missing if there are none. */
  readonly contested?: TamperFigures | undefined;
  /** One entry for each site. */
  readonly refusedWrites?: readonly RefusedWrites[];
  /** What is wrong with the store (disk full, ...), if anything. */
  readonly storeProblem: string | undefined;
}

/** Writes for a site that the registry refuses until somebody changes its limits, permissions or policies. */
export interface RefusedWrites {
  readonly cluster: string;
  readonly count: number;
  /** The service, the code of the failure and the reason of the first one. */
  readonly service: string;
  readonly code: string;
  readonly reason: Reason;
}
