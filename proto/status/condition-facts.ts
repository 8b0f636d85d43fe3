// The columns of the table of conditions (condition-table.ts), and what each of them decides.

import type { MessageKey } from '../text/translate.ts';
import type { SiteKind } from './site-kinds.ts';

export type Severity = 'info' | 'warning' | 'error';

/** What every row has to state. */
interface Columns {
  /** Warnings and errors keep the verdict from being green, fail `status --check`, and are sent to webhooks. */
  readonly severity: Severity;
  readonly effect: Effect | undefined;
  /** The state of the site that is its subject, or of all sites if it has no subject. Without one, they can be "In sync". */
  readonly siteState: SiteKind | undefined;
  /** The kind of incident that has its history. An `absence` is `silent` or `away`. */
  readonly incident: 'registry' | 'absence' | 'away' | 'paused' | 'closed' | 'held' | undefined;
  /** Its part of the summary, below `health.clause`. `own` stands for its code. */
  readonly clause: 'own' | Clause | undefined;
  /** The button beside it, then those below its remedy. */
  readonly actions: readonly [main?: Button | undefined, ...others: Button[]];
}

/** What a condition does to the synchronisation. */
type Effect =
  /** Nothing new is written to the registry here, so no site is in sync. */
  | 'stops'
  /** The registry may be incomplete. No site is in sync, but changes still flow. */
  | 'doubts'
  /** Removals wait for a person. */
  | 'holds'
  /** Changes arrive late, which ends by itself. */
  | 'delays'
  /** The warning is about something else, so `summary.overall` stays as it is. */
  | 'spares';

type Clause<Key = MessageKey> = Key extends `health.clause.${infer Name}` ? Name : never;

/** What a button does. The labels are below `health.action`. */
export type Verb<Key = MessageKey> = Key extends `health.action.${infer Name}` ? Name : never;

/** actions.ts fills in the site or the service. */
export type Button =
  | Verb
  | 'own-site'
  | 'accept-key'
  | 'dismiss-all'
  | { readonly section: 'alerts' | 'people' | 'security' }
  | { readonly key: string };

/** The part of the table that a condition is in. Pages and commands about one subject select by it. */
type Area =
  | 'registry'
  | 'peer'
  | 'exchange'
  | 'go'
  | 'outage'
  | 'calls'
  | 'join'
  | 'pool'
  | 'workstation'
  | 'replicas'
  | 'sync'
  | 'copies'
  | 'export'
  | 'machine'
  | 'move'
  | 'notify'
  | 'config'
  | 'rules';

/** How a condition is presented, where its severity does not say enough. None of this can make anything green. */
interface Presentation {
  /** A branch of `health.verdict.fault`. */
  readonly headline?: string;
  /** Replaces the severity in the list of incidents. `site` is its `siteState`. */
  readonly badge?: 'site' | 'held' | 'nothing-up' | 'requested' | 'link-broken';
  /** `pinned`: easily forgotten, so it is on every page. `usual`: how a site is meant to run, so it is no incident. */
  readonly listing?: 'pinned' | 'usual';
  /** Conditions with the same cause share a row and a notification. By default, each code is a cause. */
  readonly cause?: 'outage' | 'service-down';
  /** The desktop's switch for its notification. By default `registry`. */
  readonly notice?: 'registry' | 'peers' | 'held';
  /** The line of the wizard's checklist that it explains. By default `copy`. */
  readonly step?: 'registry' | 'pool' | 'copy' | 'replica';
  /** Each replica has its own, so a follower says whose it is. */
  readonly isOfMachine?: true;
  /** A warning about the whole site that does not end by itself: `status --check` exits with 1, and only the leader judges it. */
  readonly needsPerson?: true;
  /** Nobody has to act, so no webhook is sent. */
  readonly endsByItself?: true;
}

export interface ConditionFacts extends Columns, Presentation {
  /** `undefined` for a code of a newer version. */
  readonly area: Area | undefined;
}

type Row<Code> = readonly [
  severity: Columns['severity'],
  effect: Columns['effect'],
  siteState: Columns['siteState'],
  incident: Columns['incident'],
  clause: Code extends Clause ? Columns['clause'] : Clause | undefined,
  actions: Columns['actions'],
  presentation?: Presentation,
];

/** Returns the facts of the rows of one area. `shared` applies to each row that does not say otherwise. */
export function area<Code extends string>(
  name: Area,
  shared: Presentation,
  rows: { readonly [Each in Code]: Row<Each> },
): Readonly<Record<Code, ConditionFacts>> {
  const entries = Object.entries<Row<Code>>(rows).map(([code, row]) => {
    const [severity, effect, siteState, incident, clause, actions, presentation] = row;
    const columns: Columns = { severity, effect, siteState, incident, clause, actions };
    return [code, { area: name, ...columns, ...shared, ...presentation }];
  });
  return Object.fromEntries(entries) as Record<Code, ConditionFacts>;
}
