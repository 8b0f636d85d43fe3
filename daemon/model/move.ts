// A move from one registry to another, and what is compared between its two sites.

import type { Reason } from './reason.ts';
import type { Service } from './service.ts';

export interface Move {
  /** The old site and the new site. */
  readonly from: string;
  readonly to: string;
  /** When it began, milliseconds since 1970. */
  readonly sinceMs?: number | undefined;
  /** Set once it is over: `from` after finishing, and `to` after going back. */
  readonly retired?: string | undefined;
}

/** Returns the move that the settings `move.*` describe, if any. */
export function moveOf(settings: {
  readonly from?: string;
  readonly to?: string;
  readonly since?: number;
  readonly retired?: string;
}): Move | undefined {
  const { from, to, since: sinceMs, retired } = settings;
  return from === undefined || to === undefined ? undefined : { from, to, sinceMs, retired };
}

/** Whether a move is between these two sites, in either direction. */
export function isBetween({ from, to }: Move, one: string, other: string): boolean {
  return (from === one && to === other) || (from === other && to === one);
}

/** Whether an instance has no copy because consumers get it from the other site of a move. */
export function isRegisteredTwice(reason: Reason | undefined): boolean {
  return reason?.key === 'reason.registered-twice';
}

/** An instance, as far as is needed to recognise it in another registry. Addresses are `host:port` in lower case. */
export interface Provider {
  readonly addresses: readonly string[];
  /** The same ports under other names of its machine. Several machines may have these. */
  readonly aliases: readonly string[];
  readonly isUp: boolean;
  /** Unlike one that is starting or out of service, it may have died. */
  readonly isDown: boolean;
  /** The name of a Dubbo application, which its services do not carry. Empty for others. */
  readonly application: string;
}

/** A service with the instances that applications have registered at one site. */
export interface SiteService {
  /** Its id at that site. */
  readonly serviceId: string;
  /** Under its name in the registry here, and under the name by which it is exported. */
  readonly here: Service;
  readonly exported: Service;
  readonly instances: number;
  /** Export rules keep this service of our own site from some or all other sites. */
  readonly isRestricted?: boolean;
  /** Whether export rules certainly let another site know of it. */
  isVisibleTo?(site: string): boolean;
  /** Of our own site: for each instance that another site does not get, the name of the export rule. */
  withheldBy?(site: string): readonly string[];
  /** What consumers here ask for; `undefined` if they cannot find it. */
  consumerName?(): string | undefined;
  /** Of our own site: the services of the old registry that it may be, and whose callers do not find it. */
  readonly alternatives?: readonly string[];
  /** Of our own site: it has moved into another app or group than it had. */
  readonly hasOtherApp?: boolean;
  /** Decodes the instances, which takes time. */
  providers(): Iterable<Provider>;
}

/** The copies here of one service of another site. */
export interface CopiedService {
  readonly site: string;
  /** Its id at that site. */
  readonly serviceId: string;
  readonly here: Service;
  readonly copies: number;
  /** How many of them are called through the pool and not UP, so that no call arrives. */
  readonly uncallable: number;
}

/** Rules that name the predecessor of a site, and do not mention the site itself. */
export interface AwaitedGrant {
  readonly site: string;
  readonly predecessor: string;
  readonly rules: number;
}
