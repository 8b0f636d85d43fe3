// Tells which services the clients of a registry belong to. A registry names a client by its application or, if it has
// no name for it, by its address. Pure.

import type { Provider } from '../../model/move.ts';
import { readAddress } from '../../support/address.ts';
import { providersOf, type Match, type Matches, type Side } from './match-services.ts';

export interface Clients {
  /** Who asks for each service. */
  readonly callers: ReadonlyMap<Match, ReadonlySet<string>>;
  /** All clients. */
  readonly names: ReadonlySet<string>;
  /** Those that belong to no service. */
  readonly unknownCallers: readonly string[];
  /** Services of which at least one instance is a client. */
  readonly some: ReadonlySet<Match>;
  /** Services of which every instance asks for another service. */
  readonly all: ReadonlySet<Match>;
}

/** Returns the function that finds the clients of one side. Those for which `isIgnored` holds do not count. */
export function clientFinder(
  matches: Matches,
  isIgnored: (name: string) => boolean,
): (side: Side) => Clients {
  let index: Index | undefined;
  // Built when it is first needed, because all instances have to be decoded.
  const owners = (): Index => (index ??= buildIndex(matches.all));
  return (side) => identifyClients(side, matches, owners, isIgnored);
}

/** The services that the name or the address of a client stands for. */
type Index = Readonly<Record<'byName' | 'byHost', ReadonlyMap<string, ReadonlySet<Match>>>>;

function identifyClients(
  { facts, kind }: Side,
  { byOrigin }: Matches,
  owners: () => Index,
  isIgnored: (name: string) => boolean,
): Clients {
  const callers = new Map<Match, Set<string>>();
  const [names, unknownCallers] = [new Set<string>(), new Set<string>()];
  const [some, all] = [new Set<Match>(), new Set<Match>()];
  const hosts = new Map<Match, Set<string>>();
  for (const service of facts?.services ?? []) {
    const asked = service.origins.map((digest) => byOrigin.get(digest)).find(Boolean);
    const entries = service.callers.flatMap((index) => facts?.callerNames[index] ?? []);
    for (const [name, { length: count }] of Map.groupBy(entries, (entry) => entry)) {
      if (isIgnored(name)) continue;
      names.add(name);
      if (asked !== undefined) add(callers, asked, name);
      const { byName, byHost } = owners();
      const named = byName.get(name.toLowerCase());
      const found = named ?? byHost.get(name.toLowerCase());
      if (found === undefined) unknownCallers.add(name);
      for (const match of found ?? []) {
        some.add(match);
        // Some clients subscribe to their own service without looking anything up.
        if (match === asked) continue;
        if (named === undefined) add(hosts, match, name.toLowerCase());
        // ServiceCenter names the service once for all its instances.
        else if (kind === 'servicecenter' || count >= instancesAtNew(match)) all.add(match);
      }
    }
  }
  for (const [match, listed] of hosts) {
    const isListed = (provider: Provider): boolean =>
      hostsOf(provider).some((host) => listed.has(host));
    if (providersOf(match.new).every(isListed)) all.add(match);
  }
  return { callers, names, unknownCallers: [...unknownCallers].sort(), some, all };
}

function buildIndex(matches: readonly Match[]): Index {
  const [byName, byHost] = [new Map<string, Set<Match>>(), new Map<string, Set<Match>>()];
  const ports = new Map<string, Set<string>>();
  for (const match of matches) {
    const services = [...match.old, ...match.new];
    for (const { here, exported } of services) {
      for (const { name } of [here, exported]) add(byName, name.toLowerCase(), match);
    }
    for (const provider of providersOf(services)) {
      if (provider.application !== '') add(byName, provider.application.toLowerCase(), match);
      for (const host of hostsOf(provider)) {
        add(byHost, host, match);
        add(ports, host, readAddress(provider.addresses[0] ?? '').port);
      }
    }
  }
  // With several applications on a machine, its address does not tell which one is the client.
  for (const [host, { size }] of ports) if (size > 1) byHost.delete(host);
  return { byName, byHost };
}

function hostsOf({ addresses, aliases }: Provider): readonly string[] {
  return [...addresses, ...aliases].map((address) => readAddress(address).host);
}

function instancesAtNew(match: Match): number {
  return match.new.reduce((sum, { instances }) => sum + instances, 0);
}

function add<Key, Value>(map: Map<Key, Set<Value>>, key: Key, value: Value): void {
  map.set(key, (map.get(key) ?? new Set<Value>()).add(value));
}
