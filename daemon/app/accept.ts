// `syncer accept`: a person confirms the machine or the registry that the daemon has refused.

import { SyncerError } from '../../proto/errors.ts';
import type { AcceptResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Claim, ClaimStore } from '../mesh/membership/claim.ts';
import type { SameRegistry } from '../registry/same-registry.ts';

export interface AcceptDependencies {
  readonly cluster: string;
  readonly claim: Pick<Claim, 'tag' | 'runningHolder'>;
  readonly claimStore: Pick<ClaimStore, 'setDuplicate'>;
  readonly sameRegistry: Pick<SameRegistry, 'refused' | 'accept'>;
}

/** Stores the decision, which applies after a restart. Throws `accept.holder-runs` or `data-dir.unusable`. */
export function accept(deps: AcceptDependencies, dryRun: boolean): AcceptResponse {
  const { cluster, claim, claimStore, sameRegistry } = deps;
  const isDuplicate = claim.tag === 'duplicate';
  const holder = isDuplicate ? claim.runningHolder() : undefined;
  if (holder !== undefined) throw new SyncerError('accept.holder-runs', { cluster, holder });
  if (!dryRun) {
    sameRegistry.accept();
    if (isDuplicate) claimStore.setDuplicate(false);
  }
  return { site: isDuplicate ? cluster : '', registry: sameRegistry.refused ?? '', addresses: [] };
}
