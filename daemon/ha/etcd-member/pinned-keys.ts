// The keys of the replicas in an open pool, where nobody vouches for them. Each replica makes its own, and shows the root
// over gossip. Once etcd has TLS, it holds the list of the first three, which only `syncer replicas forget` shortens.

import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { readTags } from '../../mesh/directory/tags.ts';
import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import {
  makeSiteKey,
  readRoot,
  readSiteKey,
  type Root,
  type RootId,
  type SiteKey,
} from '../../mesh/trust/site-key.ts';
import { ownPrefix } from '../../store/etcd/mapping.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import { maxMembers } from './admission.ts';
import { isTlsMember } from './peers.ts';
import type { SiteKeys } from './site-keys.ts';
import type { Lack } from './tls-migration.ts';

/** By node name. */
type Pins = ReadonlyMap<string, Root>;
type Etcd = Pick<EtcdClient, 'get' | 'commit' | 'members'>;
type Gossip = Pick<GossipPool, 'answer' | 'query'>;

/** One file, so that a replica that loses its list also loses the key by which the others know it. */
interface Stored {
  readonly key: SiteKey;
  readonly pins: Pins;
  /** Set once `pins` is a copy of the list in etcd. Until then, they follow what the replicas show. */
  readonly isFixed: boolean;
}

export interface PinnedKeysOptions {
  readonly node: string;
  /** `etcd` below the data directory. */
  readonly directory: string;
  /** Live replicas of our cluster, including this one. */
  readonly replicas: () => readonly PoolMember[];
}

const fileName = 'keys.json';
const pinsKey = `${ownPrefix}tls/pins`;
const queryName = 'syncer-etcd-root';
const queryTimeoutMs = 1_500;

export class PinnedKeys implements SiteKeys {
  readonly #options: PinnedKeysOptions;
  readonly #own: Root;
  #stored: Stored;
  #gossip: Gossip | undefined;

  private constructor(options: PinnedKeysOptions, stored: Stored) {
    this.#options = options;
    this.#own = parseRoot(stored.key.root);
    this.#stored = { ...stored, pins: this.#withOwn(stored.pins) };
  }

  /** Returns `undefined` if the file is missing or damaged. Throws `data-dir.unusable`. */
  static read(options: PinnedKeysOptions): PinnedKeys | undefined {
    const stored = readStored(path.join(options.directory, fileName));
    return stored && new PinnedKeys(options, stored);
  }

  /** Makes a key. Throws if it cannot be stored. */
  static create(options: PinnedKeysOptions): PinnedKeys {
    const stored = { key: makeSiteKey(), pins: new Map(), isFixed: false };
    writeStored(options.directory, stored);
    return new PinnedKeys(options, stored);
  }

  get root(): RootId {
    return this.#stored.key.id;
  }

  get signer(): SiteKey {
    return this.#stored.key;
  }

  get roots(): readonly Root[] {
    const byId = new Map([...this.#stored.pins.values()].map((root) => [root.id, root]));
    return [...byId.values()].sort((left, right) => (left.id < right.id ? -1 : 1));
  }

  get nodes(): readonly string[] {
    return [...this.#stored.pins.keys()];
  }

  /** The start of the root, for the tags. It proves nothing, but shows without a question that a key has changed. */
  get hint(): string {
    return this.root.slice(0, 8);
  }

  lacks(replica: PoolMember): Lack | undefined {
    const { node, replicas } = this.#options;
    const { pins, isFixed } = this.#stored;
    const { etcdKey, etcdTls } = readTags(replica) ?? {};
    if (etcdTls === true) return undefined;
    if (etcdKey === undefined) return 'version';
    if (replica.name === node) {
      const usesPool = (one: PoolMember) => !pins.has(one.name) && readTags(one)?.etcdTls === true;
      return replicas().some(usesPool) ? 'certificate' : undefined;
    }
    const hasNoRoom = pins.has(replica.name) || pins.size >= maxMembers;
    return isFixed && hasNoRoom && !this.#knows(replica) ? 'key' : undefined;
  }

  /** Whether a running replica has another key than the one that is pinned for its name. */
  isAnother(node: string): boolean {
    const replica = this.#options.replicas().find(({ name }) => name === node);
    return replica !== undefined && this.#stored.pins.has(node) && this.lacks(replica) === 'key';
  }

  needsPlainText(replica: PoolMember): boolean {
    return readTags(replica)?.etcdKey === undefined && !this.#stored.pins.has(replica.name);
  }

  /** Shows our root to the other replicas from now on. */
  attach(gossip: Gossip): void {
    this.#gossip = gossip;
    gossip.answer(queryName, () => (this.#gossip === undefined ? undefined : this.signer.root));
  }

  /** Without an etcd that answers: trusts what the replicas show, unless the list is fixed. Throws if the disk fails. */
  async learn(): Promise<void> {
    if (this.#stored.isFixed) return;
    const shown = await this.#askUnknown();
    this.#keep(new Map([...this.#stored.pins, ...shown]), false);
  }

  /** Gives free places to new replicas, and takes over the list of etcd. Rejects if etcd or the disk fails. */
  async follow(etcd: Etcd): Promise<void> {
    // The order matters: `forget` removes a member before its pin, so the pin of a listed member was not just removed.
    const list = await readList(etcd);
    const members = await etcd.members();
    const isFixed = this.#stored.isFixed || members.some(isTlsMember);
    const pins = new Map(isFixed ? list.pins : []);
    const shown = await this.#askUnknown();
    const names = members.flatMap(({ name }) => (name === '' ? [] : name));
    for (const name of [this.#options.node, ...names, ...shown.keys()]) {
      const isMember = name === this.#options.node || names.includes(name);
      const kept = isMember ? this.#stored.pins.get(name) : undefined;
      const root = this.#stored.isFixed ? (kept ?? shown.get(name)) : (shown.get(name) ?? kept);
      if (root === undefined || pins.has(name)) continue;
      // A member that has got another node name keeps its place.
      const [former] = [...pins].find(([, { id }]) => id === root.id) ?? [];
      if (former !== undefined && isMember && !names.includes(former)) pins.delete(former);
      if (new Set([...pins.keys(), ...names, name]).size <= maxMembers) pins.set(name, root);
    }
    if (isFixed && [...pins.keys()].some((name) => !list.pins.has(name))) await list.replace(pins);
    this.#keep(pins, isFixed);
  }

  /** Deletes the key and the list for good, and answers nobody any more. Throws if the disk fails. */
  discard(): void {
    this.#gossip = undefined;
    rmSync(path.join(this.#options.directory, fileName), { force: true });
  }

  #knows(replica: PoolMember): boolean {
    const pinned = this.#stored.pins.get(replica.name);
    return pinned?.id.startsWith(readTags(replica)?.etcdKey ?? '') === true;
  }

  async #askUnknown(): Promise<Pins> {
    const filterNodes = this.#options.replicas().flatMap((replica) => {
      const { etcdKey, etcdTls } = readTags(replica) ?? {};
      const hasKey = etcdKey !== undefined || etcdTls === true;
      const isOther = replica.name !== this.#options.node;
      return hasKey && isOther && !this.#knows(replica) ? replica.name : [];
    });
    if (filterNodes.length === 0 || this.#gossip === undefined) return new Map();
    const { responses } = await this.#gossip.query(queryName, new Uint8Array(), {
      timeoutMs: queryTimeoutMs,
      filterNodes,
    });
    return new Map(
      responses.flatMap(({ from, payload }) => {
        const root = filterNodes.includes(from) ? readRoot(payload) : undefined;
        return root === undefined ? [] : [[from, root] as const];
      }),
    );
  }

  #withOwn(pins: Pins): Pins {
    return new Map([...pins, [this.#options.node, this.#own]]);
  }

  #keep(pins: Pins, isFixed: boolean): void {
    const before = this.#stored;
    // A late answer undoes neither `discard` nor the fixing of the list.
    if (this.#gossip === undefined || (before.isFixed && !isFixed)) return;
    const next = { key: before.key, pins: this.#withOwn(pins), isFixed };
    if (textOf(next) === textOf(before)) return;
    writeStored(this.#options.directory, next);
    this.#stored = next;
  }
}

/** Returns the replicas that have a pinned key. Rejects if etcd does not answer. */
export async function pinnedNodes(etcd: Pick<Etcd, 'get' | 'commit'>): Promise<readonly string[]> {
  return [...(await readList(etcd)).pins.keys()];
}

/** Frees the place of a replica, after its member is removed. Rejects if etcd does not answer. */
export async function unpin(etcd: Pick<Etcd, 'get' | 'commit'>, node: string): Promise<void> {
  const { pins, replace } = await readList(etcd);
  if (pins.has(node)) await replace(new Map([...pins].filter(([name]) => name !== node)));
}

async function readList(etcd: Pick<Etcd, 'get' | 'commit'>) {
  const { entry } = await etcd.get(pinsKey);
  const unchanged =
    entry === undefined
      ? { key: pinsKey, createdRevision: 0 }
      : { key: pinsKey, changedRevision: entry.changedRevision };
  return {
    pins: parsePins(entry === undefined ? {} : JSON.parse(Buffer.from(entry.value).toString())),
    replace: async (pins: Pins): Promise<void> => {
      const put = { type: 'put', key: pinsKey, value: JSON.stringify(jsonOf(pins)) } as const;
      const { succeeded } = await etcd.commit([unchanged], [put]);
      if (!succeeded) throw new Error('another replica has just changed the pinned keys');
    },
  };
}

function jsonOf(pins: Pins): Record<string, string> {
  const sorted = [...pins].sort(([left], [right]) => (left < right ? -1 : 1));
  return Object.fromEntries(
    sorted.map(([node, { bytes }]) => [node, Buffer.from(bytes).toString('base64')]),
  );
}

function parsePins(json: unknown): Pins {
  const entries = Object.entries(json as Record<string, string>);
  return new Map(entries.map(([node, text]) => [node, parseRoot(Buffer.from(text, 'base64'))]));
}

/** Throws if it is invalid, because leaving a root out would free its place. */
function parseRoot(bytes: Uint8Array): Root {
  const root = readRoot(bytes);
  if (root === undefined) throw new Error('a pinned key is damaged');
  return root;
}

function textOf({ key, pins, isFixed }: Stored): string {
  return JSON.stringify({ secret: key.secret, pins: jsonOf(pins), isFixed }, undefined, 2);
}

function writeStored(directory: string, stored: Stored): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  replaceFile(path.join(directory, fileName), textOf(stored));
}

function readStored(file: string): Stored | undefined {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw new SyncerError('data-dir.unusable', { directory: file, reason: String(error) }, error);
  }
  try {
    const { secret, pins, isFixed } = JSON.parse(text) as Record<string, unknown>;
    return { key: readSiteKey(String(secret)), pins: parsePins(pins), isFixed: isFixed !== false };
  } catch {
    return undefined;
  }
}
