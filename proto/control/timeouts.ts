// How long a client waits for the answer to a request. Apart from requests.ts, so that a client starts without its schemas.

import type { ControlMethod, RequestOf } from './requests.ts';
import { defaultTimeoutMs } from './transport.ts';

/** A page can say that the daemon is slow, so it waits at least this long for any answer. */
export const pageTimeoutMs = 60_000;

/** For requests that wait for other machines, read files, or go through all instances. */
const slow = (): number => 60_000;
/** These steps wait for a second daemon, and for all copies to be written or removed. */
const moveTimeoutMs = (): number => 600_000;

/** The requests that need more than the default. */
const timeouts: { readonly [Method in ControlMethod]?: (request: RequestOf<Method>) => number } = {
  why: slow,
  explain: slow,
  planCalls: slow,
  changeCalls: slow,
  getImpact: slow,
  getServiceUse: slow,
  tryAddresses: slow,
  plan: slow,
  previewRules: slow,
  applyRules: slow,
  closeSite: slow,
  getMove: slow,
  startMove: moveTimeoutMs,
  finishMove: moveTimeoutMs,
  cancelMove: moveTimeoutMs,
  query: (request) => request.timeoutMs + slow(),
  leave: ({ forMs }) => (forMs === undefined ? slow() : 1_800_000),
  forceLeave: slow,
  keys: slow,
  listInvitations: slow,
  revokeInvitation: slow,
  joinPool: slow,
  takeOver: slow,
  expel: slow,
  renameSite: slow,
  secure: slow,
  transferLeader: slow,
  removeReplica: slow,
  getReplicaSetup: slow,
  switchToCluster: slow,
  cancelReplicas: slow,
  validateConfig: slow,
  testWebhooks: slow,
  changeDemo: slow,
  applyConfig: slow,
  rollBackConfig: slow,
  restart: slow,
  probeAddress: slow,
  offerUpgrade: slow,
  offerInstaller: slow,
  // A megabyte on a line with 32 kbit/s.
  sendProgram: () => 300_000,
  startUpgrade: () => 300_000,
};

/** Whether a late answer is usual, and so no sign of a slow daemon. */
export function takesLong(method: ControlMethod): boolean {
  return method in timeouts;
}

export function timeoutMsOf<Method extends ControlMethod>(
  method: Method,
  request: RequestOf<Method>,
): number {
  return timeouts[method]?.(request) ?? defaultTimeoutMs;
}
