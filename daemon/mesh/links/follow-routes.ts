// Turns routes, which lead to runs of syncers, into one member for each name and one path for each address.

import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { readTags } from '../directory/tags.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { isGenuineMember, provenName } from './member-record.ts';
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
  /** The records whose signature is right, with their proven names. */
  const genuine = new WeakMap<Member, string>();
  const nameOf = (member: Member): string => genuine.get(member) ?? member.node;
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
    if (!genuine.has(changed) && isGenuineMember(changed, pool.roster)) {
      genuine.set(changed, provenName(changed, pool.roster));
    }
    const node = nameOf(changed);
    const before = known.get(node);
    const route = bestOf((other) => nameOf(other) === node);
    const member = route?.member ?? before?.member;
    if (member === undefined) return;
    known.set(node, { member, isRouted: route !== undefined });
    const moved = before !== undefined && before.member.rpc !== member.rpc ? [before.member] : [];
    for (const one of [...moved, member]) {
      const isThere = ({ site, rpc }: Member): boolean => site === one.site && rpc === one.rpc;
      // A clone behind another router has the same address, and may have run for longer than the original.
      const shared =
        bestOf((other) => isThere(other) && readTags(other)?.claim !== 'duplicate') ??
        bestOf(isThere);
      follower.address(shared?.member ?? one, shared);
    }
    // Where gossip reaches it, it is listed already, under the name that it runs with.
    const isListed = node !== member.node && !member.dialsOut && !network.self.dialsOut;
    if (!isListed) follower.member({ ...member, node }, route);
    const isNew = before?.isRouted !== true || before.member.id !== member.id;
    if (route !== undefined && isNew) follower.found(member.site);
  };

  const stopRoutes = network.onRoutes((changes) => {
    for (const { before, now } of changes) {
      if (now !== undefined) follow(now.member);
      const isGone =
        before !== undefined && (now === undefined || nameOf(now.member) !== nameOf(before.member));
      if (isGone) follow(before.member);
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
