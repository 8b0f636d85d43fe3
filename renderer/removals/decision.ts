// What a person decides about: all removals of a site, some services, or one copy.

import { countsOf } from '../../proto/control/held-facts.ts';
import type { HeldCopy, HeldService, HeldSite } from '../../proto/gen/syncer/control/v1/held.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';

type Selection = Parameters<DaemonClient['approve']>[0]['selection'];

export interface Subject {
  readonly selections: readonly Selection[];
  /** The copies that are waiting. */
  readonly count: number;
  /** How many services would lose their last instance, and the names of those that are known. */
  readonly losing: number;
  readonly losers: readonly string[];
}

export function keyOf({ cluster, originServiceId }: HeldService): string {
  return `${cluster}\n${originServiceId}`;
}

export function isLosing(service: HeldService): boolean {
  return service.leftUp === 0 && countsOf(service).waiting > 0;
}

/** `shown` are the services on the page, which may be only some of the site's. */
export function siteSubject(site: HeldSite, shown: readonly HeldService[]): Subject {
  const { cluster, lastHeldMs: heldUntilMs, losing } = site;
  return {
    selections: [{ group: { cluster, originServiceIds: [], heldUntilMs } }],
    count: countsOf(site).waiting,
    losing,
    losers: shown.filter((row) => row.cluster === cluster && isLosing(row)).map(({ name }) => name),
  };
}

export function servicesSubject(
  services: readonly HeldService[],
  sites: readonly HeldSite[],
): Subject {
  const selections = sites.flatMap(({ cluster, lastHeldMs: heldUntilMs }) => {
    const originServiceIds = services
      .filter((row) => row.cluster === cluster)
      .map((row) => row.originServiceId);
    // A group without services would stand for the whole site.
    return originServiceIds.length === 0
      ? []
      : [{ group: { cluster, originServiceIds, heldUntilMs } }];
  });
  const losers = services.filter(isLosing).map(({ name }) => name);
  const count = services.reduce((sum, row) => sum + countsOf(row).waiting, 0);
  return { selections, count, losing: losers.length, losers };
}

export function copySubject({ id, service, isLast }: HeldCopy): Subject {
  const losers = isLast ? [service] : [];
  return { selections: [{ ids: [id] }], count: 1, losing: losers.length, losers };
}

/** Sends a decision for each selection, and returns how many removals it has covered. */
export async function decide(
  { selections }: Subject,
  send: (selection: Selection) => Promise<{ readonly count: number }>,
): Promise<number> {
  let count = 0;
  for (const selection of selections) count += (await send(selection)).count;
  return count;
}

/** What the buttons of the page do. */
export interface Decisions {
  /** Without a duration: until the site lists the instances again. */
  readonly keep: (subject: Subject, durationMs?: number) => void;
  /** Asks for the confirmation. */
  readonly remove: (subject: Subject) => void;
}
