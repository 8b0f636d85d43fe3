// This syncer as a member of a closed pool: its key and certificate, the other members, and its statements to them. No
// networking here: that is in `gate.ts` and `exchange.ts`.

import { hash, randomBytes } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { SyncerError } from '../../proto/errors.ts';
import type { JoinRequest, JoinResponse, Knowledge } from '../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock } from '../support/clock.ts';
import { writeCode } from './code.ts';
import { Invitations } from './invitations.ts';
import {
  beginPool,
  readPool,
  writePool,
  type Neighbour,
  type PoolContent,
  type PoolKey,
} from './pool-file.ts';
import { Roster } from './roster.ts';
import {
  hasSigned,
  makeSiteKey,
  pemOf,
  readRoot,
  type IssuedCertificate,
  type RootId,
  type SiteKey,
} from './site-key.ts';
import {
  consentText,
  longestName,
  say,
  type Admission,
  type Expulsion,
  type Statement,
} from './statement.ts';

/** How many gossip keys are kept: the one in use, and older ones that absent members may still have. */
const keysKept = 3;
/** A certificate is renewed at this age, or if it is from the future, because the clock was corrected since. */
const renewAfterMs = 86_400_000;
/** Leaves room for a number within the longest name that gossip accepts. */
const longestNode = 120;
const keyLengths: readonly number[] = [16, 24, 32];

export interface PoolChange {
  /** What was just learned. */
  readonly news: readonly Statement[];
  /** Whether we made these statements ourselves, so that nobody else knows them yet. */
  readonly isOurs: boolean;
}

export interface Invited {
  readonly code: string;
  readonly expiresMs: number;
}

export class ClosedPool {
  readonly site: string;
  readonly roster: Roster;
  /** The statements that were not yet stored when this syncer started. */
  readonly sinceStart: Statement[] = [];
  readonly #dataDir: string;
  readonly #names: Pick<PoolContent, 'node' | 'asked'>;
  readonly #key: SiteKey;
  readonly #clock: Clock;
  readonly #invitations: Invitations;
  readonly #listeners = new Set<(change: PoolChange) => void>();
  #keys: readonly PoolKey[];
  #neighbours: readonly Neighbour[];
  #certificate: IssuedCertificate;
  #own: Neighbour | undefined;
  #hasEnded = false;
  #isSaved = true;

  /** Throws `pool.damaged`. */
  constructor(dataDir: string, clock: Clock) {
    const { content, key } = readPool(dataDir);
    this.site = content.site;
    this.roster = new Roster(content.founder, content.statements);
    this.#dataDir = dataDir;
    this.#names = { node: content.node, asked: content.asked };
    this.#key = key;
    this.#clock = clock;
    this.#invitations = new Invitations(content.invitations);
    this.#keys = content.keys;
    this.#neighbours = content.neighbours;
    this.#certificate = key.issue(clock.nowMs());
  }

  /** Returns the name in the pool of the syncer with this configured name. */
  nodeName(configured: string): string {
    return configured === this.#names.asked ? this.#names.node : configured;
  }

  /** True for exactly one member. */
  get isFirst(): boolean {
    const roots = this.roster.sites.flatMap(({ members }) => members.flatMap(idOf));
    return roots.sort()[0] === this.root;
  }

  get root(): RootId {
    return this.#key.id;
  }

  /** Signs the certificates and messages of this syncer's etcd member. */
  get signer(): Pick<SiteKey, 'issue' | 'sign'> {
    return this.#key;
  }

  /** The gossip keys, beginning with the one in use. */
  get keys(): readonly PoolKey[] {
    return this.#keys;
  }

  get neighbours(): readonly Neighbour[] {
    return this.#neighbours;
  }

  /** Always a valid one: it is renewed in time. */
  get certificate(): IssuedCertificate {
    const nowMs = this.#clock.nowMs();
    if (Math.abs(nowMs - this.#certificate.madeMs) > renewAfterMs) {
      this.#certificate = this.#key.issue(nowMs);
    }
    return this.#certificate;
  }

  /** Who expelled this syncer, and when; `undefined` if it belongs to the pool. */
  get expulsion(): { readonly by: string; readonly atMs: number } | undefined {
    const found = this.roster.expelled.get(this.root);
    return found === undefined ? undefined : { by: this.#nameOf(found.by), atMs: found.atMs };
  }

  /** The TLS settings for a connection with `site`, or with any member of the pool. */
  tls(site?: string): SecureContextOptions {
    const { chain, key } = this.certificate;
    const sites = site === undefined ? this.roster.sites.map(({ name }) => name) : [site];
    const ca = sites.flatMap((name) => this.roster.rootsOf(name).map(pemOf));
    return { minVersion: 'TLSv1.3', cert: chain, key, ca };
  }

  get knowledge(): Knowledge {
    const { digest } = this;
    return { statements: [...this.roster.texts], keys: [...this.#keys], digest };
  }

  /** Equal for two members that know the same. */
  get digest(): string {
    const texts = this.roster.texts.map(({ text }) => text).sort();
    return hash('sha256', JSON.stringify([texts, this.#keys]), 'hex');
  }

  /** Takes in what another member knows. */
  learn({ statements, keys }: Pick<Knowledge, 'statements' | 'keys'>): void {
    const news = this.roster.merge(statements);
    const before = JSON.stringify(this.#keys);
    this.#keys = newestOf([...this.#keys, ...keys]);
    if (news.length > 0 || JSON.stringify(this.#keys) !== before) this.#changed(news, false);
  }

  /** Throws `invite.no-address`. */
  invite(addresses: readonly string[], forMs: number): Invited {
    if (addresses.length === 0) throw new SyncerError('invite.no-address');
    const nowMs = this.#clock.nowMs();
    const expiresMs = nowMs + forMs;
    const secret = this.#invitations.make(expiresMs, nowMs);
    this.#write();
    return { code: writeCode({ addresses, root: this.root, secret }), expiresMs };
  }

  /** Admits a syncer that presents the secret of an invitation. Throws `invite.…`. */
  admit(request: JoinRequest, address: string): JoinResponse {
    const nowMs = this.#clock.nowMs();
    const { site, node, replica } = request;
    const root = readRoot(request.root);
    const isNamed = [site, node].every((name) => name !== '' && name.length <= longestName);
    if (root === undefined || !isNamed || !hasSigned(root, consentText(site), request.consent)) {
      throw new SyncerError('invite.unknown');
    }
    const invitation = this.#invitations.find(request.secret, root.id, address, nowMs);
    // Cloned machines have the same name.
    const names = this.roster.sites.flatMap(({ members }) => members.map((one) => one.node));
    const free = names.includes(node) ? freeName(`${node}-${site}`, names) : node;
    const statement = admission(this.#key, {
      ...{ site, node: free, root: root.bytes, atMs: nowMs, consent: request.consent },
    });
    if (this.roster.siteOf(root.id) === undefined) {
      if (site === this.site && !replica) throw new SyncerError('invite.own-name', { site });
      if (site !== this.site && this.roster.rootsOf(site).length > 0) {
        throw new SyncerError('invite.name-taken', { site });
      }
      this.#invitations.use(invitation, site, root.id);
      this.#say(statement);
    }
    return {
      knowledge: this.knowledge,
      founder: this.roster.founder,
      site: this.site,
      neighbours: [...(this.#own === undefined ? [] : [this.#own]), ...this.#neighbours],
    };
  }

  /**
   * Expels all syncers of a site, and changes the gossip key. Returns the sites that it had invited. Throws
   * `request.not-found` or `pool.expel-itself`.
   */
  expel(site: string, removesCopies: boolean): readonly string[] {
    if (site === this.site) throw new SyncerError('pool.expel-itself', { site });
    const { sites } = this.roster;
    const roots = sites.find(({ name }) => name === site)?.members.flatMap(idOf) ?? [];
    if (roots.length === 0)
      throw new SyncerError('request.not-found', { kind: 'cluster', name: site });
    const atMs = this.#clock.nowMs();
    const expulsions = roots.map((root) =>
      say<'expel'>(this.#key, {
        ...{ kind: 'expel', atMs, root, removesCopies },
        known: [...this.roster.saidBy(root)],
      }),
    );
    this.#keys = newestOf([...this.#keys, newKey((this.#keys[0]?.number ?? 0) + 1)]);
    this.#say(...expulsions);
    return sites
      .filter(({ name }) => name !== site && name !== this.site)
      .filter(({ members }) => members.some(({ by }) => roots.includes(by)))
      .map(({ name }) => name);
  }

  /**
   * Closes the pool: from now on everybody needs a certificate. The gossip key is replaced, because others may have
   * heard the old one.
   */
  close(): void {
    this.#keys = newestOf([...this.#keys, newKey((this.#keys[0]?.number ?? 0) + 1)]);
    this.#say(say<'close'>(this.#key, { kind: 'close', atMs: this.#clock.nowMs() }));
  }

  /** Remembers where the others are, and how they reach this one. */
  see(neighbours: readonly Neighbour[], own: Neighbour | undefined): void {
    this.#own = own;
    const seen = new Set(neighbours.map(({ site }) => site));
    const { expelledSites } = this.roster;
    const away = this.#neighbours.filter(
      ({ site, rpc }) => !seen.has(site) && !expelledSites.includes(site) && rpc !== own?.rpc,
    );
    const known = [...neighbours, ...away];
    if (this.#isSaved && JSON.stringify(known) === JSON.stringify(this.#neighbours)) return;
    this.#neighbours = known;
    this.#save();
  }

  onChange(listener: (change: PoolChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Returns the site of a root, even after its expulsion. */
  siteOfExpelled({ root }: Expulsion): string {
    return this.#nameOf(root);
  }

  #nameOf(root: RootId): string {
    return this.roster.admissionOf(root)?.site ?? root;
  }

  #say(...statements: readonly Statement[]): void {
    this.#changed(this.roster.merge(statements.map(({ signed }) => signed)), true);
  }

  #changed(news: readonly Statement[], isOurs: boolean): void {
    this.#save();
    this.sinceStart.push(...news);
    for (const listener of this.#listeners) listener({ news, isOurs });
  }

  /** This syncer has joined another pool: the files are no longer ours. */
  end(): void {
    this.#hasEnded = true;
  }

  /** Stores everything. If the disk is full, the pool goes on without, and the next `see` tries again. */
  #save(): void {
    try {
      this.#write();
      this.#isSaved = true;
    } catch {
      this.#isSaved = false;
    }
  }

  #write(): void {
    if (this.#hasEnded) return;
    writePool(this.#dataDir, {
      ...{ ...this.#names, site: this.site, founder: this.roster.founder },
      statements: [...this.roster.texts],
      keys: [...this.#keys],
      invitations: this.#invitations.kept,
      neighbours: [...this.#neighbours],
    });
  }
}

export interface Place {
  readonly dataDir: string;
  readonly site: string;
  readonly node: string;
}

export interface Beginning {
  readonly isClosed: boolean;
  /** The gossip key that the members of an open pool already use. */
  readonly gossipKey?: string | undefined;
  /** Of the open pool. */
  readonly neighbours: readonly Neighbour[];
}

/** Founds a pool with this syncer as its only member. */
export function foundPool(
  { dataDir, site, node }: Place,
  { isClosed, gossipKey, neighbours }: Beginning,
  atMs: number,
): void {
  const key = makeSiteKey();
  const consent = key.sign(consentText(site));
  const first = admission(key, { site, node, root: key.root, atMs, consent });
  const closing = isClosed ? [say<'close'>(key, { kind: 'close', atMs })] : [];
  const keys = [gossipKey === undefined ? newKey(0) : { number: 0, key: gossipKey }];
  const statements = [first, ...closing].map(({ signed }) => signed);
  const content: PoolContent = {
    ...{ site, node, asked: node, founder: key.id, statements, keys, invitations: [] },
    neighbours: [...neighbours],
  };
  beginPool(dataDir, content, key);
}

/**
 * Takes up the membership that a pool has given to the owner of `key`; returns all sites. Throws `invite.unknown` if
 * the answer contains none.
 */
export function enterPool(
  { dataDir, site, node }: Place,
  key: SiteKey,
  answer: JoinResponse,
): readonly string[] {
  const { founder, knowledge, neighbours } = answer;
  const roster = new Roster(founder, knowledge?.statements ?? []);
  const keys = newestOf(knowledge?.keys ?? []);
  if (roster.siteOf(key.id) !== site || keys.length === 0) throw new SyncerError('invite.unknown');
  const statements = [...roster.texts];
  const content: PoolContent = {
    ...{ site, asked: node, node: roster.admissionOf(key.id)?.node ?? node },
    ...{ founder, statements, keys: [...keys] },
    ...{ invitations: [], neighbours: [...neighbours] },
  };
  beginPool(dataDir, content, key);
  return roster.sites.map(({ name }) => name);
}

function admission(
  key: SiteKey,
  { root, ...about }: Pick<Admission, 'site' | 'node' | 'atMs' | 'consent'> & { root: Uint8Array },
): Statement {
  return say<'admit'>(key, { kind: 'admit', ...about, root: Buffer.from(root).toString('base64') });
}

/** Returns `wanted`, followed by a number if it is taken. */
function freeName(wanted: string, taken: readonly string[]): string {
  const short = wanted.slice(0, longestNode);
  const others = taken.map((_, at) => `${short}-${at + 2}`);
  return [short, ...others].find((name) => !taken.includes(name)) ?? short;
}

function idOf({ admits }: Admission): readonly RootId[] {
  return admits === undefined ? [] : [admits.id];
}

function newKey(number: number): PoolKey {
  return { number, key: randomBytes(32).toString('base64') };
}

/** The highest number first; if two have the same number, every member chooses the same one. */
function newestOf(keys: readonly PoolKey[]): readonly PoolKey[] {
  const known = new Map(
    keys
      .filter(({ key }) => keyLengths.includes(Buffer.from(key, 'base64').length))
      .map((one) => [`${one.number} ${one.key}`, { number: one.number, key: one.key }]),
  );
  return [...known.values()]
    .sort((a, b) => b.number - a.number || (a.key < b.key ? -1 : 1))
    .slice(0, keysKept);
}
