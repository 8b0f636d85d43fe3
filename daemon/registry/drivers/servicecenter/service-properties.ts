// The only write of a service's properties. Without `noCache`, ServiceCenter bases it on its cache. If a console has
// damaged that (servicecenter.md §10), the write would delete the service's schema ids permanently.

import type { StringMap } from '../../../model/service.ts';
import type { WriteResult } from '../../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import type { ListedService } from './wire.ts';
import { done, tooLarge } from '../../write-failure.ts';
import { failedBy } from './write-failure.ts';

/** Limit of the server for a body (§14), in bytes. */
const limit = 3 * 1024;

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
  const path = `/registry/microservices/${encodeURIComponent(existing.serviceId)}/properties?noCache=1`;
  const answer = await api.raw(existing, 'PUT', path, body, signal);
  return answer.kind === 'ok' ? done : failedBy(answer, what);
}
