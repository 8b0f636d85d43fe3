// The paths of the objects that the driver writes, and what the API server's errors mean.

import { failedAs, failedBy, type Failed } from '../../write-failure.ts';
import type { RegistryError, Result } from '../../result.ts';
import type { ObjectName } from './service-id.ts';
import { serviceLabel } from './wire.ts';

type Resource = 'services' | 'endpoints' | 'endpointslices';

export function collectionPath(resource: Resource, namespace: string): string {
  const api = resource === 'endpointslices' ? '/apis/discovery.k8s.io/v1' : '/api/v1';
  return `${api}/namespaces/${namespace}/${resource}`;
}

export function objectPath(resource: Resource, { namespace, name }: ObjectName): string {
  return `${collectionPath(resource, namespace)}/${name}`;
}

/** Returns the path that lists the slices of a Service. */
export function slicesPath({ namespace, name }: ObjectName): string {
  const selector = encodeURIComponent(`${serviceLabel}=${name}`);
  return `${collectionPath('endpointslices', namespace)}?labelSelector=${selector}`;
}

export function isNotFound(result: Result<unknown>): boolean {
  return hasStatus(result, 404);
}

export function isConflict(result: Result<unknown>): boolean {
  return hasStatus(result, 409);
}

function hasStatus(result: Result<unknown>, status: number): boolean {
  return !result.ok && result.error.kind === 'refused' && result.error.status === status;
}

/** The API server rejects a write over a full quota like one without permission. */
export function kubernetesFailure(error: RegistryError, action: string): Failed {
  const failed = failedBy(error, action);
  const isQuota = error.kind === 'refused' && error.message.includes('exceeded quota');
  return isQuota ? failedAs('quota', failed.failure.detail) : failed;
}
