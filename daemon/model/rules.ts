// What a site wants to share: which services, under which names, and what happens to a copy whose origin falls
// silent. Plain data: `config/` reads it, `sync/` applies it.

import type { MoveContext } from './succession.ts';

/** A glob (`orders-*`, `*`) for one field. `?` is one character, `*` any number. Case matters. */
export type Pattern = string;

/** Which services a rule applies to. A missing field matches everything. */
export interface ServiceMatch {
  /** The name or, for Dubbo, also the interface. */
  readonly service?: Pattern;
  readonly app?: Pattern;
  readonly environment?: Pattern;
  readonly version?: Pattern;
  readonly domain?: Pattern;
  readonly project?: Pattern;
  /** Tags of the service, by name; a missing tag is empty. */
  readonly tag?: Readonly<Record<string, Pattern>>;
  /** Import rules only: the site that the instance is native to. */
  readonly cluster?: Pattern;
  /** Properties of the instance, or else of its service, by name. Applies to single instances. */
  readonly property?: Readonly<Record<string, Pattern>>;
  /** A network (`10.0.0.0/8`) or a pattern for the host of an endpoint. Applies to single instances. */
  readonly address?: Pattern;
}

/**
 * New values for parts of a service's identity. In these texts, `{service}`, `{app}` and so on are replaced by the
 * present names, and `{service.1}` by what the first `*` of `match.service` matched. `:lower` or `:upper` after a name
 * changes its case (name-template.ts). If a new value is empty, the old one stays; only an environment may be empty.
 */
export interface ServiceRename {
  readonly service?: string;
  readonly app?: string;
  readonly version?: string;
  readonly environment?: string;
  readonly domain?: string;
  readonly project?: string;
}

/**
 * Another address for an endpoint. `from` is a network (`10.0.0.0/8`), a pattern of a host or `host:port` with `*`, or
 * the beginning of `host[:port]`. `to` replaces the host, and `{1}` in it is what the first `*` matched. If `to` is a
 * network of the same size, the machine keeps its offset in it. If `from` is a beginning, `to` replaces only that.
 */
export interface EndpointRewrite {
  readonly from: string;
  readonly to: string;
  /** Other ports, by those that they replace. */
  readonly ports?: Readonly<Record<string, string | number>>;
}

/** What happens to copies whose origin is silent. */
export type AbsencePolicy =
  /** They stay until the origin is back. */
  | { readonly kind: 'keep' }
  /** They are removed after `seconds`. */
  | { readonly kind: 'grace'; readonly seconds: number }
  /** They are marked out of service, and removed after `seconds` (0: never). */
  | { readonly kind: 'quarantine'; readonly seconds: number }
  /** They are removed at once. */
  | { readonly kind: 'drop' };

/** What happens to copies that nobody can reach: they stay, are removed, or are marked out of service. */
export type UnreachablePolicy = 'show' | 'leave-out' | 'mark';

/** One rule; the first that matches decides. */
export interface Rule {
  readonly match: ServiceMatch;
  readonly action: 'include' | 'exclude';
  readonly rename?: ServiceRename;
  readonly endpoints?: readonly EndpointRewrite[];
  /** Export rules only: the sites that it is offered to, or all if missing. */
  readonly to?: readonly Pattern[];
  /** Export rules only: the names of sites that it is not offered to, even if `to` matches them. */
  readonly except?: readonly string[];
  /** Export rules only: which of the sites that get the service may call it through the pool. `true`: all of them. */
  readonly calls?: boolean | readonly Pattern[];
  /** Export rules only: the keys that cross although they look like secrets (sync/rules/secrets.ts). */
  readonly secrets?: readonly Pattern[];
  /** Import rules only: the copies get ports of this syncer, which carries their calls through the pool. */
  readonly via?: 'pool';
  /** Import rules only. */
  readonly absence?: AbsencePolicy;
  /** Import rules only. */
  readonly unreachable?: UnreachablePolicy;
  /** Import rules only: copies exist only while fewer native instances than this are up. */
  readonly reserve?: number;
  /** Import rules only: consumers here are meant to get the service together with others of the same name. */
  readonly merge?: boolean;
  /** Shown by `explain`; a name for people. */
  readonly name?: string;
}

export interface Rules {
  /** Applied to native services before they are exported. What no rule matches is exported. */
  readonly export: readonly Rule[];
  /** Applied to the records of peers before they become copies. What no rule matches is imported. */
  readonly import: readonly Rule[];
  /** The default for copies whose rule has none. */
  readonly absence: AbsencePolicy;
  /** Likewise. If missing, they stay. */
  readonly unreachable?: UnreachablePolicy;
  /** `calls.serve`. */
  readonly serve?: readonly string[];
  /** Added by the engine. */
  readonly moves?: MoveContext | undefined;
}

export const defaultRules: Rules = {
  export: [],
  import: [],
  absence: { kind: 'grace', seconds: 600 },
};

/** When removals without proof wait for a person. */
export interface GuardLimits {
  /** Part of a peer's copies, 0 to 1. */
  readonly share: number;
  /** Number of a peer's copies. */
  readonly count: number;
  /** The window that both are counted over, seconds. */
  readonly windowSeconds: number;
}

export const defaultGuardLimits: GuardLimits = { share: 0.2, count: 50, windowSeconds: 60 };
