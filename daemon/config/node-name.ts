// The default name of a node, which also names its default data directory. It comes from the host name and the gossip
// address, and a laptop changes both. So the data directory remembers it, and is found again under its old name.

import { readdirSync, statfsSync } from 'node:fs';
import path from 'node:path';
import { hasDataFile } from '../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../store/data-dir/json.ts';
import { schemas } from '../store/data-dir/schemas.ts';
import { bracketed, isWildcard } from '../support/address.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import { findHolders } from './data-dir-lock.ts';
import { knownRegistry } from './site-name.ts';

const defaultPort = 30_190;

export type NodeRecord = ContentOf<'node.json'>;

/** What a daemon is about to start with. */
export type NodeFacts = Omit<NodeRecord, 'name'>;

export interface FoundNode {
  readonly dataDir: string;
  readonly record: NodeRecord;
}

/**
 * Returns the record of a new node. Its name is the host name, followed by the address and port if they are not the
 * defaults: node names must be unique in a pool, but cloned machines share their host name.
 */
export function newNode(facts: NodeFacts): NodeRecord {
  const name = (facts.hostname === '' ? 'syncer' : facts.hostname) + suffixOf(facts.bind);
  return { ...facts, name: name.slice(0, 128) };
}

function suffixOf({ host, port }: NodeFacts['bind']): string {
  return (isWildcard(host) ? '' : `-${host}`) + (port === defaultPort ? '' : `-${port}`);
}

export function folderName(node: string): string {
  const name = node.replaceAll(/[^\w.-]/g, '_');
  return /^\.+$/.test(name) ? `_${name}` : name;
}

/** Returns the node of a data directory, or `undefined` if it has not run on this machine. */
export function knownNode(dataDir: string, facts: NodeFacts): NodeRecord | undefined {
  const stored = readJson(dataDir, 'node.json');
  if (stored?.machineId !== facts.machineId) return undefined;
  const { host, port } = stored.bind;
  const isSame = port === facts.bind.port && (host === facts.bind.host || !isOwnAddress(host));
  return isSame
    ? { ...stored, bind: facts.bind }
    : newNode({ ...facts, hostname: stored.hostname });
}

/** Throws `data-dir.unusable`. */
export function rememberNode(dataDir: string, record: NodeRecord): void {
  const [stored, wanted] = [readJson(dataDir, 'node.json'), schemas['node.json'].parse(record)];
  if (JSON.stringify(stored) === JSON.stringify(wanted)) return;
  writeJson(dataDir, 'node.json', record);
}

/**
 * Returns the default data directory that this daemon used before the host name or its address changed, if there is
 * exactly one. `registry` has the addresses of its registry.
 */
export function findRenamedNode(
  stateRoot: string,
  facts: NodeFacts,
  registry: readonly string[],
): FoundNode | undefined {
  const fallback = path.join(stateRoot, folderName(newNode(facts).name));
  if (readJson(fallback, 'node.json') !== undefined) return undefined;
  const others = subdirectories(stateRoot).filter((dataDir) => dataDir !== fallback);
  const recorded = others.flatMap((dataDir) => recordedNode(dataDir, facts, registry) ?? []);
  // An earlier version may have left a directory under each host name. The recorded one was used last.
  const found =
    recorded.length > 0 || hasDataFile(fallback, 'state.db')
      ? recorded
      : others.flatMap((dataDir) => unrecordedNode(dataDir, facts, registry) ?? []);
  if (found.length === 0) return undefined;
  // A daemon that runs beside this one, for example in a container, keeps its directory.
  const holders = findHolders(stateRoot).filter(({ pid }) => pid !== process.pid);
  const free = found.filter(({ dataDir }) => !holders.some((one) => one.directory === dataDir));
  return free.length === 1 ? free[0] : undefined;
}

function recordedNode(
  dataDir: string,
  facts: NodeFacts,
  registry: readonly string[],
): FoundNode | undefined {
  const [stored, record] = [readJson(dataDir, 'node.json'), knownNode(dataDir, facts)];
  if (stored === undefined || record === undefined) return undefined;
  const folder = path.basename(dataDir);
  const renamed = newNode({ ...facts, hostname: stored.hostname });
  if (folder === folderName(renamed.name)) return { dataDir, record };
  // With another address, it may also be a new site that replaces one that was shut down.
  const isSameSite =
    stored.bind.host === facts.bind.host || hasRegistry(dataDir, registry, stored.bind.host);
  return folder === folderName(record.name) && isSameSite ? { dataDir, record } : undefined;
}

/** A directory of a version before 0.2.0. It names no machine, so the same registry is the only evidence. */
function unrecordedNode(
  dataDir: string,
  facts: NodeFacts,
  registry: readonly string[],
): FoundNode | undefined {
  const folder = path.basename(dataDir);
  const suffix = folderName(suffixOf(facts.bind));
  const hostname = folder.slice(0, folder.length - suffix.length);
  const isOfOther = !folder.endsWith(suffix) || /^desktop$|-(\d+\.){3}\d+$|-\d{5}$/.test(hostname);
  if (isOfOther || readJson(dataDir, 'node.json') !== undefined) return undefined;
  if (!hasRegistry(dataDir, registry) || isOnNetworkDrive(dataDir)) return undefined;
  return { dataDir, record: newNode({ ...facts, hostname }) };
}

/** Whether a data directory was last used with this registry, which may have moved along from `formerHost`. */
function hasRegistry(dataDir: string, registry: readonly string[], formerHost = ''): boolean {
  const before = knownRegistry(dataDir)?.map((address) => URL.parse(address));
  return (
    before?.length === registry.length &&
    registry.every((address, index) => {
      const [was, is] = [before[index], new URL(address)];
      const hasMoved = was?.hostname === bracketed(formerHost) && isOwnAddress(is.hostname);
      return was?.port === is.port && (was.hostname === is.hostname || hasMoved);
    })
  );
}

/** Several machines may share such a directory. The numbers are Linux's for NFS, CIFS and SMB2. */
function isOnNetworkDrive(directory: string): boolean {
  return [0x6969, 0xff534d42, 0xfe534d42].includes(statfsSync(directory).type);
}

function subdirectories(root: string): readonly string[] {
  try {
    return readdirSync(root).map((name) => path.join(root, name));
  } catch {
    // No daemon of this user has ever run.
    return [];
  }
}
