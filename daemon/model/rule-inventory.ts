// Everything that rules apply to at one moment.

import type { Rules } from './rules.ts';
import type { Instance, Service, ServiceKey } from './service.ts';

/** A service that is registered here, or that another site offers, by the names that rules match. */
export interface RuleSubject {
  /** Empty for a service that is registered here. */
  readonly cluster: string;
  readonly service: Service;
  readonly size: number;
  /** May have to decode each instance. */
  instances(): Iterable<Instance>;
}

export interface Copy {
  /** The site at which its original is registered. */
  readonly origin: string;
  readonly endpoints: readonly string[];
  /** Marked out of service by a policy. */
  readonly isMarked: boolean;
}

/** The copies in one service of one registry, by their ids, under the present rules and under others. */
export interface CopyComparison {
  readonly service: ServiceKey;
  /** Instances that applications have registered in it. */
  readonly natives: number;
  /** No application here can see its present copies. */
  readonly isInvisible?: boolean;
  readonly before: ReadonlyMap<string, Copy>;
  readonly after: ReadonlyMap<string, Copy>;
}

export interface RuleInventory {
  readonly cluster: string;
  /** The rules in force. */
  readonly rules: Rules;
  /** The other sites. */
  readonly sites: readonly string[];
  /** Sites, possibly this one, whose services are not all known. */
  readonly unknownSites: readonly string[];
  readonly subjects: readonly RuleSubject[];
  /** Compares all versions of the services here that `rules` may change. Yields `undefined` where other work may run. */
  compareCopies(rules: Rules): Iterable<CopyComparison | undefined>;
}
