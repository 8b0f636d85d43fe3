// Chooses the default name of a site. It is easy to read and say, and unique. The data directory
// stores it, so that a site keeps its name.

import { hash } from 'node:crypto';
import { hasDataFile } from '../store/data-dir/files.ts';
import { readJson, writeJson } from '../store/data-dir/json.ts';
import { isLoopback } from '../support/address.ts';

/** What a data directory knows about the name of its site. */
export type KnownName =
  /** Its name. */
  | { readonly kind: 'named'; readonly name: string }
  /** The directory is older than stored names. */
  | { readonly kind: 'unnamed' };

export interface NameFacts {
  readonly mode: string;
  /** Unique in the pool. */
  readonly node: string;
  readonly hostname: string;
  /** Of the registry, without a slash at the end. */
  readonly addresses: readonly string[];
}

const defaultPort = '30100';

/**
 * Returns the default name. If the registry's address means the same machine everywhere, it is the name, and
 * all replicas get the same one. `127.0.0.1`, `reg` or `localhost` may be another machine at each site. There,
 * a single syncer uses its own name. Replicas have to agree, so they use the name in the address, or that of
 * the machine for a loopback address.
 */
export function siteName({ mode, node, hostname, addresses }: NameFacts): string {
  const [address = ''] = [...addresses].sort();
  const { hostname: host, port } = new URL(address);
  const suffix = port === defaultPort || port === '' ? '' : `-${port}`;
  const isUnique = !isLoopback(host) && /[.:]/.test(host);
  if (isUnique) return fitted(host.replaceAll(/[[\]]/g, '') + suffix);
  if (mode === 'single') return fitted(speakable(node));
  return fitted((isLoopback(host) ? speakable(hostname) : host) + suffix);
}

/**
 * Returns the name that the Go syncer would choose: the MD5 of the sorted addresses, joined by
 * commas (go-syncer.md §1).
 */
export function originalName(addresses: readonly string[]): string {
  return hash('md5', [...addresses].sort().join(','), 'hex');
}

const qualities = (
  'amber azure brave bright calm clear coral early fair gentle golden green happy ivory jolly ' +
  'kind lively lucky mellow merry misty noble quick quiet ruby silver steady sunny swift tidy warm wise'
).split(' ');
const things = (
  'bay beacon birch bridge brook canyon cedar cliff cove delta dune fern field forest garden harbor ' +
  'hill island lake maple meadow mesa oak orchard pine pond reef ridge river shore valley willow'
).split(' ');

/** The host name of a container is a hash, so two words replace it. */
function speakable(name: string): string {
  const [first = '', ...rest] = name.split('-');
  if (!/^(?=.*\d)[0-9a-f]{12,64}$/.test(first)) return name;
  const bytes = hash('sha256', first, 'buffer');
  const words = [qualities[(bytes[0] ?? 0) % 32], things[(bytes[1] ?? 0) % 32]];
  return [...words, String((bytes[2] ?? 0) % 100), ...rest].join('-');
}

/** Cuts a name to the limit of the pool's tags. */
function fitted(name: string): string {
  return name.slice(0, 128);
}

/** Reads what a data directory knows; `undefined` if it is new, or has lost its name. */
export function knownName(dataDir: string): KnownName | undefined {
  const name = memberName(dataDir) ?? readJson(dataDir, 'site.json')?.clusterName;
  if (name !== undefined) return { kind: 'named', name };
  const hasLostName = hasDataFile(dataDir, 'site.json') || hasDataFile(dataDir, 'node.json');
  return hasDataFile(dataDir, 'state.db') && !hasLostName ? { kind: 'unnamed' } : undefined;
}

/** Returns the name by which a closed pool knows the site of a data directory. */
export function memberName(dataDir: string): string | undefined {
  try {
    return readJson(dataDir, 'pool.json')?.site;
  } catch {
    // This user may not read it. If it is damaged, the daemon refuses to start.
    return undefined;
  }
}

/** Returns the addresses of the registry that a data directory was last used with, if it knows them. */
export function knownRegistry(dataDir: string): readonly string[] | undefined {
  return readJson(dataDir, 'site.json')?.registry?.addresses;
}

/** Stores the name of the site in the data directory. Throws `data-dir.unusable`. */
export function rememberName(dataDir: string, clusterName: string): void {
  const known = readJson(dataDir, 'site.json');
  if (known?.clusterName !== clusterName)
    writeJson(dataDir, 'site.json', { ...known, clusterName });
}

/**
 * Returns the identity by which peers know the registry. It stays the same while the addresses do, so that peers
 * recognise a site whose data directory was moved to another machine. Otherwise, it becomes `identity`. Throws like
 * `rememberName`.
 */
export function keptIdentity(
  dataDir: string,
  addresses: readonly string[],
  identity: string,
): string {
  const known = readJson(dataDir, 'site.json');
  if (known === undefined) return identity;
  const kept = known.registry;
  if (kept?.addresses.join() === addresses.join()) return kept.identity;
  writeJson(dataDir, 'site.json', { ...known, registry: { addresses, identity } });
  return identity;
}

/** Stores the names of the site that a replica joins, so that its pool takes both for the same site. Throws like `rememberName`. */
export function adoptSite(
  dataDir: string,
  clusterName: string,
  addresses: readonly string[],
  identity: string,
): void {
  writeJson(dataDir, 'site.json', { clusterName, registry: { addresses, identity } });
}
