// Finds out which services of the old and the new site are the same, although their registries name them differently. Pure.

import type { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { SiteService } from '../../model/move.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { allScopes, lookupName, namingOf, type Naming } from '../../sync/plan/lookup-names.ts';
import { matchTwins } from '../../sync/plan/twins.ts';
import { originDigest } from './content.ts';

export interface Side {
  readonly site: string;
  readonly kind: string;
  readonly services: readonly SiteService[];
  /** `undefined` if its syncer has not answered. */
  readonly facts: MoveFacts | undefined;
}

/** One service, with all its versions at both sites. */
export interface Match {
  readonly old: SiteService[];
  readonly new: SiteService[];
}

export interface Matches {
  readonly all: readonly Match[];
  /** By `originDigest`. */
  readonly byOrigin: ReadonlyMap<number, Match>;
}

export function matchServices(old: Side, fresh: Side): Matches {
  const naming = namingOf(old.kind, fresh.kind);
  const groups = new Groups();
  const byName = new Map<string, SiteService>();
  const byDigest = new Map<number, SiteService>();
  for (const { site, services } of [old, fresh]) {
    for (const service of services) {
      byDigest.set(originDigest(site, service.serviceId), service);
      // Rules at either end may have renamed it.
      for (const named of new Set([service.here, service.exported])) {
        const name = lookupName(named, naming);
        const first = byName.get(name);
        if (first === undefined) byName.set(name, service);
        else groups.join(first, service);
      }
    }
  }
  for (const { origins } of [old, fresh].flatMap(({ facts }) => facts?.services ?? [])) {
    const [first, ...others] = origins.flatMap((digest) => byDigest.get(digest) ?? []);
    if (first !== undefined) for (const other of others) groups.join(first, other);
  }
  if (old.kind !== fresh.kind) joinDefaults(groups, collect(groups, old, fresh).values(), naming);
  const matches = collect(groups, old, fresh);
  const byOrigin = new Map<number, Match>();
  for (const [digest, service] of byDigest) {
    const match = matches.get(groups.rootOf(service));
    if (match !== undefined) byOrigin.set(digest, match);
  }
  return { all: [...matches.values()], byOrigin };
}

function collect(groups: Groups, old: Side, fresh: Side): ReadonlyMap<SiteService, Match> {
  const matches = new Map<SiteService, Match>();
  for (const [side, { services }] of [['old', old] as const, ['new', fresh] as const]) {
    for (const service of services) {
      const root = groups.rootOf(service);
      const match = matches.get(root) ?? { old: [], new: [] };
      matches.set(root, match);
      match[side].push(service);
    }
  }
  return matches;
}

/**
 * An application that names its app in one kind of registry often has the default in the other. Such services are the same
 * if no other one has their name, or if they share an instance.
 */
function joinDefaults(groups: Groups, matches: Iterable<Match>, naming: Naming): void {
  const bare = { ...naming, scopes: [] };
  const single = [...matches].flatMap((match) => {
    const service = match.old[0] ?? match.new[0];
    const isSingle = match.old.length === 0 || match.new.length === 0;
    return service !== undefined && isSingle ? [{ match, service }] : [];
  });
  for (const alike of Map.groupBy(single, ({ service }) =>
    lookupName(service.here, bare),
  ).values()) {
    for (const one of alike.filter(({ match }) => match.old.length > 0)) {
      for (const other of alike.filter(({ match }) => match.new.length > 0)) {
        const fits = allScopes.every((scope) => {
          const [left, right] = [one.service.here[scope], other.service.here[scope]];
          return left === right || left === defaultKey[scope] || right === defaultKey[scope];
        });
        if (fits && (alike.length === 2 || shareInstance(one.match.old, other.match.new))) {
          groups.join(one.service, other.service);
        }
      }
    }
  }
}

function shareInstance(some: readonly SiteService[], others: readonly SiteService[]): boolean {
  return matchTwins(providersOf(some), providersOf(others)).size > 0;
}

export function providersOf(services: readonly SiteService[]) {
  return services.flatMap((service) => [...service.providers()]);
}

/** Disjoint sets. */
class Groups {
  readonly #parents = new Map<SiteService, SiteService>();

  rootOf(service: SiteService): SiteService {
    let root = service;
    for (let up = this.#parents.get(root); up !== undefined; up = this.#parents.get(root))
      root = up;
    return root;
  }
  join(one: SiteService, other: SiteService): void {
    const [root, joined] = [this.rootOf(one), this.rootOf(other)];
    if (root !== joined) this.#parents.set(joined, root);
  }
}
