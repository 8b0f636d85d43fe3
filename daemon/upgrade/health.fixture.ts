// A site on trial, whose facts a test changes.

import { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { WriteCheck } from '../model/canary.ts';
import type { Examined } from './health.ts';

export interface SiteFacts {
  /** `answering`, `none` for a workstation, or why it is unknown. */
  registry: string;
  writes: WriteCheck;
  copies: number;
  hasManager: boolean;
  connected: string[];
  edges: string[];
  /** The status of each other site in the pool. */
  members: Record<string, string>;
  errors: string[];
}

export function examinedSite(given: Partial<SiteFacts> = {}) {
  const facts: SiteFacts = {
    registry: 'answering',
    writes: 'works',
    copies: 0,
    hasManager: false,
    connected: [],
    edges: [],
    members: {},
    errors: [],
    ...given,
  };
  const examined: Examined = {
    checkWrites: async () => facts.writes,
    reachesManager: async () => facts.hasManager,
    async state() {
      const { registry, connected, edges, members, errors } = facts;
      const others = Object.entries(members).map(([cluster, status]) => ({ cluster, status }));
      const links = connected.flatMap((site) => [
        { from: site, to: 'own', state: 'connected' },
        { from: 'own', to: site, state: 'connected' },
      ]);
      return State.fromPartial({
        identity: { cluster: 'own' },
        registry: { kind: registry, state: registry, reason: registry },
        figures: { foreignInstances: facts.copies },
        links: { links },
        peers: { peers: edges.map((cluster) => ({ cluster, dialsOut: true })) },
        members: { members: [{ cluster: 'own', status: 'alive', self: true }, ...others] },
        summary: { conditions: errors.map((code) => ({ code, severity: 'error' })) },
      });
    },
  };
  return { facts, examined };
}
