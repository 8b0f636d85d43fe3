// Finds the settings and Services with which copies can harm applications.

import { because, type Reason } from '../../../../model/reason.ts';
import type { AddressRange } from './address-range.ts';
import type { ClusterWatches } from '../cluster-watches.ts';
import { decodeSlice } from '../codec.ts';
import type { ManagedServices } from './managed-services.ts';
import { isOurs } from '../ownership.ts';
import { preferredPlace } from './placement.ts';
import { identityOf } from '../service-id.ts';
import { isOfApplications, type Settings } from '../settings.ts';
import type { View } from '../view.ts';

const maxListed = 5;

interface WarningSources {
  readonly watches: ClusterWatches;
  readonly settings: Settings;
  readonly range: AddressRange;
  readonly managed: ManagedServices;
}

export function createWarnings({
  watches,
  settings,
  range,
  managed,
}: WarningSources): () => readonly Reason[] {
  let ofPlacement: readonly Reason[] | undefined;
  watches.groupChanged.on(() => {
    ofPlacement = undefined;
  });
  return () => {
    ofPlacement ??= placementWarnings(watches.view, settings);
    const [detail] = managed.failures.values();
    return [
      ...ofPlacement,
      ...(range.isUnknown ? [because('kubernetes-range-unknown')] : []),
      ...(detail === undefined
        ? []
        : [because('kubernetes-service-failed', { count: managed.failures.size, detail })]),
    ];
  };
}

/** Returns where Services of ours are, or can appear, among those of applications. */
function placementWarnings(view: View, settings: Settings): readonly Reason[] {
  const { isolate, namespace: chosen, headless } = settings.options;
  const namespace = settings.namespaceOf('{app}');
  const misplaced: string[] = [];
  const neighbours: string[] = [];
  let standsBy = false;
  for (const key of view.groupKeys()) {
    const { service, slices } = view.group(key) ?? {};
    if (service === undefined) continue;
    const { metadata } = service;
    if (isOurs(service)) {
      const preferred = preferredPlace(identityOf(metadata, metadata.annotations).key, settings);
      if (metadata.namespace !== preferred.namespace) misplaced.push(key);
    } else if (metadata.namespace === namespace) neighbours.push(key);
    else if (!isolate && !standsBy) {
      standsBy = [...(slices?.values() ?? [])].some(
        (slice) => decodeSlice(slice)?.origin !== undefined,
      );
    }
  }
  const variables = headless ? 'no' : 'yes';
  const isShared = chosen === undefined || isOfApplications(chosen) || neighbours.length > 0;
  if (!isolate && isShared)
    return [because('kubernetes-shared-namespace', { namespace, variables })];
  return [
    ...(neighbours.length === 0
      ? []
      : [because('kubernetes-neighbours', { namespace, ...listed(neighbours) })]),
    ...(standsBy ? [because('kubernetes-recreates')] : []),
    ...(misplaced.length === 0
      ? []
      : [
          because('kubernetes-misplaced', {
            namespace,
            isolate: String(isolate),
            ...listed(misplaced),
          }),
        ]),
  ];
}

function listed(keys: readonly string[]) {
  const services = keys.slice(0, maxListed).join(', ') + (keys.length > maxListed ? ', …' : '');
  return { count: keys.length, services };
}
