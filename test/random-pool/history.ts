// A history as plain data, which can be saved and replayed, and what a run of it reports.

export const networks = ['direct', 'nat', 'proxy'] as const;
/** No history lasts an hour, so only the last two remove anything. */
export const policies = ['keep', 'grace 1h', 'quarantine 1h', 'grace 15s', 'drop'] as const;

/** The part of the product's rules that the model knows. It has no patterns. */
export interface Rule {
  readonly match: { readonly service: string; readonly cluster?: string };
  readonly action: 'include' | 'exclude';
  readonly to?: readonly string[];
  readonly except?: readonly string[];
}

/** Every optional key makes a site less simple, so shrinking tries to drop each. */
export interface SiteLayout {
  readonly id: string;
  readonly network?: (typeof networks)[number];
  readonly absence?: (typeof policies)[number];
  readonly exports?: readonly Rule[];
  readonly hasReplicas?: boolean;
  /** The sites with this key call each other through the pool from the start, and relay calls. */
  readonly hasCalls?: boolean;
  /** Its instances are in the network of its syncers. So other sites probe them, or at an edge cannot reach them. */
  readonly hasLocalAddresses?: boolean;
  /** It has only the service that all sites have. */
  readonly hasNoOwnService?: boolean;
  /** It runs the last release. */
  readonly isReleased?: boolean;
  /** It knows the address of a closed pool, but has no invitation. */
  readonly isUninvited?: boolean;
  /** It has joined as a limited member. */
  readonly isLimited?: boolean;
}

export interface Layout {
  readonly isClosed: boolean;
  /** Waits are shortened. Neither etcd nor the last release can follow such a clock. */
  readonly hasFastClock?: boolean;
  /** Tunnels carry exports without gRPC, as in a pool of more than 50 sites. */
  readonly isFramed?: boolean;
  /** A workstation behind NAT manages all members, and sends the operations that it may. */
  readonly hasManager?: boolean;
  /** The workstation can connect to the first site only. No random history has this. */
  readonly hasOneWayIn?: boolean;
  /** The first one can be dialled, invites the others, and is never expelled. */
  readonly sites: readonly SiteLayout[];
}

export interface Step {
  readonly do: string;
  /** The id of a site, which stays the same when a move changes its name. */
  readonly at: string;
  /** With three replicas, the default is the leader. */
  readonly atFollower?: boolean;
  /** The id of a second site. */
  readonly other?: string;
  readonly value?: string;
  /** The pause after the earlier steps have ended. Without it, the step overlaps with those at other sites. */
  readonly afterMs?: number;
}

export interface History extends Layout {
  readonly steps: readonly Step[];
}

export interface Limits {
  /** The run ends at the first failure of this kind. */
  readonly awaitedKind?: string | undefined;
  /** After this time, it leaves out the remaining steps, and ends with a recovery. */
  readonly stepsForMs?: number;
}

export interface Finding {
  /** The check, and after a colon what it was about, such as `false-green:diff`. */
  readonly kind: string;
  /** The ids of the sites involved. */
  readonly sites: readonly string[];
  readonly detail: string;
}

export interface Failure extends Finding {
  /** How many steps had begun. */
  readonly stepCount: number;
  /** How many of them were possible, and are in `Result.pairs`. */
  readonly pairCount: number;
}

export type Phase = 'set-up' | 'steps' | 'checks during faults' | 'recoveries';
/** The processor time is that of all processes of a history. */
export type Times = Partial<Record<Phase, Readonly<Record<'realMs' | 'processorMs', number>>>>;

export interface Result {
  /** The first of each kind. */
  readonly failures: readonly Failure[];
  /** The pairs of operation and situation, for each step that has run. */
  readonly pairs: readonly (readonly string[])[];
  /** What was done, as commands. */
  readonly transcript: readonly string[];
  readonly durationMs: number;
  readonly times: Times;
  /** Why the run ended without a verdict. */
  readonly inconclusive?: string;
}
