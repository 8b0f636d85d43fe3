// `syncer accept`: a person confirms the machine or the registry that the daemon has refused, or a restore.

import { SyncerError } from '../../proto/errors.ts';
import type { AcceptResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Claim, ClaimStore } from '../mesh/membership/claim.ts';
import type { SameRegistry } from '../registry/same-registry.ts';
import type { Suspension } from './suspension.ts';

export interface AcceptDependencies {
  readonly cluster: string;
  readonly claim: Pick<Claim, 'tag' | 'runningHolder'>;
  readonly claimStore: Pick<ClaimStore, 'setDuplicate'>;
  readonly sameRegistry: Pick<SameRegistry, 'refused' | 'accept'>;
  readonly suspension: Pick<Suspension, 'view' | 'confirm'>;
}

/** Stores the decision, which needs a restart for a site or a registry. Throws `accept.holder-runs`, or what the disk refuses. */
export function accept(deps: AcceptDependencies, dryRun: boolean): AcceptResponse {
  const { cluster, claim, claimStore, sameRegistry, suspension } = deps;
  const isDuplicate = claim.tag === 'duplicate';
  const holder = isDuplicate ? claim.runningHolder() : undefined;
  if (holder !== undefined) throw new SyncerError('accept.holder-runs', { cluster, holder });
  const suspended = suspension.view();
  if (!dryRun) {
    if (suspended !== undefined) suspension.confirm();
    sameRegistry.accept();
    if (isDuplicate) claimStore.setDuplicate(false);
  }
  return {
    site: isDuplicate ? cluster : '',
    registry: sameRegistry.refused ?? '',
    addresses: [],
    suspended,
  };
}
