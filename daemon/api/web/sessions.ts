// Manages sign-in links and sessions. A link works once and starts a session, which the browser keeps in a
// cookie. Both secrets have 256 random bits. Only their hashes are stored, so that a memory dump or
// the sessions file is of no use to an attacker. Sessions survive a restart, so open pages keep working.

import { createHash, createHmac, randomBytes } from 'node:crypto';
import { createSealing, type Sealing } from '../../config/sealing.ts';
import { removeDataFile } from '../../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../../store/data-dir/json.ts';
import type { Access } from '../auth/auth.ts';
import type { Clock } from '../../support/clock.ts';
import { Expiry } from '../../support/expiry.ts';

/** How long a link is valid. Short, because links stay visible in the terminal. */
const linkValidityMs = 5 * 60_000;
/** How long a session lasts. Limits the risk of a browser that is left open. */
const sessionValidityMs = 12 * 60 * 60_000;
/** Maximum number of links, and of sessions. Then the oldest is removed. Each needs about 300 bytes. */
const maxCount = 1_000;
/** A clock may be corrected by this much without ending the sessions. */
const clockToleranceMs = 600_000;

type Kept = NonNullable<ContentOf<'page-sessions.json'>[string]>;

/** The person of a link or session. */
export type Visitor = Omit<Kept, 'endMs'>;

export interface OpenedSession {
  readonly secret: string;
  readonly validityMs: number;
}

export interface Sessions {
  /** Returns a secret that `open` accepts once, until `expiresMs`. A reusable one lasts as long as a session. */
  makeLink(
    visitor: Visitor,
    isReusable?: boolean,
  ): { readonly secret: string; readonly expiresMs: number };
  /** Starts a session with the secret of a link. Returns undefined if it is used, expired or wrong. */
  open(linkSecret: string): OpenedSession | undefined;
  /** Starts a session for a person whose identity was checked. */
  begin(visitor: Visitor, idToken?: string): OpenedSession;
  /** Returns the person and a unique name for the session, or undefined if there is no such session. */
  find(secret: string): (Access & { readonly name: string }) | undefined;
  /** Ends a session, and returns the ID token that it began with, if any. */
  end(secret: string): string | undefined;
}

/**
 * `mayStill` returns whether the guest still has access. `dataDir` stores the sessions; without it, they end
 * when the daemon stops.
 */
export function createSessions(
  clock: Clock,
  mayStill: (visitor: Visitor) => boolean,
  dataDir?: string,
): Sessions {
  /** Maps the hash of each secret to its link. The oldest is first. */
  const links = new Map<string, Kept>();
  const reusableLinks = new Map<string, Kept>();
  const sessions = new Map<string, Kept>(dataDir === undefined ? [] : readSessions(dataDir));
  const save = (): boolean => dataDir === undefined || writeSessions(dataDir, sessions);
  const expiry = new Expiry(clock, clockToleranceMs);
  const isOver = (hash: string, { endMs }: Kept): boolean => {
    const lifetime = { fromMs: endMs - sessionValidityMs, untilMs: endMs };
    return expiry.isOver(hash, lifetime) || expiry.isEarly(lifetime);
  };
  const remove = (kept: Map<string, Kept>, hash: string): void => {
    if (kept.delete(hash)) expiry.forget(hash);
  };

  const issue = (
    kept: Map<string, Kept>,
    visitor: Visitor,
    validityMs: number,
    idToken?: string,
  ) => {
    const secret = randomBytes(32).toString('base64url');
    const token = idToken === undefined ? {} : { sealedToken: sealingOf(secret).seal(idToken) };
    const expiresMs = clock.nowMs() + validityMs;
    kept.set(hashOf(secret), { ...visitor, ...token, endMs: expiresMs });
    for (const [hash, each] of kept) {
      if (isOver(hash, each) || kept.size > maxCount) remove(kept, hash);
    }
    return { secret, expiresMs };
  };
  const findValid = (kept: ReadonlyMap<string, Kept>, hash: string): Kept | undefined => {
    const found = kept.get(hash);
    return found !== undefined && !isOver(hash, found) && mayStill(found) ? found : undefined;
  };
  const begin = (visitor: Visitor, idToken?: string): OpenedSession => {
    const { secret } = issue(sessions, visitor, sessionValidityMs, idToken);
    save();
    return { secret, validityMs: sessionValidityMs };
  };

  return {
    makeLink(visitor, isReusable = false) {
      return isReusable
        ? issue(reusableLinks, visitor, sessionValidityMs)
        : issue(links, visitor, linkValidityMs);
    },
    open(linkSecret) {
      const hash = hashOf(linkSecret);
      const visitor = findValid(links, hash) ?? findValid(reusableLinks, hash);
      remove(links, hash);
      return visitor === undefined ? undefined : begin(visitor);
    },
    begin,
    find(secret) {
      const name = hashOf(secret);
      const found = findValid(sessions, name);
      if (found === undefined) return undefined;
      return { name, person: found.person, isLive: () => findValid(sessions, name) !== undefined };
    },
    end(secret) {
      const { sealedToken } = sessions.get(hashOf(secret)) ?? {};
      remove(sessions, hashOf(secret));
      // A restart must not bring the session back. Removing a file works even on a full disk.
      if (!save() && dataDir !== undefined) removeDataFile(dataDir, 'page-sessions.json');
      return sealedToken === undefined ? undefined : sealingOf(secret).open(sealedToken);
    },
  };
}

/** Returns the hash of a secret. Lookups by hash do not leak the secret through their timing. */
function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('base64url');
}

/** The key differs from the stored hash, so only the browser's cookie opens what it encrypts. */
function sealingOf(secret: string): Sealing {
  return createSealing(createHmac('sha256', secret).update('id-token').digest());
}

/** Returns the stored sessions, or none if the file cannot be read. People can then sign in again. */
function readSessions(dataDir: string): readonly (readonly [string, Kept])[] {
  const stored = Object.entries(readJson(dataDir, 'page-sessions.json') ?? {});
  return stored.flatMap(([hash, session]) => (session ? [[hash, session] as const] : []));
}

function writeSessions(dataDir: string, sessions: ReadonlyMap<string, Kept>): boolean {
  try {
    writeJson(dataDir, 'page-sessions.json', Object.fromEntries(sessions));
    return true;
  } catch {
    // For example a full disk. The sessions still work, but end when the daemon stops.
    return false;
  }
}
