// The contract between the schedule and a source: the source says what reading costs, the schedule says what to read.

/**
 * The longest that a read waits to spare the server. However much we write, an application's change must be noticed at
 * most 5 s later than usual. The other 2 s are for the reads themselves, at a busy server.
 */
export const maxWaitMs = 3_000;

/** What a registry reads in one piece: a service name, or everything. */
export type Group = string;

/** `changes` is whatever the source's cursor finds. `all` ignores the cursor. Both are called a poll. */
export type Scope = 'all' | 'changes' | ReadonlySet<Group>;

/** What a source knows about the cost of reading. The schedule asks again around every read. */
export interface Pacing {
  /** The server's work for the last poll. Default: the time that the poll took. */
  readonly costMs?: number | undefined;
  /** The most that a poll can cost the server. Any further time was spent waiting. */
  readonly maxCostMs?: number | undefined;
  /** Polling more often shows nothing new, because the server caches its answers or a watch reports changes. */
  readonly minIntervalMs?: number | undefined;
  /** The longest time between two reads of `all`. With 0, every poll reads `all`. Default: never. */
  readonly fullReadMs?: number | undefined;
  /** The longest pause between two reads of hinted groups. Default: `pollMinMs`. */
  readonly maxHintPauseMs?: number | undefined;
  /** Whether a watch is known to report every change, so that polls are only a check. */
  readonly watched?: boolean | undefined;
  /** Set if reads only take what a watch has delivered, so that their time is not the server's. */
  readonly local?: boolean | undefined;
  /** Set if the last poll only sent a cheap probe (`Read.mayProbe`): the next poll comes after this time at the latest. */
  readonly probeIntervalMs?: number | undefined;
}

/** The pacing of a source, with that of its database. */
export interface SchedulePacing extends Pacing {
  /**
   * Set if a poll asks for every group separately, so that reading a few groups is much cheaper. The schedule then
   * reads hot groups between polls, throttles large ones, and polls faster in bursts and slower while nobody waits.
   */
  readonly perGroup?: PerGroupPacing | undefined;
}

export interface PerGroupPacing {
  readonly groups: number;
  /** The most that an unchanged group costs the server. */
  readonly groupCostMs: number;
  /** What one instance in an answer costs the server. */
  readonly instanceCostMs: number;
}

/** A costly part of a read that need not run every time. The object's identity is its key in the schedule. */
export interface Step {
  /** The part of the time that the step may take. */
  readonly share: number;
  /** The shortest time from one start to the next. */
  readonly minIntervalMs?: number;
  /** The longest pause after a run, whatever that cost. */
  readonly maxPauseMs?: number;
  /** How much of its unused time it can save, to run several times without a pause. */
  readonly savingsMs?: number;
  /** Further limits while nothing happens at the registry, or reads wait for the operator's limit. */
  readonly whileQuiet?: Step;
  /** It runs beside other requests, so its time is not part of the time of the read. */
  readonly concurrent?: boolean;
}

/** One read, as the schedule hands it to the source. */
export interface Read {
  readonly scope: Scope;
  /** Whether a hint caused the read. The server's caches may not show the change yet. */
  readonly hinted: boolean;
  /** Whether another site waits for changes. If not, optional work can be left out. */
  readonly awaited: boolean;
  /** Whether nothing has happened for some time, and nobody has asked this syncer anything while it is alone. */
  readonly quiet: boolean;
  /**
   * Whether nothing waits for this poll. It may then end after a cheap probe that shows no change, with the coverage
   * `partial`.
   */
  readonly mayProbe: boolean;
  /** Groups that a read of `changes` may leave out, because their content has cost enough for now, or they are deferred. */
  readonly throttled: ReadonlySet<Group>;
  /** Returns the groups that are worth reading between the requests of a long poll. */
  hotGroups(): readonly Group[];
  isDue(step: Step): boolean;
  /** Runs a step, due or not, and charges its time to it, but at most `maxCostMs`. */
  run<T>(step: Step, work: () => Promise<T>, maxCostMs?: number): Promise<T>;
  /** Asks for a poll as soon as `step` is due. */
  pollWhenDue(step: Step): void;
  /** Asks for an early poll, because this read saw something that it cannot explain. */
  requestPoll(): void;
  /** Asks for a read of `all` right after this one. Ignored while reads of `all` have used up `limit`. */
  requestAll(limit: Step): void;
}
