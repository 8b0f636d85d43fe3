// The order to replace the machine of a site. A member signs it, an invitation carries it, and the admission of the new
// machine shows it to all. So a site can tell the successor that its own manager has ordered from any other new key.

import * as z from 'zod';
import { SyncerError } from '../../../proto/errors.ts';
import type { SignReplacementRequest } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { SiteIdentities } from '../../model/succession.ts';
import type { Roster } from './roster.ts';
import { hasSigned, type RootId, type SiteKey } from './site-key.ts';
import { signedTexts } from './statement.ts';

const orderSchema = z.object({
  kind: z.literal('replace'),
  by: z.string(),
  site: z.string(),
  /** The first key of the site, so that the order ends with its first use. */
  key: z.string(),
  /** The first key of the only site that may admit the new machine. */
  inviter: z.string(),
  /** The mark of the rules in the line. Without it, the new machine starts paused. */
  rules: z.string().optional(),
});

export type Replacement = z.output<typeof orderSchema>;

/** Throws `request.not-found`. */
export function signReplacement(
  signer: SiteKey,
  roster: Roster,
  { site, inviter: via, rulesMark: rules }: SignReplacementRequest,
): string {
  const [key, inviter] = [site, via].map((name) => {
    const identity = roster.identities.get(name);
    if (identity === undefined)
      throw new SyncerError('request.not-found', { kind: 'cluster', name });
    return identity.firstKey;
  });
  const text = JSON.stringify({ kind: 'replace', by: signer.id, site, key, inviter, rules });
  return JSON.stringify({ text, signature: signer.sign(text) });
}

/** Returns `undefined` unless a known root has signed it. */
export function readReplacement(roster: Roster, json: string | undefined): Replacement | undefined {
  const [signed] = signedTexts(json);
  if (signed === undefined) return undefined;
  try {
    const order = orderSchema.parse(JSON.parse(signed.text));
    const root = roster.rootOf(order.by);
    return root && hasSigned(root, signed.text, signed.signature) ? order : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the order of an invitation. Throws `invite.outdated` if its site was replaced or removed since `madeMs`. */
export function requireOpenReplacement(roster: Roster, json: string, madeMs = 0): Replacement {
  const order = readReplacement(roster, json);
  const isRemoved = [...roster.expelled.values()].some(
    ({ root, dismissal, atMs }) =>
      dismissal === 'removed' && atMs > madeMs && roster.admissionOf(root)?.site === order?.site,
  );
  if (order && !isRemoved && roster.identities.get(order.site)?.firstKey === order.key)
    return order;
  throw new SyncerError('invite.outdated');
}

/** Returns the identities of the sites, with the key that each has replaced on the order of a root that `mayOrder`. */
export function withReplacedKeys(
  roster: Roster,
  mayOrder: (root: RootId) => boolean,
): SiteIdentities {
  return new Map(
    [...roster.identities].map(([site, identity]) => {
      const first = roster.admissionOf(identity.firstKey);
      const order = readReplacement(roster, first?.replacement);
      if (first === undefined || order?.site !== first.site) return [site, identity];
      const inviter = roster.identities.get(roster.admissionOf(first.by)?.site ?? '');
      const isOrdered = order.inviter === inviter?.firstKey && mayOrder(order.by);
      return [site, isOrdered ? { ...identity, replacedKey: order.key } : identity];
    }),
  );
}
