// What stays the same about a site through new replicas and new names, and differs for another site under its name. Pure.

import type { SiteIdentities, SiteIdentity } from '../../model/succession.ts';
import type { RootId } from './site-key.ts';
import type { Statement } from './statement.ts';

/** `present` has the site of each root that represents one. The result also has the expelled sites, but no former names. */
export function identitiesOf(
  counted: readonly Statement[],
  present: ReadonlyMap<RootId, string>,
): SiteIdentities {
  const admissions = counted.filter((one) => one.kind === 'admit');
  // Reversed, so that the first admission of each root wins.
  const byRoot = new Map(admissions.toReversed().map((one) => [one.admits?.id, one]));

  /** Follows the admissions back for as long as the site has signed them itself. */
  const trace = (site: string, root: RootId): SiteIdentity => {
    const [roots, renamedFrom] = [[root], [] as string[]];
    for (let at = byRoot.get(root); at !== undefined && !roots.includes(at.by);) {
      const signer = byRoot.get(at.by);
      if (signer === undefined) break;
      if (at.isRename === true && at.succession !== undefined) renamedFrom.push(signer.site);
      else if (signer.site !== at.site) break;
      roots.push(at.by);
      at = signer;
    }
    return { firstKey: roots.at(-1) ?? root, firstName: renamedFrom.at(-1) ?? site, renamedFrom };
  };

  const holders = new Map([
    ...admissions.map(({ site, admits }) => [site, admits?.id ?? ''] as const),
    ...[...present].map(([root, site]) => [site, root] as const),
  ]);
  const traced = new Map([...holders].map(([site, root]) => [site, trace(site, root)]));
  const inUse = new Set(present.values());
  const renames = new Map(
    admissions
      .filter(({ isRename }) => isRename)
      .map(({ site, admits }) => [site, admits?.id ?? '']),
  );
  const rootsByName = Map.groupBy(admissions, ({ site }) => site);
  const identities = [...traced].map(([site, { firstKey, firstName }]) => {
    const earlierKey = rootsByName
      .get(site)
      ?.map(({ admits }) => trace(site, admits?.id ?? '').firstKey)
      .find((key) => key !== firstKey);
    const identity = {
      firstKey,
      ...(earlierKey && { earlierKey }),
      firstName,
      renamedFrom: [] as string[],
    };
    // Former names stay with the name, so that rules still apply to a site that has lost its key and joined again.
    const open = new Map(renames);
    for (let name = site; open.has(name); name = identity.firstName) {
      const earlier = trace(name, open.get(name) ?? '');
      open.delete(name);
      // A former name counts until another key has it.
      const isFree = (one: string): boolean =>
        !inUse.has(one) && traced.get(one)?.firstKey === earlier.firstKey;
      identity.renamedFrom.push(...earlier.renamedFrom.filter(isFree));
      identity.firstName = earlier.firstName;
    }
    return [site, identity] as const;
  });
  const former = new Set(identities.flatMap(([, { renamedFrom }]) => renamedFrom));
  return new Map(identities.filter(([site]) => !former.has(site)));
}

/** Returns a root, and all that have passed their site on to it: as to a replica, by a rename or by a move. */
export function lineageOf(counted: readonly Statement[], root: RootId): ReadonlySet<RootId> {
  const admissions = counted.filter((one) => one.kind === 'admit');
  const firstOf = (id: RootId) => admissions.find(({ admits }) => admits?.id === id);
  const lineage = new Set([root]);
  for (const id of lineage) {
    for (const one of admissions) {
      const { admits, site, succession, by, isByManager } = one;
      // Otherwise a manager of this site could manage the sites that this one manages.
      if (isByManager === true || admits?.id !== id) continue;
      // Anybody can claim the name of a site and admit its root again, so only a first admission makes a replica.
      const isReplica = firstOf(id) === one && firstOf(by)?.site === site;
      if (succession !== undefined || isReplica) lineage.add(by);
    }
  }
  return lineage;
}
