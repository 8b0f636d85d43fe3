// Tokens identify scripts and people on other machines. A secret has 256 random bits, and only its hash is stored, so
// the file lets nobody in. With that many bits, a fast hash is enough. The grants of managers are stored, shared
// and withdrawn in the same way, with a member's key in place of a secret.

import { createHash, randomBytes } from 'node:crypto';
import { Emitter } from '../../../proto/system/emitter.ts';
import { isRole, type Role } from '../../../proto/control/roles.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import { hasDataFile } from '../../store/data-dir/files.ts';
import { readJson, type ContentOf } from '../../store/data-dir/json.ts';
import { schemas } from '../../store/data-dir/schemas.ts';
import { StoredFile } from '../../store/data-dir/stored-file.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { Clock } from '../../support/clock.ts';
import { Expiry } from '../../support/expiry.ts';
import type { Logger } from '../../support/logger.ts';
import { revocationOf, RevokedKeys } from './revoked-keys.ts';

export interface Token {
  /** A unique name for people. */
  readonly name: string;
  readonly role: Role;
  readonly createdMs: number;
  /** If missing, it never expires. */
  readonly expiresMs?: number;
  /** It was seen to have expired, so no clock revives it. */
  readonly isOver?: boolean;
  /** It comes from a backup, and may have been withdrawn since. */
  readonly isSuspended?: boolean;
  /** Exact to a minute; missing if it was never used. */
  readonly usedMs?: number;
  /** Who made it. */
  readonly by: Person;
}

/** A role for a member of the pool. `name` is the one that it had then. */
export interface Grant extends Token {
  readonly key: string;
}

const isGrant = (token: Token): token is Grant => 'key' in token;
const isNamed = (token: Token, name: string): boolean => token.name === name && !isGrant(token);

/** Secret scanners recognise a leaked token by this. */
const secretPrefix = 'syncer_';
const formatVersion = 1;
const keptTokens = schemas['tokens.json'];
type Kept = ContentOf<'tokens.json'>;
/** Each takes about 300 bytes. */
const largestCount = 1_000;
/** How many withdrawn tokens are remembered. */
const maxWithdrawn = 10_000;
/** A revoked upgrade key is stored and shared as a withdrawal with this id. */
const keyPrefix = 'upgrade key ';
/** How exactly the last use is known. A lower value writes the file more often. */
const usedWithinMs = 60_000;
/** How far the clock may be behind that of the syncer that made a token. */
const clockToleranceMs = 86_400_000;

type TokenMap = ReadonlyMap<string, Token>;
type Withdrawals = ReadonlyMap<string, Pick<Token, 'expiresMs'>>;

export class Tokens {
  readonly keyCopy: RevokedKeys;
  readonly #file: StoredFile;
  readonly #expiry: Expiry;
  readonly #clock: Clock;
  readonly #changes = new Emitter();
  /** By the hash of their secret. */
  #tokens: TokenMap;
  #withdrawn: Withdrawals;
  /** Names whose withdrawal the disk refused at first. A person repeats the command until it is stored. */
  readonly #unreported = new Set<string>();

  /** Throws `store.unreadable` or `store.newer-version`. */
  constructor(dataDir: string, clock: Clock, logger: Logger) {
    this.#file = new StoredFile(dataDir, 'tokens.json');
    this.#expiry = new Expiry(clock, clockToleranceMs);
    this.#clock = clock;
    const { kept, isDamaged } = readTokens(dataDir, logger);
    this.keyCopy = new RevokedKeys(dataDir, isDamaged);
    this.#tokens = joined(kept);
    const copied = this.keyCopy.keys.map((key) => ({ hash: keyPrefix + key }));
    this.#withdrawn = byHash([...kept.withdrawn, ...copied]);
    if (this.#withdrawn.size > kept.withdrawn.length) this.#save(this.#tokens);
    this.keyCopy.keys = this.revokedKeys;
    this.retryWrites();
  }

  /** Why a withdrawal is not stored, if that is so. */
  get writeError(): string | undefined {
    return this.#file.writeError ?? this.keyCopy.file.writeError;
  }

  /** Stores which tokens have expired, and what the disk has refused. Call it every few seconds. */
  retryWrites(): void {
    const due = [...this.#tokens].filter(([, one]) => one.isOver !== true && this.#isOver(one));
    const marked = due.map(([hash, token]) => [hash, { ...token, isOver: true }] as const);
    if (due.length > 0) this.#save(new Map([...this.#tokens, ...marked]));
    else this.#file.retry();
    this.keyCopy.file.retry();
  }

  /** Called when one was made or withdrawn, here or at another syncer of this site. */
  onChange(listener: () => void): () => void {
    return this.#changes.on(listener);
  }

  /** All tokens. An expired one is listed until another takes its name. */
  get all(): readonly Token[] {
    const nowMs = this.#clock.nowMs();
    // Readers compare the end with the clock, which may have been set back since.
    return [...this.#tokens.values()]
      .filter((token) => !isGrant(token))
      .map((token) =>
        token.isOver === true
          ? { ...token, expiresMs: Math.min(token.expiresMs ?? 0, nowMs) }
          : token,
      );
  }

  /**
   * Makes a token and returns its secret, which nobody can read again. Throws `request.wrong-argument`,
   * `token.exists`, `token.too-many` or `store.unwritable`.
   */
  create(request: { name: string; role: string; forMs: number | undefined; by: Person }): {
    readonly token: Token;
    readonly secret: string;
  } {
    const { name, role, forMs, by } = request;
    if (!/^[\p{L}\p{N}][\p{L}\p{N} ._@-]{0,63}$/u.test(name)) {
      throw wrongArgument('name', name, { key: 'config.expects.token-name' });
    }
    if (!isRole(role)) throw wrongArgument('role', role, 'viewer, operator, administrator');
    if (forMs !== undefined && !(forMs >= 1_000))
      throw wrongArgument('for', String(forMs), '1s or more');
    const nowMs = this.#clock.nowMs();
    const others = [...this.#tokens].filter(([, token]) => !isNamed(token, name));
    if (others.length < this.#tokens.size && this.#find(name)) {
      throw new SyncerError('token.exists', { name });
    }
    if (others.length >= largestCount) {
      throw new SyncerError('token.too-many', { limit: largestCount });
    }
    const secret = secretPrefix + randomBytes(32).toString('base64url');
    const end = forMs === undefined ? {} : { expiresMs: nowMs + forMs };
    const token: Token = { name, role, createdMs: nowMs, ...end, by };
    const tokens = new Map([...others, [hashOf(secret), token]]);
    this.#file.write(textOf(tokens, this.#withdrawn));
    this.#tokens = tokens;
    this.retryWrites();
    this.#tell();
    return { token, secret };
  }

  /** Withdraws a token at once. Throws `token.unknown`, or `store.not-durable`, after which it is withdrawn, too. */
  withdraw(name: string): void {
    if (!this.#withdraw(`token ${name}`, (token) => isNamed(token, name))) {
      throw new SyncerError('token.unknown', { name });
    }
  }

  get grants(): readonly Grant[] {
    return [...this.#tokens.values()].filter(isGrant);
  }

  /** Stores a grant in place of others. Throws `store.unwritable`, after which nothing has changed. */
  grant(grant: Grant, replaced: readonly Token[]): void {
    const { tokens, withdrawn } = this.#without((token) => replaced.includes(token));
    tokens.set(newId(), grant);
    this.#file.write(textOf(tokens, withdrawn));
    this.#save(tokens, withdrawn);
    this.#tell();
  }

  /** Adds grants that are part of a withdrawal, which a full disk must not delay. */
  keep(grants: readonly Grant[]): void {
    const isNew = ({ key, role }: Grant): boolean =>
      !this.grants.some((one) => one.key === key && one.role === role);
    const added = grants.filter(isNew).map((one) => [newId(), one] as const);
    if (added.length > 0) this.#save(new Map([...this.#tokens, ...added]));
  }

  /** Like `withdraw`, for the grants of a site. Throws `manage.no-manager` if there are none. */
  revoke(site: string, grants: readonly Token[]): void {
    if (!this.#withdraw(`manager ${site}`, (token) => grants.includes(token))) {
      throw new SyncerError('manage.no-manager', { site });
    }
  }

  /** With their terms: `stillRevoked` reads them. */
  get revokedKeys(): readonly string[] {
    return [...this.#withdrawn.keys()].flatMap((id) =>
      id.startsWith(keyPrefix) ? id.slice(keyPrefix.length) : [],
    );
  }

  /** It ends with any of these uses of a recovery file. Throws `store.not-durable`, after which it is revoked, too. */
  revokeKey(key: string, until: readonly string[] = []): void {
    const entries = revocationOf(this.revokedKeys, key, until);
    const added = entries.map((entry) => [keyPrefix + entry, {}] as const);
    this.#save(this.#tokens, new Map([...this.#withdrawn, ...added]));
    this.#tell();
    this.#file.confirm();
    this.keyCopy.file.confirm();
  }

  /** Ends the suspension of all tokens, grants and upgrade keys. Throws `store.unwritable` or `store.not-durable`. */
  confirm(): void {
    const tokens = new Map([...this.#tokens].map(([hash, token]) => [hash, confirmed(token)]));
    this.#file.write(textOf(tokens, this.#withdrawn));
    this.#tokens = tokens;
    this.keyCopy.isIncomplete = false;
    this.#tell();
    this.keyCopy.file.confirm();
  }

  /** Returns false if there is nothing to withdraw. */
  #withdraw(subject: string, isGone: (token: Token) => boolean): boolean {
    const { tokens, withdrawn } = this.#without(isGone);
    if (tokens.size === this.#tokens.size && !this.#unreported.has(subject)) return false;
    this.#save(tokens, withdrawn);
    this.#tell();
    this.#unreported.add(subject);
    this.#file.confirm();
    this.#unreported.delete(subject);
    return true;
  }

  #without(isGone: (token: Token) => boolean) {
    const all = [...this.#tokens];
    return {
      tokens: new Map(all.filter(([, token]) => !isGone(token))),
      withdrawn: new Map([...this.#withdrawn, ...all.filter(([, token]) => isGone(token))]),
    };
  }

  /** All valid tokens and withdrawals. Syncers that know the same have the same text. */
  get list(): string {
    const tokens = rowsOf(this.#tokens).filter((one) => this.counts(one));
    const withdrawn = rowsOf(this.#withdrawn).filter(
      ({ expiresMs = Infinity }) => this.#clock.nowMs() < expiresMs,
    );
    return JSON.stringify(keptTokens.parse({ format: formatVersion, ...split(tokens), withdrawn }));
  }

  /** Takes in the list of another syncer of this site. One that is not trusted can add only grants, as a manager can. */
  learn(list: string, isTrusted = true): void {
    const received = keptTokens.safeParse(parsed(list));
    if (!received.success || received.data.format > formatVersion) return;
    const withdrawn = new Map([...this.#withdrawn, ...byHash(received.data.withdrawn)]);
    const tokens = new Map(this.#tokens);
    for (const [hash, token] of joined(received.data)) {
      if (!isTrusted && !isGrant(token)) continue;
      const own = tokens.get(hash);
      const { usedMs = 0 } = token;
      if (own === undefined && this.counts(token)) tokens.set(hash, token);
      if (own === undefined) continue;
      // A list has no suspended tokens, so two restored replicas do not confirm each other.
      const known = isTrusted ? confirmed(own) : own;
      tokens.set(hash, usedMs > (own.usedMs ?? 0) ? { ...known, usedMs } : known);
    }
    for (const hash of withdrawn.keys()) tokens.delete(hash);
    const before = summaryOf(this.#tokens);
    this.#save(tokens, withdrawn);
    if (summaryOf(tokens) !== before) this.#tell();
  }

  /** Returns the id of a secret's token; `undefined` if it was withdrawn, has expired or is unknown. */
  idOf(secret: string): string | undefined {
    const id = hashOf(secret);
    const token = this.get(id);
    if (token === undefined) return undefined;
    const usedMs = this.#clock.nowMs();
    if (usedMs - (token.usedMs ?? 0) > usedWithinMs) {
      this.#save(new Map(this.#tokens).set(id, { ...token, usedMs }));
    }
    return id;
  }

  /** Returns the token as long as it is valid. */
  get(id: string): Token | undefined {
    const token = this.#tokens.get(id);
    return token !== undefined && !isGrant(token) && this.counts(token) ? token : undefined;
  }

  #find(name: string): boolean {
    return this.all.some((token) => token.name === name && this.isInTime(token));
  }

  counts(token: Token): boolean {
    return token.isSuspended !== true && this.isInTime(token);
  }

  /** Whether a token is within its lifetime. */
  isInTime(token: Token): boolean {
    const { createdMs: fromMs, expiresMs: untilMs } = token;
    if (untilMs === undefined) return true;
    return !this.#isOver(token) && !this.#expiry.isEarly({ fromMs, untilMs });
  }

  #isOver({ name, createdMs: fromMs, expiresMs: untilMs, isOver = false }: Token): boolean {
    if (untilMs === undefined) return false;
    return isOver || this.#expiry.isOver(`${name} ${fromMs} ${untilMs}`, { fromMs, untilMs });
  }

  #tell(): void {
    this.#changes.emit();
  }

  /** Takes effect even on a full disk, which must neither delay a withdrawal nor lock anybody out. */
  #save(tokens: TokenMap, withdrawn = this.#withdrawn): void {
    this.#tokens = tokens;
    // Not by their expiry: a clock that is ahead would drop them too early.
    const firstKept = withdrawn.size - maxWithdrawn;
    // A manager must not bring a key back by withdrawing many grants.
    this.#withdrawn = new Map(
      [...withdrawn].filter(([id], at) => at >= firstKept || id.startsWith(keyPrefix)),
    );
    this.#file.save(textOf(this.#tokens, this.#withdrawn));
    this.keyCopy.keys = this.revokedKeys;
  }
}

function newId(): string {
  return randomBytes(16).toString('base64url');
}

function confirmed({ isSuspended: _, ...token }: Token): Token {
  return token;
}

/** Changes when a token comes, goes or is confirmed. */
function summaryOf(tokens: TokenMap): string {
  return rowsOf(tokens)
    .map(({ hash, isSuspended }) => `${hash} ${isSuspended}`)
    .join();
}

function textOf(tokens: TokenMap, withdrawn: Withdrawals): string {
  const kept = {
    format: formatVersion,
    ...split(rowsOf(tokens)),
    // The oldest first, which is the next to be forgotten.
    withdrawn: [...withdrawn].map(([hash, row]) => ({ ...row, hash })),
  };
  return JSON.stringify(keptTokens.parse(kept));
}

function joined({ tokens, managers = [] }: Kept): TokenMap {
  return byHash([...tokens, ...managers]);
}

/** Replicas compare the result by its digest, so its format must not change. */
function split(rows: readonly Token[]) {
  const managers = rows.filter(isGrant);
  return { tokens: rows.filter((row) => !isGrant(row)), ...(managers.length > 0 && { managers }) };
}

function byHash<Row extends { readonly hash: string }>(
  rows: readonly Row[],
): ReadonlyMap<string, Omit<Row, 'hash'>> {
  return new Map(rows.map(({ hash, ...row }) => [hash, row]));
}

function rowsOf<Row extends object>(rows: ReadonlyMap<string, Row>): (Row & { hash: string })[] {
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([hash, row]) => ({ ...row, hash }));
}

function readTokens(dataDir: string, logger: Logger): { kept: Kept; isDamaged: boolean } {
  const exists = hasDataFile(dataDir, 'tokens.json');
  const kept = readJson(dataDir, 'tokens.json', (aside) =>
    logger.error({ aside }, 'the tokens were damaged, and none counts any more: make new ones'),
  );
  if (kept === undefined)
    return { kept: { format: formatVersion, tokens: [], withdrawn: [] }, isDamaged: exists };
  if (kept.format <= formatVersion) return { kept, isDamaged: false };
  const file = dataPath(dataDir, 'tokens.json');
  throw new SyncerError('store.newer-version', { file, found: kept.format, known: formatVersion });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The time of a lookup by hash reveals nothing about the secret. */
function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('base64url');
}
