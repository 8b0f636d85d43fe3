// What a registry has besides the instances of the two sites of a move, and what of that the new one lacks.

import type {
  MoveContent,
  MoveCopies,
  MoveExclusion,
  MovePlace,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { CopiedService } from '../../model/move.ts';
import { isAlias } from '../../model/stamp.ts';
import { otherTools } from '../../registry/codec/other-tools.ts';
import { hash52 } from '../../support/hash.ts';
import { isUncallable } from '../../sync/rules/routed-copy.ts';
import type { DifferenceKind, InstanceRow, SyncStatus } from '../../sync/types.ts';
import type { FactSources } from './fact-sources.ts';

/** Below the time that a peer waits for the answer. */
const timeoutMs = 20_000;
const maxExcludedNames = 5;
const useless: readonly DifferenceKind[] = ['unusable', 'held', 'dead-copy'];
const needless: readonly DifferenceKind[] = ['conflict', 'twin', 'other-tool'];

/** Identifies a service of a site in `MoveServiceFacts.origins`. */
export function originDigest(site: string, serviceId: string): number {
  return hash52(`${site}\n${serviceId}`);
}

/** Returns what the registry holds besides the instances that are exported. An external driver cannot tell. */
export async function readPlaces({
  engine,
  otherContent,
}: FactSources): Promise<readonly MovePlace[]> {
  const { kind, findings } = engine.status().registry;
  const found = await otherContent?.(AbortSignal.timeout(timeoutMs)).catch(() => undefined);
  const tools = otherTools.filter((tool) => Number(findings[`of-${tool}`] ?? 0) > 0);
  return [
    ...(found ?? [{ kind: 'unreadable', name: kind }]),
    ...tools.map((name) => ({ kind: 'instances', name })),
  ];
}

/** Returns the places that the driver knows of, and whose instances it cannot export. */
export function blindSpotsOf({ blindSpots = {} }: SyncStatus): readonly MovePlace[] {
  const { unreadable = [], unreachable = [], unexported = [] } = blindSpots;
  const others = unexported.flatMap(({ name, isIntended }) => (isIntended === true ? [] : name));
  const names = new Set([...unreadable, ...unreachable, ...others]);
  return Array.from(names, (name) => ({ kind: 'blind-spot', name }));
}

/** Returns the rules of this site that keep instances from crossing to or from `other`. */
export function exclusionsOf(
  engine: FactSources['engine'],
  own: string,
  other: string,
): MoveExclusion[] {
  const excluded = [...engine.siteServices(own)].flatMap((service) =>
    (service.withheldBy?.(other) ?? []).map((rule) => ({ rule, name: service.here.name })),
  );
  for (const { kind, reason, row } of engine.differences(other)) {
    const rule = reason.arguments.find(({ name }) => name === 'rule')?.value;
    if (kind === 'excluded' && rule?.$case === 'text')
      excluded.push({ rule: rule.text, name: row.key.name });
  }
  return Array.from(
    Map.groupBy(excluded, ({ rule }) => rule),
    ([rule, all]) => ({
      rule,
      instances: all.length,
      services: [...new Set(all.map(({ name }) => name))].sort().slice(0, maxExcludedNames),
    }),
  );
}

/** `other` is the other site of the move. */
export function thirdSiteCopies(
  engine: FactSources['engine'],
  copied: readonly CopiedService[],
  other: string,
): MoveCopies[] {
  const byOrigin = new Map<number, MoveCopies>();
  const entry = (site: string, serviceId: string): MoveCopies => {
    const origin = originDigest(site, serviceId);
    const found = byOrigin.get(origin) ?? { origin, usable: 0, needless: 0 };
    if (site !== other) byOrigin.set(origin, found);
    return found;
  };
  // The differences lag behind the registry: a copy that was just written is still listed as waiting.
  for (const { site, serviceId, copies, uncallable } of copied) {
    entry(site, serviceId).usable += copies - uncallable;
  }
  // A copy may have several differences.
  const discounted = new Set<InstanceRow>();
  for (const { kind, reason, row } of engine.differences(undefined)) {
    const copies = entry(row.originCluster, row.originServiceId);
    if (useless.includes(kind) || lacksRoute(row)) {
      if (!discounted.has(row) && !isUncallable(row.instance))
        copies.usable = Math.max(0, copies.usable - 1);
      discounted.add(row);
    } else if (needless.includes(kind) || /^reason\.(reserve|coordinator)$/.test(reason.key))
      copies.needless += 1;
  }
  return [...byOrigin.values()];
}

/** Whether it is among the counted copies, and cannot be called through the pool. */
function lacksRoute(row: InstanceRow): boolean {
  return (
    row.unreachable?.key.startsWith('reason.pool-') === true &&
    row.state !== 'left-out' &&
    !isAlias(row.instance)
  );
}

/** What this site knows by name. */
export interface KnownNames {
  readonly sites: readonly string[];
  readonly copied: readonly CopiedService[];
}

/** Each has an empty text for what is not known here by name. */
export interface Gaps {
  readonly lacking: readonly string[];
  readonly unreached: readonly string[];
}

export function gapsBetween(
  old: MoveContent,
  fresh: MoveContent,
  known: KnownNames,
  isLeftOut: (name: string) => boolean,
): Gaps {
  const found = new Map(fresh.copies.map((each) => [each.origin, each.usable + each.needless]));
  const services = new Map(
    known.copied.map((each) => [originDigest(each.site, each.serviceId), each]),
  );
  const sites = new Map(known.sites.map((site) => [originDigest(site, ''), site]));
  const lacking = old.copies.flatMap(({ origin, usable }) => {
    if (usable <= (found.get(origin) ?? 0)) return [];
    const service = services.get(origin);
    if (service === undefined) return '';
    return [service.here.name, service.site].some(isLeftOut)
      ? []
      : `${service.here.name} (${service.site})`;
  });
  const unreached = old.sites
    .filter((site) => !fresh.sites.includes(site))
    .map((site) => sites.get(site) ?? '');
  return { lacking, unreached: unreached.filter((site) => !isLeftOut(site)) };
}
