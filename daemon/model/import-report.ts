// What a site reports to the origin of its copies: how many there are, and how fast changes arrive. Only the
// importing side can measure that.

import type {
  HeldCopies,
  WithheldOfService,
} from '../../proto/gen/syncer/replication/v1/replication.ts';
import { hash52 } from '../support/hash.ts';
import type { RequestedCalls } from './call-consent.ts';

/** A figure measured over a window, with its age; `undefined` figures were not measured. */
export interface LagFigures {
  readonly windowSeconds: number;
  readonly samples: number;
  readonly p50Ms: number | undefined;
  readonly p99Ms: number | undefined;
  readonly worstMs: number | undefined;
  /** How far each may be off; missing if the true ones are longer by an unknown time. */
  readonly p50ErrorMs?: number | undefined;
  readonly p99ErrorMs?: number | undefined;
  readonly worstErrorMs?: number | undefined;
  /** When the last sample was taken, milliseconds since 1970. */
  readonly lastSampleMs: number | undefined;
  /** The delay of that sample, if the window has none. */
  readonly lastMs?: number | undefined;
}

/** How many instances look different to consumers than at the origin. */
export interface DifferenceFigures {
  /** Instances that differ from the origin, or are missing. */
  readonly differences: number;
  /** Left out by a rule, or because another instance has the endpoint. */
  readonly leftOut: number;
  /** Copies that nobody can reach. */
  readonly unreachable: number;
  /** Those of `differences` that are written, and that consumers cannot call as at the origin. */
  readonly impaired?: number | undefined;
  /** Copies that consumers find under another name, although no rule renames them. */
  readonly renamed?: number | undefined;
  /** Copies that were tried recently, and answered. */
  readonly answered?: number;
}

/** The sites of which the reporting site has every copy, apart from the services that it names. */
export interface Coverage {
  readonly origins: {
    readonly cluster: string;
    /** `serviceDigest` of the services that a rule leaves out completely. */
    readonly leftOut: number[];
    /** The same of the services whose copies differ from their origin in another way. */
    readonly incomplete: number[];
    /** Those of `incomplete` that lack withheld fallbacks, with the copies that they do have. */
    readonly withheld: WithheldOfService[];
  }[];
}

/** The most services that are named for one origin. With more, the origin is not reported at all. */
export const maxGaps = 64;

/** The most services with held copies that one report or answer names. */
export const maxHeldServices = 100;

/** Returns 32 bits that stand for the id of a service at its origin. */
export function serviceDigest(serviceId: string): number {
  return hash52(serviceId) >>> 0;
}

export interface ImportReport extends Partial<DifferenceFigures> {
  /** Copies of the origin's instances in the registry of the reporting site. */
  readonly copies: number;
  /** A person there has paused the import from the origin. */
  readonly paused: boolean;
  /** Since when, milliseconds since 1970. */
  readonly pausedSinceMs?: number | undefined;
  /** The reporting site has too little memory for the export. */
  readonly refused?: boolean | undefined;
  /** Set while the reporting site's registry cannot keep up: the writes that wait, and the age of the oldest. */
  readonly backlogWrites?: number | undefined;
  readonly backlogMs?: number | undefined;
  /** From a change in the registry of the origin until consumers here can read it. */
  readonly lag: LagFigures;
  readonly coverage?: Coverage | undefined;
  readonly held?: HeldCopies | undefined;
  /** What it wants to call through the pool, if anything. */
  readonly calls?: RequestedCalls | undefined;
}
