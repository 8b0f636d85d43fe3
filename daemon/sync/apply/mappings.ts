// Keeps the stored mapping from origin ids to local ids. No decision reads it: it is an export format, for the original
// syncer and for migrations. The stamps in the registry are the source of truth, so a lost mapping can be rebuilt.

import { leaseSecondsOf } from '../../model/service.ts';
import { isAlias } from '../../model/stamp.ts';
import type { Mapping, MappingStore } from '../../store/ports.ts';
import type { LocalView } from '../local/local-view.ts';
import type { WriteEvent } from './write-event.ts';

export function mapWrite(store: MappingStore, event: WriteEvent): void {
  // The mapping has one copy for each origin.
  if (isAlias(event.type === 'put' ? event.copy : event.copy.instance)) return;
  if (event.type === 'put') {
    const {
      ref,
      copy,
      hash,
      source,
      planned: { contribution },
    } = event;
    store.putMapping({
      cluster: contribution.peer.cluster,
      domain: ref.domain,
      project: ref.project,
      originServiceId: contribution.source.serviceId,
      originInstanceId: source.instanceId,
      serviceId: ref.serviceId,
      instanceId: ref.instanceId,
      hash,
      leaseSeconds: leaseSecondsOf(copy),
    });
  } else if (event.type === 'removed' && !event.wasDuplicate) {
    const { originCluster, originService, originInstance } = event.copy.stamp;
    store.deleteMapping({
      cluster: originCluster,
      originServiceId: originService,
      originInstanceId: originInstance,
    });
  }
}

/** Adds the mappings that the store lacks, and deletes those of copies that are gone. */
export function rebuildMappings(
  store: MappingStore,
  kept: readonly Mapping[],
  view: LocalView,
): void {
  const existing = new Map(kept.map((mapping) => [mappingId(mapping), mapping]));
  for (const { service, copies } of view.services()) {
    for (const { stamp, instance, hash } of copies.values()) {
      if (isAlias(instance)) continue;
      const mapping: Mapping = {
        cluster: stamp.originCluster,
        domain: service.domain,
        project: service.project,
        originServiceId: stamp.originService,
        originInstanceId: stamp.originInstance,
        serviceId: service.serviceId,
        instanceId: instance.instanceId,
        hash,
        leaseSeconds: leaseSecondsOf(instance),
      };
      const id = mappingId(mapping);
      const before = existing.get(id);
      existing.delete(id);
      const same =
        before?.serviceId === mapping.serviceId &&
        before.instanceId === mapping.instanceId &&
        before.hash === hash &&
        before.leaseSeconds === mapping.leaseSeconds;
      if (!same) store.putMapping(mapping);
    }
  }
  for (const mapping of existing.values()) store.deleteMapping(mapping);
}

function mappingId(
  mapping: Pick<Mapping, 'cluster' | 'originServiceId' | 'originInstanceId'>,
): string {
  return [mapping.cluster, mapping.originServiceId, mapping.originInstanceId].join('\n');
}
