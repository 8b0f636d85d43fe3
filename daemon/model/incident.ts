// An incident: decisions and events that belong together, such as a silent site and the removals that followed.

import type { Reason } from './reason.ts';

export type IncidentKind =
  /** Nothing was heard from a site. */
  | 'silent'
  /** A site was stopped on purpose. */
  | 'away'
  /** A person paused writing. */
  | 'paused'
  /** A person closed a site, or withdrew all copies. */
  | 'closed'
  /** The local registry gave no answer, or none that could be relied on. */
  | 'registry'
  /** The same of the registry of another site, as that site reported. */
  | 'origin'
  /** Removals waited for a person. */
  | 'held'
  /** This syncer was not running. */
  | 'restart'
  /** The registry refused writes. */
  | 'failed'
  /** No instance of a service was up. */
  | 'down'
  /** A new site connected. */
  | 'joined'
  /** Another replica took the lead. */
  | 'leader'
  /** Rules or settings were changed. */
  | 'configured'
  /** Copies came, changed and went, and nothing was wrong. */
  | 'changes';

export type Counter =
  | 'added'
  | 'changed'
  /** Those of the changed copies that got another address. */
  | 'rewritten'
  /** Another instance serves its address. A copy that was written for that does not count as added. */
  | 'replaced'
  | 'removed'
  | 'back'
  /** Taken out of the registry while callers have a better instance, and offered to them again. */
  | 'withheld'
  | 'offered'
  | 'held'
  | 'approved'
  | 'kept'
  | 'settled'
  | 'failed'
  /** The registry answers again, and applications have time to register again. */
  | 'waits';

export interface Tally {
  readonly count: number;
  readonly firstMs: number;
  readonly lastMs: number;
}

export interface Incident {
  /** Ascending. */
  readonly id: number;
  readonly kind: IncidentKind;
  /** The site that it is about; empty if it is about all of them, or this one. */
  readonly cluster: string;
  /** Only for the kind `down`. */
  readonly service?: string;
  readonly fromMs: number;
  /** Missing while it lasts. */
  readonly toMs?: number;
  /** How often it began: more than once if it started again soon after its end. */
  readonly times: number;
  /** The reason of the decision that began it, or of the last failed write. */
  readonly reason: Reason;
  /** The name of the person who began it. */
  readonly by?: string;
  /** Only for the kind `configured`. */
  readonly change?: {
    readonly what: 'rules' | 'settings';
    readonly source: string;
    readonly clauses: readonly Reason[];
  };
  /** This replica has only seen it as a follower, so it need not be true of the site. */
  readonly following?: true | undefined;
  /** The replica that recorded it, in the history of a site with several. */
  readonly node?: string;
  readonly counters: Readonly<Partial<Record<Counter, Tally>>>;
}
