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

export function isForbidden(result: Result<unknown>): boolean {
  return hasStatus(result, 403) && !isDeniedByPolicy(result);
}

/** Admission policies and webhooks choose their own status, so only the message tells. */
export function isDeniedByPolicy(result: Result<unknown>): boolean {
  return !result.ok && result.error.kind === 'refused' && policyPattern.test(result.error.message);
}

const policyPattern =
  /admission webhook ".*" denied the request|ValidatingAdmissionPolicy '.*' .*denied request/;

function hasStatus(result: Result<unknown>, status: number): boolean {
  return !result.ok && result.error.kind === 'refused' && result.error.status === status;
}

/** The API server reports a full quota like a missing permission, and a full address range like a fault of its own. */
export function kubernetesFailure(error: RegistryError, action: string): Failed {
  const failed = failedBy(error, action);
  if (error.kind !== 'refused') return failed;
  const { detail } = failed.failure;
  if (policyPattern.test(error.message)) {
    return failedAs(
      'policy',
      `${detail} (registry.options.addLabels and addAnnotations add what a policy demands)`,
    );
  }
  return /exceeded quota|range is full/.test(error.message) ? failedAs('quota', detail) : failed;
}
