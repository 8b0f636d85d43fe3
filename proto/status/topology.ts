// Derives the map of sites, replicas and streams from a state. The daemon uses it for `GetTopology`; a page that
// already gets the state needs no further request.

import type { State, Topology, TopologyCluster } from '../gen/syncer/control/v1/control.ts';
import { having } from './conditions.ts';
import { isWorkstation } from './workstation.ts';

/** Returns the topology. Figures that only other sites know are absent. */
export function deriveTopology(state: State): Topology {
  const own = state.identity?.cluster ?? '';
  const sites = new Map<string, TopologyCluster>();
  const siteOf = (name: string): TopologyCluster => {
    const known = sites.get(name);
    if (known !== undefined) return known;
    const made: TopologyCluster = {
      name,
      self: name === own,
      registryKind: name === own ? state.registry?.kind : undefined,
      replicas: [],
      services: undefined,
      instances: undefined,
    };
    sites.set(name, made);
    return made;
  };

  const refused = refusedSites(state);
  if (isWorkstation(state)) {
    for (const name of state.pool?.sites ?? []) siteOf(name);
  } else {
    const ours = siteOf(own);
    ours.services = state.figures?.exportedServices;
    ours.instances = state.figures?.exportedInstances;
  }
  for (const peer of state.peers?.peers ?? []) {
    const site = siteOf(peer.cluster);
    // Until a peer has been heard, its counts are 0 only because nothing is known.
    if (peer.lastHeardMs === undefined) continue;
    if (peer.registryKind !== '') site.registryKind = peer.registryKind;
    // Of a refused export, we have at most a part.
    if (refused.has(peer.cluster)) continue;
    site.services = peer.services;
    site.instances = peer.instances;
  }
  for (const member of state.members?.members ?? []) {
    if (member.cluster === '' || member.workstation === true) continue;
    siteOf(member.cluster).replicas.push({
      node: member.name,
      status: member.status,
      leader: member.self ? state.identity?.role === 'leader' : undefined,
    });
  }
  return {
    nowMs: state.nowMs,
    clusters: [...sites.values()],
    links: state.links?.links ?? [],
    between: {
      links: (state.peers?.peers ?? [])
        .flatMap((peer) => peer.links?.links ?? [])
        .filter(({ from, to }) => from !== own && from !== to && sites.has(from)),
    },
  };
}

function refusedSites({ summary }: State): ReadonlySet<string> {
  const refusals = summary?.conditions.filter(having('siteState', 'refused'));
  return new Set(refusals?.map(({ subject }) => subject));
}
