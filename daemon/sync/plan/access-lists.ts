// Lets a service with a blacklist or whitelist have copies only where that list is in force. Pure.

import { isSameAccessList, type Service } from '../../model/service.ts';
import { stampKeys } from '../../model/stamp.ts';
import type { LocalService } from '../local/local-view.ts';
import type { Contribution } from './desired.ts';

/**
 * Returns which copies a contribution may have at a registry that keeps access lists. `present`: those that exist, while
 * the list of their service is brought up to date. `rivals` are all contributions to that service.
 */
export function copiesUnderList(
  { service, peer }: Contribution,
  local: LocalService | undefined,
  rivals: Iterable<Contribution>,
): 'all' | 'present' | 'none' {
  const isSame = (other: { readonly service: Service }) => isSameAccessList(other.service, service);
  // Any of them may create the service.
  if (local === undefined) return [...rivals].every(isSame) ? 'all' : 'none';
  if (isSame(local)) return 'all';
  return local.madeBy === peer.cluster && local.natives.size === 0 ? 'present' : 'none';
}

/** Whether the list of a service of ours has to be written. One that a person has set here stays, unless the origin has one. */
export function isListOutdated(local: Service, wanted: Service): boolean {
  const isCopied = stampKeys.accessList in local.properties;
  if (wanted.accessList === undefined) return isCopied;
  return !isCopied || !isSameAccessList(local, wanted);
}
