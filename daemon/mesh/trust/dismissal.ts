// A dismissal is an expulsion after which the machine stops for good, and the other members forget it: its site was
// removed, has a new machine, or goes on without this replica.

import type { Roster } from './roster.ts';
import type { RootId, SiteKey } from './site-key.ts';
import { signStatement, type Expulsion, type Statement } from './statement.ts';

export type Dismissal = NonNullable<Expulsion['dismissal']>;

export type ExpulsionTerms = Pick<
  Expulsion,
  'atMs' | 'removesCopies' | 'dismissal' | 'isAtMachine'
>;

/** Signs the expulsion of each root. The signer may be one of them, and `alongside` then stays valid. */
export function expulsions(
  key: SiteKey,
  roster: Roster,
  roots: readonly RootId[],
  terms: ExpulsionTerms,
  alongside: readonly Statement[] = [],
): readonly Statement[] {
  const sign = (root: RootId, later: readonly Statement[] = []): Statement => {
    // If this ends a recovery key, what its heirs have done so far stays.
    const takeovers = roster.recoveryKeysOf(root).flatMap((one) => one.takeovers);
    const known = [...roster.signedBy(root), ...[...takeovers, ...later].map(({ id }) => id)];
    return signStatement<'expel'>(key, { kind: 'expel', ...terms, root, known });
  };
  const others = roots.filter((root) => root !== key.id).map((root) => sign(root));
  return roots.includes(key.id) ? [...others, sign(key.id, [...alongside, ...others])] : others;
}

export function rootIdsOf(roster: Roster, site: string): readonly RootId[] {
  return roster.rootIds.filter((root) => roster.siteOf(root) === site);
}

/** Returns the other sites that have a syncer which `site` has admitted. */
export function invitedBy(roster: Roster, site: string): readonly string[] {
  return roster.sites
    .filter(({ name }) => name !== site)
    .filter(({ members }) => members.some(({ by }) => roster.siteOf(by) === site))
    .map(({ name }) => name);
}

/** Returns the site of each dismissed node, unless a member has its name now. */
export function dismissedNodes(roster: Roster): ReadonlyMap<string, string> {
  const present = new Set(roster.rootIds.map((root) => roster.admissionOf(root)?.node));
  return new Map(
    [...roster.expelled.values()].flatMap(({ root, dismissal }) => {
      const { node = '', site = '' } = roster.admissionOf(root) ?? {};
      return dismissal === undefined || present.has(node) ? [] : [[node, site] as const];
    }),
  );
}

/**
 * Returns the roots of these replicas, as far as they can be expelled. To version 0.5.0, a site with several
 * roots has its name through the one that has admitted the others. While that version runs, this root must stay if two others do.
 */
export function expellableReplicas(
  roster: Roster,
  own: RootId,
  isMeant: (node: string) => boolean,
  hasOlderMembers: boolean,
): readonly RootId[] {
  const roots = rootIdsOf(roster, roster.siteOf(own) ?? '');
  const meant = roots.filter(
    (root) => root !== own && isMeant(roster.admissionOf(root)?.node ?? ''),
  );
  const staying = roots.filter((root) => !meant.includes(root));
  const signers =
    hasOlderMembers && staying.length > 1
      ? staying.map((root) => roster.admissionOf(root)?.by)
      : [];
  return meant.filter((root) => !signers.includes(root) && roster.rights.mayExpel(own, root));
}
