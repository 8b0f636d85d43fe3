// What every operation declares: when it is possible, how it is done, and what it means.

import type { ControlMethod } from '../../../proto/control/requests.ts';
import type { Step } from '../history.ts';
import { isHealthy, type Machine, type Model, type Site } from '../model/model.ts';
import type { Console, Reply } from '../pool/console.ts';
import type { RealMachine } from '../pool/machine.ts';
import type { Pool } from '../pool/pool.ts';

/** Where in the model an operation happens. */
export interface Place {
  readonly model: Model;
  readonly site: Site;
  readonly machine: Machine;
}

export type Choice = Pick<Step, 'other' | 'value'>;

export interface Target extends Place {
  /** The site itself, if the step names no other. */
  readonly other: Site;
  readonly value: string;
}

export interface RealTarget extends Target {
  readonly pool: Pool;
  readonly real: RealMachine;
  readonly syncer: Console;
}

/** `unknown`: it has failed, but may have taken effect. */
export type Outcome = 'done' | 'refused' | 'unknown';

export interface Operation {
  /** The changing requests of the control API that it sends. */
  readonly requests?: readonly ControlMethod[];
  /** How often it is chosen. The default is 1. */
  readonly weight?: number;
  /** It is also possible while no daemon of the site runs. */
  readonly needsNoDaemon?: boolean;
  /** A manager may not do it, although it may send its requests. */
  readonly isLocal?: boolean;
  /** No other step overlaps with it. */
  readonly isExclusive?: boolean;
  /** Returns the ways in which it is possible here. By default, there is one. */
  choices?(place: Place): readonly Choice[];
  /** Whether the product has to refuse it here, so that nothing changes. */
  mustBeRefused?(target: Target): boolean;
  /** Without an outcome, it is done. Applications need no `run`, because they follow the model. */
  // oxlint-disable-next-line typescript/no-invalid-void-type -- most faults have no result
  run?(target: RealTarget): Promise<Outcome | void> | void;
  /** How often it is done, with time for the other sites to follow. The default is once. */
  rounds?(target: Target): number;
  /** Changes the model, unless it was refused. */
  apply?(target: Target, isCertain: boolean): void;
}

export type Operations = Readonly<Record<string, Operation>>;

export function when(isPossible: boolean, choices: readonly Choice[] = [{}]): readonly Choice[] {
  return isPossible ? choices : [];
}

export function values(all: readonly string[]): readonly Choice[] {
  return all.map((value) => ({ value }));
}

export function others(
  { model, site }: Place,
  fits: (other: Site) => boolean = () => true,
  choices: readonly Choice[] = [{}],
): readonly Choice[] {
  const fitting = model.sites.filter((other) => other !== site && fits(other));
  return fitting.flatMap(({ id }) => choices.map((choice) => ({ other: id, ...choice })));
}

export async function outcomeOf(command: Promise<Reply>): Promise<Outcome> {
  return (await command).isOk ? 'done' : 'unknown';
}

/** Returns a `run` for a command without arguments. */
export function command(words: string): (target: RealTarget) => Promise<Outcome> {
  return ({ syncer }) => outcomeOf(syncer.run(words));
}

/** For operations during which other sites may not hear this one. */
export function outage({ site }: Place): void {
  site.recent.outage = true;
  site.faultsMs.push(performance.now());
}

/** An outage that replicas announce to each other. 0.5.0 does not, and a fault may keep them from hearing it. */
export function orderlyOutage(place: Place): void {
  if (place.site.isReleased || !isHealthy(place.site)) outage(place);
  else place.site.recent.outage = true;
}
