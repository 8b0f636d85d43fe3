// The two ways in which a registry has services: derived from their instances, or real ones that it lists.

import { isDeepStrictEqual } from 'node:util';
import { isCanaryService } from '../../model/canary.ts';
import type { Service } from '../../model/service.ts';
import { readServiceStamp } from '../../model/stamp.ts';
import { serviceFrom } from '../codec/service-content.ts';
import type { InstanceRecord, Missing, ServiceRecord } from './cache-records.ts';
import type { Cache } from './cache.ts';
import { copyWaitMs } from './trust.ts';

/** A service has no lease, so its owner gets the longest usual lease of an instance. */
export const serviceLeaseMs = 120_000;

/** Returns what the instances of a derived service say about it. One native instance makes the service native. */
export function deriveService({ key, serviceId, instances }: ServiceRecord<unknown>): Service {
  let best: InstanceRecord<unknown> | undefined;
  for (const each of instances.values()) {
    if (best === undefined || compareAuthority(each, best) < 0) best = each;
  }
  return serviceFrom(key, serviceId, best?.serviceContent, best?.origin);
}

function compareAuthority(left: InstanceRecord<unknown>, right: InstanceRecord<unknown>): number {
  return (
    Number(right.origin === undefined) - Number(left.origin === undefined) ||
    Number(right.serviceContent !== undefined) - Number(left.serviceContent !== undefined) ||
    right.version - left.version ||
    (left.instanceId < right.instanceId ? -1 : 1)
  );
}

/** Follows the real services in a cache, and which of them are missing. */
export class RealServices<Data> {
  readonly missing = new Map<string, Missing<ServiceRecord<Data>>>();
  readonly #cache: Cache<Data>;
  readonly #judgesCopies: boolean;
  /** The last list, while no service has been added since. */
  #comparedIds: ReadonlySet<string> | undefined;
  /** When the last list was requested, and the one before it. */
  #lastListMs = -Infinity;
  #previousListMs = -Infinity;
  /** The number of services in the last list, without the canary's. */
  listed = 0;

  constructor(cache: Cache<Data>, judgesCopies: boolean) {
    this.#cache = cache;
    this.#judgesCopies = judgesCopies;
  }

  /** Adds or updates a service. Returns its record if it is new or has changed. */
  put(service: Service, requestedMs: number): ServiceRecord<Data> | undefined {
    const { serviceId } = service;
    const record =
      this.#cache.serviceRecord(serviceId) ?? this.#cache.addService(serviceId, service);
    const before = record.service;
    if (before === undefined) {
      record.addedMs = requestedMs;
      // The details of a new service may be read after the list that names it was applied.
      record.absentMs = this.#previousListMs;
      this.#comparedIds = undefined;
    }
    record.key = service;
    record.service = service;
    return before === service || isDeepStrictEqual(before, service) ? undefined : record;
  }

  /** Compares the cache with the list of all services. Returns those that are newly missing. */
  compare(ids: ReadonlySet<string>, requestedMs: number): readonly Missing<ServiceRecord<Data>>[] {
    const previousMs = this.#lastListMs;
    this.#previousListMs = previousMs;
    this.#lastListMs = requestedMs;
    if (ids === this.#comparedIds) return [];
    this.#comparedIds = ids;
    this.listed = ids.size;
    const newlyMissing: Missing<ServiceRecord<Data>>[] = [];
    for (const record of this.#cache.services()) {
      const { serviceId, service } = record;
      if (service === undefined) continue;
      if (ids.has(serviceId)) {
        this.missing.delete(serviceId);
        if (isCanaryService(service)) this.listed -= 1;
      } else if (!this.missing.has(serviceId)) {
        const missing = this.#missingOf(record, service, Math.max(previousMs, record.addedMs));
        this.missing.set(serviceId, missing);
        newlyMissing.push(missing);
      }
    }
    return newlyMissing;
  }

  #missingOf(
    item: ServiceRecord<Data>,
    service: Service,
    lastPresentMs: number,
  ): Missing<typeof item> {
    const origin = readServiceStamp(service.properties);
    return {
      item,
      key: item.serviceId,
      leaseMs: origin === undefined ? serviceLeaseMs : copyWaitMs,
      from: this.#judgesCopies ? undefined : origin,
      lastPresentMs,
      deregistered: this.#judgesCopies && isCanaryService(service),
      lossless: false,
      isYoung: false,
    };
  }
}
