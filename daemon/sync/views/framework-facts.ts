// What decides whether the frameworks at this site can call a service. monitor/explain/frameworks.ts judges it.

import { frameworkOf, hasPublicKey, serviceCenterKind } from '../../model/frameworks.ts';
import { serviceKeyText, type Service, type ServiceKey } from '../../model/service.ts';
import { isAdopted } from '../../model/stamp.ts';
import type { SyncState } from '../plan/state.ts';
import type { FrameworkFacts } from '../types/rows.ts';

export function frameworkFacts(
  { view, desired, driver }: SyncState,
  key: ServiceKey,
): FrameworkFacts | undefined {
  const scopeOf = driver.builtIn?.scopeOf;
  if (driver.kind !== serviceCenterKind || scopeOf === undefined) return undefined;
  const versions = Array.from(view.versionsOf(serviceKeyText(key)), (local) => ({
    service: local.service,
    isNative: local.madeBy === undefined,
    offers: Array.from(desired.withAliases(local.keyText), ({ peer, service, verdict }) => ({
      site: peer.cluster,
      kind: peer.registryKind,
      isReaddressed: [...local.copies.values()].some(
        ({ instance, stamp }) =>
          stamp.originCluster === peer.cluster &&
          (isAdopted(instance) || instance.instanceId === stamp.originInstance) &&
          (verdict.via !== undefined ||
            verdict.endpoints.length > 0 ||
            local.readdressed?.has(instance.instanceId) === true),
      ),
      service,
    })),
    copyIds: new Set(local.copies.keys()),
  }));
  const scopes = versions.map(({ service }) => scopeOf(service));
  const findsIt = (application: Service): boolean => {
    const { tenant, environment, app } = scopeOf(application);
    return scopes.some(
      (scope) =>
        scope.tenant === tenant &&
        scope.environment === environment &&
        (scope.app === app || scope.otherApps === 'allowed'),
    );
  };
  const applications = [...view.services()]
    .filter(
      ({ service, natives }) =>
        natives.size > 0 && frameworkOf(service) !== undefined && findsIt(service),
    )
    .map(({ service, natives }) => ({ service, hasKey: [...natives.values()].some(hasPublicKey) }));
  return { versions, applications };
}
