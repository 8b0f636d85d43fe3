// Tokens identify scripts and people on other machines. A secret has 256 random bits, and only its hash is stored, so
// the file lets nobody in.

import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { isRole, roles, type Role } from '../../proto/control/roles.ts';
import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import { renameWithRetry, replaceFile } from '../../proto/replace-file.ts';
import type { Person } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';

export interface Token {
  /** A unique name for people. */
  readonly name: string;
  readonly role: Role;
  readonly createdMs: number;
  /** If missing, it never expires. */
  readonly expiresMs?: number;
  /** Exact to a minute; missing if it was never used. */
  readonly usedMs?: number;
  /** Who made it. */
  readonly by: Person;
}

/** Secret scanners recognise a leaked token by this. */
const secretPrefix = 'syncer_';
const formatVersion = 1;
const person = z.object({ name: z.string(), via: z.string(), role: z.string() });
const keptTokens = z.object({
  format: z.number(),
  tokens: z.array(
    z.object({
      hash: z.string(),
      name: z.string(),
      role: z.enum(roles),
      createdMs: z.number(),
      expiresMs: z.number().exactOptional(),
      usedMs: z.number().exactOptional(),
      by: person,
    }),
  ),
  /** Kept until they expire, because another syncer of this site may still have them. */
  withdrawn: z
    .array(z.object({ hash: z.string(), expiresMs: z.number().exactOptional() }))
    .default([]),
});
type Kept = z.output<typeof keptTokens>;
/** Each takes about 300 bytes. */
const largestCount = 1_000;
/** How many withdrawn tokens are remembered. */
const mostWithdrawn = 10_000;
/** How exactly the last use is known. A lower value writes the file more often. */
const usedWithinMs = 60_000;

export class Tokens {
  readonly #file: string;
  readonly #clock: Clock;
  readonly #listeners = new Set<() => void>();
  /** By the hash of their secret. */
  #tokens: ReadonlyMap<string, Token>;
  #withdrawn: ReadonlyMap<string, Pick<Token, 'expiresMs'>>;

  /** Throws `store.unreadable` or `store.newer-version`. */
  constructor(file: string, clock: Clock, logger: Logger) {
    this.#file = file;
    this.#clock = clock;
    const { tokens, withdrawn } = readTokens(file, clock, logger);
    this.#tokens = byHash(tokens);
    this.#withdrawn = byHash(withdrawn);
  }

  /** Called when one was made or withdrawn, here or at another syncer of this site. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** All tokens. An expired one is listed until another takes its name. */
  get all(): readonly Token[] {
    return [...this.#tokens.values()];
  }

  /**
   * Makes a token and returns its secret, which nobody can read again. Throws `request.wrong-argument`,
   * `token.exists`, `token.too-many` or `store.unwritable`.
   */
  create(wish: { name: string; role: string; forMs: number | undefined; by: Person }): {
    readonly token: Token;
    readonly secret: string;
  } {
    const { name, role, forMs, by } = wish;
    if (!/^[\p{L}\p{N}][\p{L}\p{N} ._@-]{0,63}$/u.test(name)) {
      throw wrongArgument('name', name, '1 to 64 letters, digits, blanks and . _ @ -');
    }
    if (!isRole(role)) throw wrongArgument('role', role, 'viewer, operator, administrator');
    if (forMs !== undefined && !(forMs >= 1_000))
      throw wrongArgument('for', String(forMs), '1s or more');
    const nowMs = this.#clock.nowMs();
    const others = [...this.#tokens].filter(([, token]) => token.name !== name);
    if (others.length < this.#tokens.size && this.#find(name)) {
      throw new SyncerError('token.exists', { name });
    }
    if (others.length >= largestCount) {
      throw new SyncerError('token.too-many', { limit: largestCount });
    }
    const secret = secretPrefix + randomBytes(32).toString('base64url');
    const end = forMs === undefined ? {} : { expiresMs: nowMs + forMs };
    const token: Token = { name, role, createdMs: nowMs, ...end, by };
    this.#keep(new Map([...others, [hashOf(secret), token]]));
    this.#tell();
    return { token, secret };
  }

  /** Withdraws a token. Throws `token.unknown`, or `store.unwritable`, after which it is still valid. */
  withdraw(name: string): void {
    const left = [...this.#tokens].filter(([, token]) => token.name !== name);
    if (left.length === this.#tokens.size) throw new SyncerError('token.unknown', { name });
    const gone = [...this.#tokens].filter(([, token]) => token.name === name);
    this.#keep(new Map(left), new Map([...this.#withdrawn, ...gone]));
    this.#tell();
  }

  /** All valid tokens and withdrawals. Syncers that know the same have the same text. */
  get list(): string {
    const tokens = rowsOf(this.#tokens).filter((one) => this.counts(one));
    const withdrawn = rowsOf(this.#withdrawn).filter((one) => this.counts(one));
    return JSON.stringify(keptTokens.parse({ format: formatVersion, tokens, withdrawn }));
  }

  /** Takes in the list of another syncer of this site. Throws `store.unwritable`. */
  learn(list: string): void {
    const told = keptTokens.safeParse(parsed(list));
    if (!told.success || told.data.format > formatVersion) return;
    const withdrawn = new Map([...this.#withdrawn, ...byHash(told.data.withdrawn)]);
    const tokens = new Map(this.#tokens);
    for (const [hash, token] of byHash(told.data.tokens)) {
      const own = tokens.get(hash);
      const isNews =
        own === undefined ? this.counts(token) : (token.usedMs ?? 0) > (own.usedMs ?? 0);
      if (isNews) tokens.set(hash, token);
    }
    for (const hash of withdrawn.keys()) tokens.delete(hash);
    const before = [...this.#tokens.keys()].sort().join();
    this.#keep(tokens, withdrawn);
    if ([...tokens.keys()].sort().join() !== before) this.#tell();
  }

  /** Returns the id of a secret's token; `undefined` if it was withdrawn, has expired or is unknown. */
  idOf(secret: string): string | undefined {
    const id = hashOf(secret);
    const token = this.get(id);
    if (token === undefined) return undefined;
    const usedMs = this.#clock.nowMs();
    if (usedMs - (token.usedMs ?? 0) > usedWithinMs) {
      const used = new Map(this.#tokens).set(id, { ...token, usedMs });
      try {
        this.#keep(used);
      } catch {
        // A full disk must not lock anybody out.
        this.#tokens = used;
      }
    }
    return id;
  }

  /** Returns the token as long as it is valid. */
  get(id: string): Token | undefined {
    const token = this.#tokens.get(id);
    return token !== undefined && this.counts(token) ? token : undefined;
  }

  #find(name: string): boolean {
    return this.all.some((token) => token.name === name && this.counts(token));
  }

  counts({ expiresMs }: { readonly expiresMs?: number | undefined }): boolean {
    return expiresMs === undefined || this.#clock.nowMs() < expiresMs;
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }

  /** Stored before it takes effect: after a crash no withdrawn token works again. */
  #keep(tokens: ReadonlyMap<string, Token>, gone = this.#withdrawn): void {
    const running = [...gone].filter(([, token]) => this.counts(token));
    const withdrawn = new Map(running.slice(-mostWithdrawn));
    const rows = { tokens: rowsOf(tokens), withdrawn: rowsOf(withdrawn) };
    const kept = { format: formatVersion, ...rows };
    const text = `${JSON.stringify(keptTokens.parse(kept), undefined, 2)}\n`;
    try {
      replaceFile(this.#file, text);
    } catch (thrown) {
      const reason = thrown instanceof Error ? thrown.message : String(thrown);
      throw new SyncerError('store.unwritable', { file: this.#file, reason }, thrown);
    }
    this.#tokens = tokens;
    this.#withdrawn = withdrawn;
  }
}

function byHash<Row extends { readonly hash: string }>(
  rows: readonly Row[],
): ReadonlyMap<string, Omit<Row, 'hash'>> {
  return new Map(rows.map(({ hash, ...row }) => [hash, row]));
}

function rowsOf<Row extends object>(rows: ReadonlyMap<string, Row>): (Row & { hash: string })[] {
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([hash, row]) => ({ ...row, hash }));
}

/** A damaged file is set aside. Then no token works, which is better than one that was withdrawn. */
function readTokens(file: string, clock: Clock, logger: Logger): Kept {
  const none: Kept = { format: formatVersion, tokens: [], withdrawn: [] };
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (thrown) {
    if (thrown instanceof Error && 'code' in thrown && thrown.code === 'ENOENT') return none;
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    throw new SyncerError('store.unreadable', { file, reason }, thrown);
  }
  const kept = keptTokens.safeParse(parsed(text));
  if (!kept.success) {
    const aside = `${file}.broken-${clock.nowMs()}`;
    renameWithRetry(file, aside);
    logger.error({ aside }, 'the tokens were damaged, and none counts any more: make new ones');
    return none;
  }
  const { format } = kept.data;
  if (format > formatVersion) {
    throw new SyncerError('store.newer-version', { file, found: format, known: formatVersion });
  }
  return kept.data;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The time of a look-up by hash reveals nothing about the secret. */
function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('base64url');
}
