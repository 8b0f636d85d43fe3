// What a consumer at one registry gets for an instance. The engine compares it with what a consumer at the origin gets.

import type { Reason } from './reason.ts';

/** What a consumer connects to. */
export interface Target {
  /** Without the brackets of an IPv6 address. */
  readonly host: string;
  readonly port: number;
  /** Lower case: `http` (also for `rest`), `https`, `dubbo`, `tri`, `grpc`, `highway`, `udp`. */
  readonly protocol: string;
}

/** Something that only the driver knows, and that affects calls. */
export interface Defect {
  /** `unusable`: no call arrives. `changed`: calls may arrive, but not as at the origin. */
  readonly effect: 'unusable' | 'changed';
  /** What happened, with the remedy if there is one. */
  readonly reason: Reason;
}

export interface ConsumerView {
  /**
   * What consumers ask for, as people write it: `orders`, `PROD@@orders`, `orders.imports`. Consumers get all instances
   * with an equal name together. Versions are not part of it, unless a consumer must name one.
   */
  readonly name: string;
  /** Set if this is not the name that people would expect from the service's own: `s-3d-render` for `3d-render`. */
  readonly isRenamed?: boolean | undefined;
  /** Further names under which consumers find it, from Eureka's virtual address. */
  readonly otherNames?: readonly string[] | undefined;
  /** `undefined` if consumers get no address. */
  readonly target: Target | undefined;
  readonly defects?: readonly Defect[] | undefined;
}

/** Where a service is in its registry, which is also where it looks for the services that it calls. */
export interface LookupScope {
  readonly tenant: string;
  readonly environment: string;
  readonly app: string;
  /** Whether consumers of other apps find it. `by-name`: only those that name its app, which most frameworks cannot. */
  readonly otherApps: 'allowed' | 'denied' | 'by-name';
}

/** The services of one site whose copies no application here finds. */
export interface InvisibleServices {
  readonly cluster: string;
  /** Sorted. */
  readonly names: readonly string[];
  readonly sinceMs: number;
  /** That of the first service. */
  readonly reason: Reason;
  /** Import rules in YAML, separated by commas, for the services that have the same rule as the first one now. */
  readonly rule: string;
  /** Where to insert them, from 1. */
  readonly position: number;
}

/** A service that consumers find at its own registry, and that cannot be exported. */
export interface UnexportedService {
  /** What consumers there ask for, with its namespace or group in front if it has one: `shop/legacy`. */
  readonly name: string;
  /** Why, with the remedy if there is one. */
  readonly reason: Reason;
  /** Left out on purpose, by a setting or an annotation. Only `why` at this site names it, and it is no difference. */
  readonly isIntended?: boolean | undefined;
  /** It has no outside address, and nobody has asked for its export. Every site names it, but none warns of it. */
  readonly isInsideOnly?: boolean | undefined;
}

/** How what a consumer gets for a copy differs from what a consumer at its origin gets. */
export interface ViewDifference {
  /**
   * `merged`: consumers get it together with another service. `renamed`: calls arrive as at the origin, under another
   * name. `incomplete`: it lacks fields that calls do not need. `invisible`: it is as at the origin, but no application
   * here looks where it is.
   */
  readonly kind: Defect['effect'] | 'merged' | 'invisible' | 'renamed' | 'incomplete';
  readonly reason: Reason;
  /** Its origin hides it from such applications, too. That is no warning, and only matters to somebody who asks for it. */
  readonly isHiddenAtOrigin?: true;
}

/** A `ConsumerView` after its comparison with the origin. */
export interface ComparedView {
  readonly name: string;
  /** The worst first. */
  readonly differences: readonly ViewDifference[];
}

const worstFirst: readonly ViewDifference['kind'][] = [
  'unusable',
  'changed',
  'merged',
  'invisible',
  'renamed',
  'incomplete',
];

export function bySeverity(one: ViewDifference, other: ViewDifference): number {
  return worstFirst.indexOf(one.kind) - worstFirst.indexOf(other.kind);
}

/** Whether the calls of a consumer that finds the copy differ from those at its origin. */
export function affectsCalls({ kind }: Pick<ViewDifference, 'kind'>): boolean {
  return kind === 'unusable' || kind === 'changed' || kind === 'merged';
}

/** The services that a site cannot export, although no rule withholds them. */
export interface UnexportedList {
  /** Without those of `insideOnly`. */
  readonly count: number;
  readonly insideOnly: number;
  /** At most `maxUnexported` of them. Those that are inside only come last. */
  readonly services: readonly UnexportedService[];
  /** Only in a heartbeat: `services` is left out, because it is that of the heartbeat before. */
  readonly isRepeated?: boolean | undefined;
}

export const maxUnexported = 200;

export function unexportedListOf(services: readonly UnexportedService[]): UnexportedList {
  const insideOnly = services.filter(({ isInsideOnly }) => isInsideOnly === true).length;
  const named = services.slice(0, maxUnexported);
  return { count: services.length - insideOnly, insideOnly, services: named };
}

/** Returns how many services a list counts, but does not name. */
export function countUnnamed({ count, insideOnly, services }: UnexportedList): number {
  return count + insideOnly - services.length;
}
