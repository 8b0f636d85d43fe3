// A statement about who belongs to a pool: a text, signed by the root that makes it.

import { hash } from 'node:crypto';
import * as z from 'zod';
import { hasSigned, readRoot, type Root, type RootId, type SiteKey } from './site-key.ts';

const rootId = z.string().regex(/^[0-9a-f]{32}$/);
/** Of a site or a syncer. */
export const maxNameLength = 256;
const name = z.string().min(1).max(maxNameLength);
/** Of the statements that an expulsion lists. */
export const maxListed = 1_000;
const common = { by: rootId, atMs: z.number() };

const payloadSchema = z.discriminatedUnion('kind', [
  /** The syncer `node` of `site`, with this root, belongs to the pool. */
  z.object({
    kind: z.literal('admit'),
    ...common,
    site: name,
    node: name,
    root: z.base64(),
    /** The root's own signature under the name of the site: nobody else can give it another one. */
    consent: z.string().max(200),
    /** The hash of the invitation, from which an inviter that was restored from a backup learns that it is used. */
    invitation: z.string().max(64).optional(),
    /**
     * The root's signature under `successionText`: its site takes the place of the signer's.
     */
    succession: z.string().max(200).optional(),
    /** It is a replica that a manager has invited, and so may be that manager's own machine. */
    isByManager: z.literal(true).optional(),
    /** With `succession`: it is the signer's own site, under a new name. */
    isRename: z.literal(true).optional(),
    /** It has no registry. A member changes that by admitting itself again, with a later date. */
    isWorkstation: z.boolean().optional(),
    /** It may neither invite nor expel other sites (`rights.ts`). */
    isLimited: z.literal(true).optional(),
    /** The root's signature under `replicaText`, without which a limited signer could claim the replica of another site. */
    replicaConsent: z.string().max(200).optional(),
    /** It has joined with a version that enforces limits. */
    knowsLimits: z.literal(true).optional(),
    /** Who has ordered that it takes the place of the site's former machine (`replacement.ts`). */
    replacement: z.string().max(2_000).optional(),
    /** A member that admits itself again announces this key, which can replace it (`recovery.ts`). */
    recoveryKey: rootId.optional(),
    /** With `recoveryKey`: the public key for upgrades in the same file. */
    upgradeKey: z.string().max(100).optional(),
    /** A recovery key has signed it, and the root is its heir. */
    isTakeover: z.literal(true).optional(),
  }),
  /**
   * This root no longer belongs to the pool. Of its own statements only those in `known` still count, whatever date
   * the others carry.
   */
  z.object({
    kind: z.literal('expel'),
    ...common,
    root: rootId,
    known: z.array(rootId).max(maxListed),
    /** No manager has ordered it. Only such an expulsion can end a recovery key. */
    isAtMachine: z.literal(true).optional(),
    /** The expulsions that an heir undoes with its takeover. */
    voids: z.array(rootId).max(maxListed).optional(),
    /** Whether the copies of its instances are removed everywhere at once. */
    removesCopies: z.boolean(),
    /** Why the machine stops for good once it learns of this (`dismissal.ts`). */
    dismissal: z.enum(['removed', 'replaced', 'replica']).optional().catch(undefined),
  }),
  /** From now on everybody needs a certificate and the key. */
  z.object({ kind: z.literal('close'), ...common }),
]);

type Payload = z.output<typeof payloadSchema>;

/** As it is stored and sent. */
export interface SignedText {
  readonly text: string;
  readonly signature: string;
}

interface StatementBase {
  readonly id: string;
  readonly signed: SignedText;
  /** The root that an admission admits. */
  readonly admits: Root | undefined;
}

export type Statement = Payload & StatementBase;

/** Reads statements from JSON; none if it is something else. */
export function signedTexts(json = ''): SignedText[] {
  try {
    return [z.object({ text: z.string(), signature: z.string() }).parse(JSON.parse(json))];
  } catch {
    return [];
  }
}
export type Admission = Extract<Statement, { kind: 'admit' }>;
export type Expulsion = Extract<Statement, { kind: 'expel' }>;
type Unsigned<Kind extends Payload['kind']> = Omit<Extract<Payload, { kind: Kind }>, 'by'>;

const maxTextLength = 64 * 1024;

/** What a root signs to represent a site. */
export function consentText(site: string): string {
  return `speaks for ${site}`;
}

/** What a root signs to succeed the site of another one. */
export function successionText(predecessor: RootId): string {
  return `succeeds ${predecessor}`;
}

/** What a root signs to be a replica of the site of another one. */
export function replicaText(inviter: RootId): string {
  return `is a replica of ${inviter}`;
}

/** Returns the statement, signed with `key`. */
export function signStatement<Kind extends Payload['kind']>(
  key: SiteKey,
  words: Unsigned<Kind>,
): Statement {
  const text = JSON.stringify({ ...words, by: key.id });
  const statement = readStatement({ text, signature: key.sign(text) });
  if (statement === undefined) throw new Error(`no statement: ${text.slice(0, 200)}`);
  return statement;
}

/** Returns the admission of `root`, which is given in binary form. */
export function admission(
  key: SiteKey,
  { root, ...about }: Omit<Unsigned<'admit'>, 'kind' | 'root'> & { root: Uint8Array },
): Statement {
  return signStatement<'admit'>(key, {
    kind: 'admit',
    ...about,
    root: Buffer.from(root).toString('base64'),
  });
}

/** Reads a statement; `undefined` if it is invalid. `isGenuine` checks its signature. */
export function readStatement(signed: SignedText): Statement | undefined {
  const { text, signature } = signed;
  if (text.length > maxTextLength || signature.length > 200) return undefined;
  try {
    const words = payloadSchema.parse(JSON.parse(text));
    const id = hash('sha256', text, 'hex').slice(0, 32);
    const admits = words.kind === 'admit' ? readRoot(Buffer.from(words.root, 'base64')) : undefined;
    if (words.kind === 'admit') {
      const { site, consent, by, succession, replicaConsent } = words;
      const isWanted =
        admits &&
        hasSigned(admits, consentText(site), consent) &&
        (replicaConsent === undefined || hasSigned(admits, replicaText(by), replicaConsent)) &&
        (succession === undefined || hasSigned(admits, successionText(by), succession));
      if (isWanted !== true) return undefined;
    }
    return { ...words, id, signed: { text, signature }, admits };
  } catch {
    return undefined;
  }
}

/** Whether `root` has signed it. */
export function isGenuine({ by, signed }: Statement, root: Root): boolean {
  return root.id === by && hasSigned(root, signed.text, signed.signature);
}
