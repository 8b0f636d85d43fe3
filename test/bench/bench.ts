// The interface of a benchmark. Its figures are compared with another program or a limit in the same run.

import { registryUnavailable, type RegistryKind } from '../support/registry.ts';

export interface BenchContext {
  /** A short variant with fewer samples and smaller sets. No goal is judged if that changes what is measured. */
  readonly quick: boolean;
  /** The requested parts of the benchmark (`NAME:PART:PART`); empty for all. */
  readonly parts: readonly string[];
  /** Aborted by Ctrl-C. The benchmark then stops what it has started, and rejects. */
  readonly signal: AbortSignal;
  /** Flags of Node for the daemons that are measured (`--cpu-prof`). */
  readonly nodeFlags: readonly string[];
  /** Writes progress to stderr, because stdout is only for results. */
  say(text: string): void;
}

/** Runs a benchmark. Returns the content of the result file. Names of figures contain the unit. */
export type Bench = (context: BenchContext) => Promise<object>;

/** Returns the requested parts, or all if none is. Throws for an unknown one, which would pass without measuring. */
export function chosenParts({ parts }: BenchContext, all: readonly string[]): readonly string[] {
  const unknown = parts.filter((part) => !all.includes(part));
  if (unknown.length > 0) {
    throw new Error(`no part ${unknown.join(', ')}; there are: ${all.join(', ')}`);
  }
  return parts.length > 0 ? all.filter((part) => parts.includes(part)) : all;
}

/** A figure that should be at most, or at least, a certain value. */
export interface Goal {
  readonly figure: string;
  readonly atMost?: number;
  readonly atLeast?: number;
  /** `undefined` if it was not measured in this run. */
  readonly measured: number | undefined;
  /** `undefined` if it is not judged, because the run was short or nothing was measured. */
  readonly met: boolean | undefined;
}

/** Judges one figure. Pass `judged: false` for a short run with a smaller set, which proves nothing about the goal. */
export function goal(
  figure: string,
  bound: { readonly atMost: number } | { readonly atLeast: number },
  measured: number | undefined,
  judged = true,
): Goal {
  const value = measured === undefined || !Number.isFinite(measured) ? undefined : measured;
  if (value === undefined || !judged) return { figure, ...bound, measured: value, met: undefined };
  const met = 'atMost' in bound ? value <= bound.atMost : value >= bound.atLeast;
  return { figure, ...bound, measured: value, met };
}

/** A figure of the headline benchmark. Less is better. */
export interface Figure {
  readonly name: string;
  /** Of `measured` and of the limit. */
  readonly unit: string;
  readonly measured: number;
  /** What another program reaches in the same run, such as `{ of: 'bare loader', value: 0.2 }`. */
  readonly limit: {
    readonly of: string;
    readonly value: number;
    /** Why `value` is NaN, if that program failed at the work. */
    readonly failure?: string | undefined;
  };
  /** The most that the figure may be: in its unit, or as a multiple of the limit. */
  readonly goal?: { readonly atMost: number } | { readonly timesLimit: number };
}

/** A part of the headline benchmark. */
export type Step = (context: BenchContext) => Promise<readonly Figure[]>;

/** Returns `servicecenter` if SERVICECENTER_BIN is set, otherwise `lab`. Results contain it. */
export function benchRegistryKind(): RegistryKind {
  return registryUnavailable('servicecenter') === undefined ? 'servicecenter' : 'lab';
}
