// What the engine would write, as people see it.

import type { Reason } from '../../model/reason.ts';
import type { ServiceKey } from '../../model/service.ts';

export type PlanAction =
  | 'create-service'
  | 'update-service'
  | 'remove-service'
  | 'release-service'
  | 'add'
  | 'update'
  | 'remove';

export interface PlanItem {
  readonly action: PlanAction;
  readonly cluster: string;
  readonly service: ServiceKey;
  readonly originInstanceId: string;
  readonly instanceId: string;
  /** For example: new at its origin, removed there, excluded by a rule. */
  readonly reason: Reason;
  /** True for a removal that waits for a person. */
  readonly held: boolean;
  /** Names of the fields that differ, for updates. */
  readonly changes: readonly string[];
  /** For an instance that is added or changed: its new endpoints, and its present ones. */
  readonly endpoints?: readonly string[];
  readonly endpointsBefore?: readonly string[];
}

export interface PlanView {
  readonly items: readonly PlanItem[];
  /** Instances that are as they should be. */
  readonly unchanged: number;
  /** Known from peers and left out, by reason. */
  readonly leftOut: readonly { readonly reason: Reason; readonly count: number }[];
  /** For a plan with other rules: native services that other sites would lose, with the number of instances. */
  readonly withdrawn?: readonly { readonly service: ServiceKey; readonly count: number }[];
  readonly offers?: readonly Offer[];
}

/** Native services that the same rule decided about, and the sites that get them. */
export interface Offer {
  /** Every site gets them, including those that join later. */
  readonly everybody: boolean;
  /** Otherwise, the known sites that get them; empty if none does. */
  readonly clusters: readonly string[];
  /** The rule that decided; empty if there is none. */
  readonly rule: string;
  readonly services: readonly ServiceKey[];
  readonly instances: number;
}
