// Answers lookups of other sites about what this site exports.

import { decodeInstance, decodeService } from '../../model/record-codec.ts';
import { instanceRecordKey, splitRecordKey } from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import { namesOf } from '../rules/dubbo-names.ts';
import type { LookupHit } from '../types.ts';
import { ExportLog } from './export-log.ts';
import { originalOf } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';

/**
 * Yields the exported services with this name, `app/name` or id, or all of them for `*`, with their instances, or only the
 * one that was asked for. Other instances are not decoded.
 */
export function* lookupExport(
  log: ExportLog,
  service: string,
  instance: string | undefined,
  asker: 'unknown' | 'own' = 'unknown',
): Iterable<LookupHit> {
  const found = new Map<string, { readonly service: Service; readonly instances: Instance[] }>();
  // Decoding is slow, and whatever has a name has its bytes.
  const name = Buffer.from(service === '*' ? '' : service.slice(service.lastIndexOf('/') + 1));
  for (const { kind, payload, offeredTo } of log.records()) {
    // A service that is offered to some sites only is not shown to just anybody.
    if (kind !== 'service' || (offeredTo !== undefined && asker === 'unknown')) continue;
    if (!Buffer.from(payload.buffer, payload.byteOffset, payload.length).includes(name)) continue;
    const candidate = decodeService(payload);
    if (isNamed(candidate, service))
      found.set(candidate.serviceId, { service: candidate, instances: [] });
  }
  if (found.size === 0) return;
  const [only = '', other] = found.keys();
  const start = other === undefined ? instanceRecordKey({ serviceId: only, instanceId: '' }) : 'i/';
  for (const { key, payload } of log.records()) {
    const ids = key.startsWith(start) ? splitRecordKey(key) : undefined;
    if (ids === undefined || (instance !== undefined && ids.instanceId !== instance)) continue;
    found.get(ids.serviceId)?.instances.push(decodeInstance(payload));
  }
  for (const hit of found.values()) {
    if (instance === undefined || hit.instances.length > 0) yield hit;
  }
}

/**
 * Yields the same of what a site offers to this one, or of our whole export. Unlike an answer to the pool, that
 * includes services that are offered to some sites only.
 */
export function* lookupOffered(
  source: ExportLog | PeerState | undefined,
  service: string,
  instance: string | undefined,
): Iterable<LookupHit> {
  if (source === undefined) return;
  if (source instanceof ExportLog) {
    yield* lookupExport(source, service, instance, 'own');
    return;
  }
  // A site sends a snapshot when it first offers a service to some sites only, and we are current only from its next heartbeat.
  const isArriving = source.streamState === 'connected' && source.health.state === 'healthy';
  if (!source.isCurrent && !isArriving) return;
  for (const { record, unproven, instances: all } of source.services()) {
    if (record === undefined || unproven || !isNamed(record.service, service)) continue;
    const instances = [...all].flatMap(([id, one]) =>
      one.unproven || (instance !== undefined && id !== instance) ? [] : originalOf(one),
    );
    if (instance === undefined || instances.length > 0)
      yield { service: record.service, instances };
  }
}

function isNamed(service: Service, asked: string): boolean {
  if (asked === '*' || asked === service.serviceId) return true;
  return namesOf(service).some((name) => asked === name || asked === `${service.app}/${name}`);
}
