// The id that a ServiceCenter gives to a service without one. It is the same in all servers
// (servicecenter.md §4).

import { hash } from 'node:crypto';
import type { ServiceKey } from '../../../model/service.ts';

/** Returns the default id, with 40 hex digits. With an empty environment, the key contains `//`. */
export function defaultServiceId(key: ServiceKey): string {
  const { domain, project, environment, app, name, version } = key;
  const path = ['/cse-sr/ms/indexes', domain, project, environment, app, name, version].join('/');
  return hash('sha1', path, 'hex');
}

/**
 * Whether calls can name a service by this id. The server accepts any id, but decodes and cleans a path before it looks
 * for the route.
 */
export function isAddressable(serviceId: string): boolean {
  return !serviceId.includes('/') && serviceId !== '.' && serviceId !== '..';
}
