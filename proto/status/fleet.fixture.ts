// Managed sites for tests.

import type { ManagedSite } from '../gen/syncer/control/v1/control.ts';
import { siteReport } from './site-report.ts';
import { conditionOf, nowMs, peerOf, stateOf, type Situation } from './state.fixture.ts';

/** Returns a site that is in sync with `hub`, unless its situation says otherwise. */
export function managedOf(name: string, situation: Situation = {}, version = '0.4.0'): ManagedSite {
  const report = siteReport(stateOf({ peers: [peerOf('hub')], ...situation }));
  return {
    name,
    role: 'administrator',
    connected: true,
    seenMs: nowMs,
    trustedSyncers: [],
    report: { ...report, version },
  };
}

export const holding: Situation = {
  peers: [peerOf('hub', { held: 33 })],
  conditions: [conditionOf('held-removals', 'hub')],
};

export const registryDown: Situation = {
  conditions: [conditionOf('registry-unreachable', '10.8.0.5')],
};

export function missing(site: string): Situation {
  return {
    peers: [peerOf(site, { link: 'silent' })],
    conditions: [conditionOf('peer-silent', site)],
  };
}
