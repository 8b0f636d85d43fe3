// Decides which Services of applications other sites see, and says why the others are left out.

import type { UnexportedService } from '../../../../model/consumer-view.ts';
import { because, type Reason } from '../../../../model/reason.ts';
import type { KubernetesOptions } from '../options.ts';
import { annotatedAddresses, whyNoAddress, type AddressContext } from './outside-address.ts';
import { isSystemService } from '../service-id.ts';
import { objectKey, type ServiceObject } from '../wire.ts';

/** Labels of other tools, for what they have imported from elsewhere. */
const foreignLabels = [
  'consul',
  'fsm-connector-cloud-sourced-service',
  'mirror.linkerd.io/mirrored-service',
  'multicluster.kubernetes.io/service-name',
  'multicluster.kubernetes.io/service-imported',
];

/** The types of Services that should have an address in each mode. */
const typesWithAddress: Readonly<Record<AddressContext['mode'], readonly string[]>> = {
  auto: ['NodePort', 'LoadBalancer'],
  node: ['NodePort', 'LoadBalancer'],
  'load-balancer': ['LoadBalancer'],
  ingress: [],
  pod: ['ClusterIP', 'NodePort', 'LoadBalancer'],
  'auto-or-pod': ['ClusterIP', 'NodePort', 'LoadBalancer'],
};

export interface Selection extends Pick<KubernetesOptions, 'export' | 'namespaces'> {
  readonly labels: readonly (readonly [name: string, value: string])[];
}

/** Returns `undefined` if other sites may see the Service. `hasExport` returns whether it has a ServiceExport. */
export function leftOut(
  service: ServiceObject,
  selection: Selection,
  hasExport: () => boolean,
): UnexportedService | undefined {
  const name = objectKey(service.metadata);
  const reason = whyNotSelected(service, selection, hasExport);
  if (reason !== undefined) return { name, reason, isIntended: true };
  const isAlias = service.spec.type === 'ExternalName' && annotatedAddresses(service) === undefined;
  return isAlias ? { name, reason: because('kubernetes-external-name') } : undefined;
}

/** Whether an option or an annotation keeps an application's Service from other sites. */
export function isDeselected(
  service: ServiceObject,
  selection: Selection,
  hasExport: () => boolean,
): boolean {
  const { key } = whyNotSelected(service, selection, hasExport) ?? {};
  return ![undefined, 'reason.kubernetes-system', 'reason.kubernetes-mirrored'].includes(key);
}

/** Returns the entry of a selected Service without an address. Most Services of a cluster are not meant to have one. */
export function withoutAddress(
  service: ServiceObject,
  selection: Selection,
  context: AddressContext,
): UnexportedService {
  const { metadata, spec } = service;
  const reason = whyNoAddress(service, context);
  const isAskedFor =
    (metadata.annotations.export ?? metadata.annotations.address) !== undefined ||
    selection.export !== 'all' ||
    selection.labels.length > 0;
  const isAddressDue = typesWithAddress[context.mode].includes(spec.type);
  return { name: objectKey(metadata), reason, isInsideOnly: !isAskedFor && !isAddressDue };
}

function whyNotSelected(
  { metadata }: ServiceObject,
  selection: Selection,
  hasExport: () => boolean,
): Reason | undefined {
  const { namespace, annotations, labels } = metadata;
  if (isSystemService(metadata)) return because('kubernetes-system');
  const foreign = foreignLabels.find((label) => labels[label] !== undefined);
  if (foreign !== undefined) return because('kubernetes-mirrored', { label: foreign });
  const value = annotations.export;
  if (value === 'true') return undefined;
  if (value !== undefined) return because('kubernetes-export-off', { value });
  if (selection.export === 'annotated') return because('kubernetes-not-annotated');
  if (selection.export === 'service-export') {
    return hasExport() ? undefined : because('kubernetes-no-service-export');
  }
  if (selection.namespaces.length > 0 && !selection.namespaces.includes(namespace)) {
    return because('kubernetes-other-namespace', { namespace });
  }
  const missing = selection.labels.find(([label, wanted]) => labels[label] !== wanted);
  return missing && because('kubernetes-label-missing', { label: missing.join('=') });
}
