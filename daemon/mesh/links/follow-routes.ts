// Turns routes, which lead to runs of syncers, into one member for each name and one path for each address.

import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { readTags } from '../directory/tags.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { isGenuineMember } from './member-record.ts';
import type { MemberRoute, Network } from './network.ts';

export interface RouteFollower {
  /** `route` is missing if the member was lost. */
  member(member: Member, route: MemberRoute | undefined): void;
  /** The same for the site and RPC address of the member, which replicas behind a load balancer share. */
  address(member: Member, route: MemberRoute | undefined): void;
  /** A site has a route to a run that had none. */
  found(site: string): void;
}

/** Returns a function to stop. */
export function followRoutes(
  network: Network,
  pool: ClosedPool,
  follower: RouteFollower,
): () => void {
  const genuine = new WeakSet<Member>();
  /** By name, as the follower knows them. */
  const known = new Map<string, { readonly member: Member; readonly isRouted: boolean }>();

  /** Of two runs with one name, the earlier one is the original, unless it has just crashed. */
  const bestOf = (matches: (member: Member) => boolean): MemberRoute | undefined => {
    const routes = [...network.routes.best.values()].filter(
      ({ member }) => genuine.has(member) && matches(member),
    );
    return routes.find(({ link, member }) => link.isOpen && !member.hasLeft) ?? routes[0];
  };

  const follow = (changed: Member): void => {
    if (!genuine.has(changed) && isGenuineMember(changed, pool.roster)) genuine.add(changed);
    const before = known.get(changed.node);
    const route = bestOf(({ node }) => node === changed.node);
    const member = route?.member ?? before?.member;
    if (member === undefined) return;
    known.set(member.node, { member, isRouted: route !== undefined });
    const moved = before !== undefined && before.member.rpc !== member.rpc ? [before.member] : [];
    for (const one of [...moved, member]) {
      const isThere = ({ site, rpc }: Member): boolean => site === one.site && rpc === one.rpc;
      // A clone behind another router has the same address, and may have run for longer than the original.
      const shared =
        bestOf((other) => isThere(other) && readTags(other)?.claim !== 'duplicate') ??
        bestOf(isThere);
      follower.address(shared?.member ?? one, shared);
    }
    follower.member(member, route);
    const isNew = before?.isRouted !== true || before.member.id !== member.id;
    if (route !== undefined && isNew) follower.found(member.site);
  };

  const stopRoutes = network.onRoutes((changes) => {
    for (const { before, now } of changes) {
      // Only a forged record changes the name of a run.
      if (before !== undefined && before.member.node !== now?.member.node) follow(before.member);
      if (now !== undefined) follow(now.member);
    }
  });
  // A route may come before the admission of its member.
  const stopAdmissions = pool.onChange(() => {
    for (const { member } of network.routes.best.values()) if (!genuine.has(member)) follow(member);
  });
  return () => {
    stopRoutes();
    stopAdmissions();
  };
}
