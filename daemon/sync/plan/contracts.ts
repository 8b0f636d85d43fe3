// The contracts of a service that a syncer made at a ServiceCenter. Callers need them while it has instances. Without
// instances, they only keep an application's own build from registering. Pure.

import { hasFixedContracts, serviceCenterKind } from '../../model/frameworks.ts';
import type { Service } from '../../model/service.ts';
import type { LocalService } from '../local/local-view.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { Contribution } from './desired.ts';

/** Returns `owner`. If it has no contracts, it gets those of another site, or else those that are here. */
export function withContracts(
  owner: Contribution,
  local: LocalService,
  contributions: readonly Contribution[],
): Contribution {
  const service = completed(owner.service, contributions, local.service.schemas);
  return service === owner.service ? owner : { ...owner, service };
}

/** Returns `service` with its own contracts, or else those of the first site that has some, or else with `kept`. */
export function completed(
  service: Service,
  contributions: Iterable<Contribution>,
  kept: Service['schemas'] = [],
): Service {
  if (service.schemas.length > 0) return service;
  const [other] = [...contributions]
    .filter(
      (each) => each.verdict.included && !each.peer.isClosed && each.service.schemas.length > 0,
    )
    .sort((left, right) => (left.peer.cluster < right.peer.cluster ? -1 : 1));
  const schemas = other?.service.schemas ?? kept;
  return schemas.length === 0 ? service : { ...service, schemas };
}

/** What contracts mean for a service without instances: it goes although a site exports it, or stays although none does. */
export type EmptyService = 'goes' | 'stays' | 'as-usual';

export function whenEmpty(
  { service }: LocalService,
  maker: PeerState | undefined,
  {
    rules,
    isMoving,
    offered,
  }: { rules: CompiledRules; isMoving: boolean; offered: readonly Contribution[] },
): EmptyService {
  if (maker?.registryKind === undefined) return 'as-usual';
  if (maker.registryKind === serviceCenterKind) {
    const comesBack =
      service.schemas.length === 0 || offered.some((each) => each.service.schemas.length > 0);
    // During a move, the next instance may come from a registry without contracts.
    return comesBack && !isMoving && hasFixedContracts(service) ? 'goes' : 'as-usual';
  }
  // Such a registry forgets a service whose provider restarts, and no site could bring its contracts back.
  const isWanted =
    !maker.isClosed &&
    offered.every(({ verdict }) => verdict.included) &&
    rules.importVerdict(service, maker.cluster).included;
  return isWanted && service.schemas.length > 0 ? 'stays' : 'as-usual';
}
