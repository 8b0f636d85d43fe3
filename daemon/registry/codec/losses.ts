// Returns what a copy loses at a registry that has few fields and keeps the rest in metadata.

import type { Instance, Service } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import type { RegistryDriver } from '../driver.ts';
import { lossesBetween, type FieldRows } from './field-rows.ts';
import { serviceFrom, type ServiceContent } from './service-content.ts';

export interface LossParts {
  normalise(copy: Instance): Instance;
  /** Returns the service content that the copy carries, if any. */
  carried(copy: Instance, service: Service, content: ServiceContent): string | undefined;
}

/** Returns a driver's `losses`, by the tables of its kind. */
export function createLosses(
  { instanceRows, serviceRows }: FieldRows,
  parts: LossParts,
): RegistryDriver['losses'] {
  return (copy, service) => {
    const held = parts.normalise(copy);
    const from = readInstanceStamp(copy.properties)?.originCluster;
    const text = parts.carried(held, service, { from, service });
    return [
      ...lossesBetween('instance', instanceRows, copy, held),
      ...lossesBetween(
        'service',
        serviceRows,
        service,
        serviceFrom(service, service.serviceId, text, undefined),
      ),
    ];
  };
}
