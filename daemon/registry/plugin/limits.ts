// When an external driver is restarted.

export interface PluginLimits {
  /** The timeout of one call. */
  readonly callMs: number;
  /** Failed calls in a row before a restart. */
  readonly maxFailedCalls: number;
  /** Time between two pings. */
  readonly pingEveryMs: number;
  /** Unanswered pings before a restart. Blocking work that takes longer counts as an endless loop. */
  readonly silentPings: number;
  /** How long `stop` may take. */
  readonly stopMs: number;
  /** Wait before the first restart. It doubles each time, up to `maxRestartMs`. */
  readonly restartMs: number;
  readonly maxRestartMs: number;
  /** After this time without a restart, the wait is `restartMs` again. */
  readonly stableAfterMs: number;
  /** Heap of the thread, MiB. */
  readonly memoryMb: number;
  /** Most services, instances and removals in one change. */
  readonly changeItems: number;
}

export const defaultLimits: PluginLimits = {
  callMs: 30_000,
  maxFailedCalls: 5,
  pingEveryMs: 5_000,
  silentPings: 6,
  stopMs: 5_000,
  restartMs: 1_000,
  maxRestartMs: 60_000,
  stableAfterMs: 120_000,
  memoryMb: 1_024,
  changeItems: 2_000_000,
};
