// Nodes that other users do not let the syncer read. Everything else is still synced. But if the syncer has lost a
// permission that it had, its cache may be stale, and the registry's condition is unknown.

import { errors, ZooKeeperError } from './client/protocol.ts';
import type { Context } from './context.ts';
import { readErrorOf, type ReadFailure } from './failures.ts';

/** Finds the permissions that were lost while no syncer was running, from the instances that the last run exported. */
export function markLostSince(
  { tree, index, contents }: Context,
  exported: readonly string[],
): void {
  const { denied } = tree;
  if (denied.size === 0) return;
  for (const key of exported) {
    const slash = key.indexOf('/');
    const ref = { serviceId: key.slice(0, slash), instanceId: key.slice(slash + 1) };
    if (index.instance(ref) !== undefined) continue;
    for (const path of denied.keys()) if (contents.wouldHold(path, ref)) denied.set(path, true);
  }
}

/** Returns an error if the syncer could once read a node that is denied now. Rules only lead to a warning. */
export function lostPermission({
  tree,
  contents,
  permissionsHelp,
}: Context): ReadFailure | undefined {
  const lost = [...tree.denied].find(
    ([path, wasRead]) => wasRead && !contents.isOfRules(path),
  )?.[0];
  if (lost === undefined) return undefined;
  return readErrorOf(new ZooKeeperError(errors.noAuth, `read ${lost}`), permissionsHelp);
}
