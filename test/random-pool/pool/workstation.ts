// The workstation of a pool with `hasManager`, and the way of an operation through it.

import { requests, type ControlMethod } from '../../../proto/control/requests.ts';
import type { Console } from './console.ts';

export const workstation = 'ops';
export const allowWorkstation = `managers allow ${workstation} --role admin --yes`;

/** Like an operator, it goes to the machine if the workstation may not do it, or does not get through. */
export async function consoleFor(
  operation: { readonly requests?: readonly ControlMethod[]; readonly isLocal?: boolean },
  local: Console,
  manager: Console | undefined,
): Promise<Console> {
  const isLocal =
    operation.isLocal ?? operation.requests?.some((name) => !requests[name].allowsManagers);
  if (manager === undefined || isLocal === true) return local;
  const { identity } = (await local.read('getState', {})) ?? {};
  if (identity === undefined) return local;
  const { cluster: site, node } = identity;
  const { isOk } = await manager.ask(`managers list --at ${site}/${node}`);
  return isOk ? local.through(manager, { site, node }) : local;
}
