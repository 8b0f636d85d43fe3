// What a site inherits through a move or a rename: the status of its predecessors, and the names of their services.

import type { Service, ServiceKey } from './service.ts';

/** A site is rarely moved more than twice. */
export const maxPredecessors = 16;

export interface Succession {
  /** The nearest first. */
  readonly predecessors: readonly string[];
  /**
   * False if a site of a closed pool only claims it. It then inherits what was decided against its predecessors, and
   * nothing else.
   */
  readonly isProven: boolean;
  /** The predecessors that were this same site, under another name. It inherits all that was granted to them. */
  readonly renamedFrom?: readonly string[];
  /** The rules that name it were written for an earlier key, and nobody has accepted the present one. */
  readonly hasNewKey?: boolean;
  /** A predecessor to which rules grant something, if the site only claims it and no other site has that name. */
  readonly unprovenName?: string;
}

/** By the name of the successor. */
export type Successions = ReadonlyMap<string, Succession>;

/** A site of a closed pool, apart from its present name and syncers. */
export interface SiteIdentity {
  /** The id of the key with which it joined. */
  readonly firstKey: string;
  /** That of the first site with this name, if that was another one. */
  readonly earlierKey?: string;
  /** That of the machine which it has replaced, if this site or one of its administrators has ordered that. */
  readonly replacedKey?: string;
  readonly firstName: string;
  /** The nearest first, without those that another site has taken since. */
  readonly renamedFrom: readonly string[];
}

/** By the present name. */
export type SiteIdentities = ReadonlyMap<string, SiteIdentity>;

/** A service of the old registry, with what its callers and the rules know it by. */
export interface FormerService extends ServiceKey, Pick<Service, 'alias' | 'tags' | 'properties'> {
  /** Its key at the old registry, if the name comes from an even earlier one. */
  readonly registered?: ServiceKey;
}

export interface FormerNames {
  readonly services: readonly FormerService[];
  /** Within one kind, applications can register exactly as before, so another key is another service. */
  readonly isOtherKind: boolean;
  /** Whether a service here is the one that has moved, where its key does not tell. By `withoutVersion`. */
  readonly hasMoved: Readonly<Record<string, boolean>>;
}

/** What moves add to the meaning of the rules of one site. */
export interface MoveContext {
  /** Of the other sites. */
  readonly successions: Successions;
  /** The successors that inherit no import rules (sync/independent-successors.ts). */
  readonly independent?: readonly string[];
  readonly formerNames?: FormerNames | undefined;
  /** Whether the rules were written for the old registry. */
  readonly isSuccessor?: boolean;
  /** Set at the second daemon of a move. */
  readonly predecessor?: string | undefined;
  /** Set at the first daemon of a move. */
  readonly successor?:
    | { readonly site: string; readonly services: readonly FormerService[] }
    | undefined;
}
