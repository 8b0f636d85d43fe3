// The only write of a service's properties. ServiceCenter bases it on its cache. If a console has
// damaged that (servicecenter.md §10), the write would delete the service's schema ids permanently.

import type { StringMap } from '../../../model/service.ts';
import type { WriteResult } from '../../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import type { ListedService } from './wire.ts';
import { done, failedAs, tooLarge } from '../../write-failure.ts';
import { failedBy } from './write-failure.ts';

/** Limit of the server for a body (§14), in bytes. */
const limit = 3 * 1024;

/** Replaces the properties of `existing` (read past the cache), unless its schemas would be lost. */
export async function putServiceProperties(
  api: ServiceCenterApi,
  existing: ListedService,
  properties: StringMap,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const what = `change properties of service ${existing.name}`;
  const body = JSON.stringify({ properties });
  const bytes = Buffer.byteLength(body);
  if (bytes > limit) return tooLarge(`${what}: ${bytes} bytes, the registry takes ${limit}`);
  const cached = await api.service(existing, existing.serviceId, false, signal);
  if (!cached.ok) return failedBy(cached.error, what);
  if (cached.value !== undefined && cached.value.schemaIds.length < existing.schemaIds.length) {
    return failedAs(
      'server-error',
      `${what}: a console has emptied the registry's cache of it, and this write would make it ` +
        'lose its schemas; restart the ServiceCenter',
    );
  }
  const path = `/registry/microservices/${encodeURIComponent(existing.serviceId)}/properties`;
  const answer = await api.raw(existing, 'PUT', path, body, signal);
  return answer.kind === 'ok' ? done : failedBy(answer, what);
}
