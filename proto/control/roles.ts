// The role that each request of the control API requires. The daemon enforces it, and the page shows buttons
// accordingly.

import type { ControlServiceService } from '../gen/syncer/control/v1/control.ts';

/** In ascending order: each role includes those before it. */
export const roles = ['viewer', 'operator', 'administrator'] as const;

export type Role = (typeof roles)[number];

export type ControlMethod = keyof typeof ControlServiceService;

/**
 * A viewer can read everything but secrets. An operator can pause synchronisation and make decisions. An
 * administrator can change the configuration and the members, and read keys. Requests that read files or connect to
 * addresses given by the caller are for administrators, too.
 */
export const neededRoles: Readonly<Record<ControlMethod, Role>> = {
  getVersion: 'viewer',
  getState: 'viewer',
  watchState: 'viewer',
  getTopology: 'viewer',
  listServices: 'viewer',
  listInstances: 'viewer',
  getInstance: 'viewer',
  explain: 'viewer',
  why: 'viewer',
  suggest: 'viewer',
  plan: 'viewer',
  listDifferences: 'viewer',
  listHeld: 'viewer',
  approve: 'operator',
  keep: 'operator',
  pause: 'operator',
  resume: 'operator',
  stopWaiting: 'operator',
  closeSite: 'administrator',
  listMembers: 'viewer',
  query: 'viewer',
  leave: 'administrator',
  forceLeave: 'operator',
  keys: 'administrator',
  invite: 'administrator',
  joinPool: 'administrator',
  expel: 'administrator',
  secure: 'administrator',
  getCluster: 'viewer',
  transferLeader: 'operator',
  removeReplica: 'administrator',
  listActivity: 'viewer',
  listIncidents: 'viewer',
  streamLogs: 'viewer',
  runDiagnostics: 'viewer',
  getConfig: 'viewer',
  validateConfig: 'administrator',
  applyConfig: 'administrator',
  rollBackConfig: 'administrator',
  whoAmI: 'viewer',
  listTokens: 'administrator',
  createToken: 'administrator',
  withdrawToken: 'administrator',
  makeUiLink: 'viewer',
  shutdown: 'administrator',
  restart: 'administrator',
  accept: 'administrator',
  probeAddress: 'administrator',
};

export function isRole(text: string): text is Role {
  return (roles as readonly string[]).includes(text);
}

/** Whether `role` includes `needed`. An unknown role includes nothing. */
export function suffices(role: string, needed: Role): boolean {
  return isRole(role) && roles.indexOf(role) >= roles.indexOf(needed);
}
