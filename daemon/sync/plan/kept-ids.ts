// Which copies have the id of their original: those whose public key a provider looks up by it (model/frameworks.ts).

import { frameworkOf, hasPublicKey } from '../../model/frameworks.ts';
import { RecordError } from '../../model/record-codec.ts';
import type { LocalService } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { Contribution } from './desired.ts';

/** Held removals and leases know a copy by its id alone, so only a UUID is kept. */
const uuid = /^[\da-f-]{32,36}$/;
const withKey = new WeakMap<PeerInstance, boolean>();

export function needsOwnId({ exported, aliasOf }: Contribution, source: PeerInstance): boolean {
  if (frameworkOf(exported)?.keyProperty === undefined || aliasOf !== undefined) return false;
  try {
    const needs =
      withKey.get(source) ?? (uuid.test(source.instanceId) && hasPublicKey(originalOf(source)));
    withKey.set(source, needs);
    return needs;
  } catch (error) {
    if (error instanceof RecordError) return false;
    throw error;
  }
}

/** An application that changes its registry takes its id along, so two sites may have that id for a while. */
export function isIdFree(
  own: Contribution,
  { instanceId }: PeerInstance,
  local: LocalService | undefined,
  contributions: Iterable<Contribution>,
): boolean {
  const holder = local?.copies.get(instanceId)?.stamp;
  if (holder !== undefined) {
    return (
      holder.originCluster === own.peer.cluster && holder.originService === own.source.serviceId
    );
  }
  for (const { source } of contributions) {
    if (source !== own.source && source.instances.has(instanceId)) return false;
  }
  return local?.natives.has(instanceId) !== true;
}
