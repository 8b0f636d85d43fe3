// What an operator can do to a site. Each action is defined once, and run.ts runs it for the command line, the window and
// the tray.

import { listOf } from '../control/held-facts.ts';
import type { ControlMethod } from '../control/requests.ts';
import type { DaemonClient, DaemonHandlers } from '../ipc/contract.ts';
import type { Translate } from '../text/translate.ts';
import type { Obstacle, Reach } from './obstacles.ts';
import type { Waiting } from './wait.ts';

/** The requests that have one answer. The page's client and the handlers of the other programs both have them. */
export type Daemon = {
  readonly [
    Name in keyof DaemonClient as DaemonHandlers[Name] extends DaemonClient[Name] ? Name : never
  ]: DaemonClient[Name];
};

export interface Site extends Waiting {
  readonly name: string;
  readonly daemon: Daemon;
  /** Absent if only the syncer behind `daemon` is meant. */
  readonly replicas?: Replicas | undefined;
  /** Set for one of several sites. Those of a higher rank have their turn later. */
  readonly rank?: number;
  /** In a roll-out: another site has had its turn before. */
  readonly isLater?: boolean;
  readonly onProgress?: (text: (t: Translate) => string) => void;
}

export interface Replicas {
  /** Returns `undefined` for one that cannot be reached from here. */
  daemonOf(node: string): Daemon | undefined;
  /** For a manager: those that did not join with another manager's invitation. */
  readonly trusted?: readonly string[];
}

/** A plan in sentences. */
export interface Summary {
  /** What happens. A client may show a table instead. */
  readonly lines: readonly string[];
  /** The copies by service, for that table. */
  readonly counts?: readonly { readonly name: string; readonly count: number }[];
  readonly notes?: readonly string[];
  /** What is lost, and what becomes visible. */
  readonly warnings?: readonly string[];
  /** What a pause, an absent site or a registry holds back. `run.ts` adds it, in sentences and for scripts. */
  readonly heldBack?: readonly string[];
  readonly obstacles?: readonly Obstacle[];
  /** The number of copies that it removes. */
  readonly removes?: number;
  /**
   * `harmless`: a command need not ask. `risky`: a check has failed. `skipped`: there is nothing to do. `refused`: it cannot be
   * done.
   */
  readonly kind?: 'harmless' | 'risky' | 'skipped' | 'refused' | undefined;
  /** What a person types to confirm it in the window. */
  readonly typed?: { readonly word: string; readonly label: string } | undefined;
}

export interface Report {
  readonly lines: readonly string[];
  /** Set if a part is not done. The lines name it. */
  readonly isIncomplete?: boolean;
  /** As in the plan. These sentences are also the last of `lines`. */
  readonly heldBack?: readonly string[];
  readonly obstacles?: readonly Obstacle[];
}

/** Amounts by subject, such as the copies that each service loses. */
export type Effects = readonly (readonly [subject: string, amount: number])[];

export interface Action<Plan, Result> {
  /** Its main request, which gives the role. */
  readonly method: ControlMethod;
  /** Whether its command asks at one site too, and not only at several. Unanswered, it fails. */
  readonly asks?: boolean;
  /** Its sites have their turns one at a time, and the first failure ends it. */
  readonly isRollOut?: boolean;
  /** Stands in for a plan that nobody would read. */
  readonly unplanned?: Plan;
  heading(t: Translate): { title: string; verb: string; about?: string; isDangerous?: boolean };
  /** Changes nothing. */
  plan(site: Site): Promise<Plan>;
  describe(plan: Plan, t: Translate): Summary;
  /** For an action whose request cannot be limited to its plan. If these have grown, the plan is shown again. */
  effects?(plan: NoInfer<Plan>): Effects;
  /** The copies that it changes, for an action whose `apply` does not wait for them. */
  reach?(plan: NoInfer<Plan>, result?: NoInfer<Result>): Reach;
  /** It removes an obstacle itself, so only its report names those that remain. */
  readonly endsObstacle?: boolean;
  /** Its plan changes without anybody's doing, so a dialog that stays open repeats it. */
  readonly isVolatile?: boolean;
  /** Resolves when it has taken effect. */
  apply(site: Site, plan: NoInfer<Plan>): Promise<Result>;
  report(result: Result, t: Translate): Report;
}

export type AnyAction = Action<unknown, unknown>;

/** Infers the types of a definition. */
export function defineAction<Plan, Result>(action: Action<Plan, Result>): Action<Plan, Result> {
  return action;
}

/** Names the services of some copies. */
export function describeCopies(
  services: readonly {
    readonly key?: { name: string; version: string } | undefined;
    readonly copies: number;
  }[],
  t: Translate,
): Pick<Summary, 'lines' | 'counts'> {
  const sorted = services.toSorted((a, b) => b.copies - a.copies);
  const names = listOf([...new Set(sorted.flatMap(({ key }) => key?.name ?? []))], t);
  const counts = sorted.map(({ key, copies }) => ({
    name: `${key?.name} ${key?.version}`,
    count: copies,
  }));
  return services.length === 0
    ? { lines: [] }
    : { lines: [t('action.services', { names })], counts };
}

export function typedName(word: string, t: Translate): Summary['typed'] {
  return { word, label: t('ui.clusters.leave-type', { node: word }) };
}

/** Returns the code of a `SyncerError` or a `RemoteError`. */
export function codeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error ? String(error.code) : undefined;
}
