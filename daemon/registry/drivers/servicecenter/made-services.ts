// Remembers services that this process has created and the feed has not shown yet. They contain
// only later registrations, so a first registration needs no lookup. That saves half of the calls
// of an import.

import { putNewest } from '../../../support/newest.ts';
import type { Tenant } from './options.ts';

/**
 * How many services are remembered at most. If there are more, the oldest are looked up like any
 * other.
 */
const capacity = 20_000;

export interface MadeServices {
  /** Call this after a service was created that did not exist before. */
  made(tenant: Tenant, serviceId: string): void;
  /**
   * Returns true for the first request for an instance of a service that was created here. If
   * another writer has a copy with the same id, the registration renews it, and the feed shows the
   * rest.
   */
  isFirst(tenant: Tenant, serviceId: string, instanceId: string): boolean;
  /** Call this when the feed knows the service. From then on, the feed shows its instances. */
  seen(tenant: Tenant, serviceId: string): void;
}

export function createMadeServices(): MadeServices {
  const services = new Map<string, Set<string>>();
  const keyOf = ({ domain, project }: Tenant, serviceId: string): string =>
    `${domain} ${project} ${serviceId}`;

  return {
    made(tenant, serviceId) {
      putNewest(services, keyOf(tenant, serviceId), new Set(), capacity);
    },
    isFirst(tenant, serviceId, instanceId) {
      const put = services.get(keyOf(tenant, serviceId));
      if (put === undefined || put.has(instanceId)) return false;
      put.add(instanceId);
      return true;
    },
    seen: (tenant, serviceId) => void services.delete(keyOf(tenant, serviceId)),
  };
}
