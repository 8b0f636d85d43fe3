// What the rules decide about a service.

import type { AbsencePolicy, EndpointRewrite, Rule, UnreachablePolicy } from '../../model/rules.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { memoised } from '../../support/memoised.ts';

/** Renames a service; `site` is its origin, empty for our own. */
export type ServiceNamer = (service: Service, site: string) => Service;

export interface RuleVerdict {
  readonly included: boolean;
  /** Name of the rule that decided, or its path in the configuration; empty if none matched. */
  readonly ruleName: string;
  /** `undefined` if the service keeps its name. */
  readonly rename: ServiceNamer | undefined;
  readonly endpoints: readonly EndpointRewrite[];
  readonly absence: AbsencePolicy;
  readonly unreachable: UnreachablePolicy;
  /** Copies exist only while fewer native instances than this are up; `undefined` if they always exist. */
  readonly reserve: number | undefined;
  /** `reserve` is the default of a coordinator (coordinators.ts), and not that of a rule. */
  readonly isCoordinator?: true;
  /** Sharing its name here with another service is intended. */
  readonly merge: boolean;
  /** The sites that it is offered to (audience.ts); `undefined` if it is offered to all. */
  readonly offeredTo: readonly string[] | undefined;
  /** Those of them that may call it through the pool, in the same form; `undefined` if none may. */
  readonly calls: readonly string[] | undefined;
  /** The keys that cross although they look like secrets. */
  readonly secrets: Rule['secrets'];
  /** Set if its copies are called through the pool. */
  readonly via: Rule['via'];
  /** The position of the rule that decided in its list; `undefined` if none matched. */
  readonly position: number | undefined;
  /** All rules that apply: those on single instances, then the one that decided. */
  readonly sources: readonly Rule[];
  /** Set if rules on single instances apply. Then `included` only means that some instances may cross. */
  readonly choose: ((instance: Instance, service: Tagged) => PlacedChoice) | undefined;
}

/** Equal for verdicts of two sets of rules that do the same, apart from their names and from whom they offer to. */
export const contentOf = memoised(({ sources, absence, unreachable }: RuleVerdict) =>
  JSON.stringify([
    sources.map(({ name: _name, to: _to, except: _except, calls: _calls, ...rest }) => rest),
    absence,
    unreachable,
  ]),
);

/** The verdict on one instance. */
export type Choice = Pick<RuleVerdict, 'included' | 'ruleName'>;
export type PlacedChoice = Choice & Pick<RuleVerdict, 'position'>;

/** The parts of a service that rules look at. */
export type Tagged = ServiceKey & Partial<Pick<Service, 'tags' | 'properties'>>;
