// What the suite needs from the author of a driver.

import {
  leaseSecondsOf,
  type HealthCheck,
  type Instance,
  type Service,
} from '../../model/service.ts';
import type { RegistryAccess } from '../../registry/access.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import type { NativeApplication } from './native-application.ts';

/** A new registry with one application, which the suite can stop, restart and freeze. */
export interface RegistryFixture {
  /**
   * Returns a new driver, not started, with short times: a deadline of 2 s, and 2 s for owners to return if no lease is
   * known. `pollMinMs` is the interval between readings.
   */
  createDriver(options?: { readonly pollMinMs?: number }): RegistryDriver;
  readonly native: NativeApplication;
  /** Stops the registry, so that it refuses connections, and starts it again, with or without its data. */
  restart(data: 'keep' | 'lose'): Promise<void>;
  /** Stops the registry, calls `meanwhile`, and starts it again with its data. */
  outage(meanwhile: () => Promise<void>): Promise<void>;
  /** Freezes the registry: connections stay open, nothing is answered, leases expire. */
  pause(forMs: number): Promise<void>;
  /**
   * Answers every write with this HTTP status, and does not carry it out; `undefined` ends that. It need only affect
   * drivers that are created after the first call. Without it, the test of refused and ignored writes does not apply.
   */
  readonly answerWrites?: (status: number | undefined) => Promise<void>;
  close(): Promise<void>;
  /**
   * The shortest lease that this registry accepts unchanged, for tests that wait until it expires. The default is 20 s.
   * A shorter one makes the suite faster, but below 10 s renewals may come too late on a busy machine.
   */
  readonly shortLease?: HealthCheck;
  /** Whether a service exists only while it has instances. */
  readonly servicesNeedInstances?: boolean;
  /** Makes the registry refuse a service permanently. The default is an invalid version. */
  readonly refusedService?: Partial<Service>;
  /** Make an instance too large or invalid, if the registry accepts the defaults. */
  readonly refusedInstances?: {
    readonly tooLarge: Partial<Instance>;
    readonly invalid: Partial<Instance>;
  };
}

/**
 * What a registry cannot do by design, with the reason for the report. The tests of it are then left out.
 * `native-leases`: instances of applications never expire. `pause`: the registry cannot be frozen.
 */
export type Lacks = Readonly<Partial<Record<'native-leases' | 'pause', string>>>;

/** The fixture of an external driver, which the suite starts as the syncer does. */
export type DriverFixture = Omit<RegistryFixture, 'createDriver'> & {
  /** Returns the driver's own options for this registry. `pollMinMs` is the interval between readings. */
  options(settings: { readonly pollMinMs?: number }): Readonly<Record<string, unknown>>;
  /** For a driver that uses `environment.registry`. */
  readonly registry?: Partial<RegistryAccess>;
};

/** Returns the lease for tests that wait until it expires. */
export function shortLeaseOf({ shortLease }: Pick<RegistryFixture, 'shortLease'>): {
  readonly check: HealthCheck;
  readonly leaseMs: number;
} {
  const check = shortLease ?? { mode: 'push', port: 0, interval: 5, times: 3, url: '' };
  return { check, leaseMs: leaseSecondsOf({ healthCheck: check }) * 1_000 };
}
