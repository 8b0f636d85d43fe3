// A table of leases, for external drivers whose registry has none.

export interface LeaseTable {
  /** Starts a lease of `leaseMs`. */
  keep(key: string, leaseMs: number): void;
  /** Returns false if there is no such lease. */
  renew(key: string): boolean;
  forget(key: string): void;
  /** Returns the expired keys. They stay until they are forgotten or renewed. */
  ended(): readonly string[];
  /** Returns when the lease ends, by the clock of `nowMs`. */
  untilMs(key: string): number | undefined;
}

/** Returns an empty table. If the times are stored, `nowMs` must be the wall clock. */
export function createLeaseTable(nowMs: () => number): LeaseTable {
  const leases = new Map<string, { readonly leaseMs: number; readonly untilMs: number }>();
  const keep = (key: string, leaseMs: number): void => {
    leases.set(key, { leaseMs, untilMs: nowMs() + leaseMs });
  };
  return {
    keep,
    renew(key) {
      const lease = leases.get(key);
      if (lease !== undefined) keep(key, lease.leaseMs);
      return lease !== undefined;
    },
    forget(key) {
      leases.delete(key);
    },
    ended: () => [...leases].flatMap(([key, { untilMs }]) => (untilMs <= nowMs() ? [key] : [])),
    untilMs: (key) => leases.get(key)?.untilMs,
  };
}
