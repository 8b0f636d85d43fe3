// What we write to a Service of ours. It looks as if kubectl had applied it, so that an application's `kubectl apply`
// replaces our ports and labels. Otherwise both would be merged, which the server rejects or which keeps our label.

import type { StringMap } from '../../../../model/service.ts';
import { markForConsulK8s } from '../../../codec/other-tools.ts';
import { prefixed } from '../codec.ts';
import { kubectlManager, ownConfigurationMark } from '../ownership.ts';
import { identityAnnotations, type Identity, type ObjectName } from '../service-id.ts';
import {
  lastAppliedKey,
  manager,
  owner,
  prefix,
  type FieldSet,
  type ManagedFields,
  type Marks,
  type RawMetadata,
  type ServiceObject,
} from '../wire.ts';

/** A Service with all its fields, as the server returns it. */
export interface RawService {
  readonly metadata: RawMetadata;
  readonly spec: object;
}

/** The parts of a Service that follow from its copies. */
export interface ServiceContent {
  readonly spec: object;
  readonly labels: StringMap;
}

export function newService(identity: Identity, content: ServiceContent, marks: Marks): RawService {
  // `kubectl apply` keeps these, so an application that takes over the Service remains the same service.
  const { version: _, ...family } = identityAnnotations(identity);
  const metadata = { ...identity.place, annotations: prefixed(family) };
  return updatedService({ metadata, spec: {} }, content, marks);
}

/** Keeps everything that others have added. */
export function updatedService(
  current: RawService,
  content: ServiceContent,
  marks: Marks,
): RawService {
  const { metadata } = current;
  const before = configurationIn(metadata);
  const { labels, annotations } = marksOf(content, marks);
  return {
    ...current,
    metadata: {
      ...metadata,
      labels: { ...without(metadata.labels, Object.keys(before.labels)), ...labels },
      annotations: {
        ...without(metadata.annotations, Object.keys(before.annotations)),
        ...annotations,
        [lastAppliedKey]: configurationOf(metadata, content, marks),
      },
    },
    spec: { ...current.spec, ...content.spec },
  };
}

/** Returns whether `updatedService` has written this content. */
export function hasContent({ metadata }: ServiceObject, content: ServiceContent, marks: Marks) {
  return metadata.history?.lastApplied === configurationOf(metadata, content, marks);
}

/** Returns whether an earlier version has written a Service, which already leads calls as this content does. */
export function isEarlierWith(
  { metadata, spec }: ServiceObject,
  content: ServiceContent,
  marks: Marks,
): boolean {
  if (metadata.history?.lastApplied !== undefined) return false;
  const wanted = content.spec as Partial<ServiceObject['spec']>;
  const textOf = (ports: ServiceObject['spec']['ports'] = []): string =>
    ports
      .map(({ name, port, protocol }) => `${name} ${port} ${protocol}`)
      .sort()
      .join();
  const added = [content.labels, marks.labels, marks.annotations].flatMap(Object.keys);
  return (
    added.length === 0 &&
    textOf(wanted.ports) === textOf(spec.ports) &&
    (wanted.sessionAffinity === 'ClientIP') === (spec.sessionAffinity === 'ClientIP') &&
    (wanted.ipFamilies ?? spec.ipFamilies).join() === spec.ipFamilies.join()
  );
}

/** Returns the labels and annotations in the last applied configuration of an object. */
export function configurationIn({ annotations }: RawMetadata): Marks {
  try {
    const { metadata } = JSON.parse(annotations?.[lastAppliedKey] ?? '') as RawService;
    return { labels: metadata.labels ?? {}, annotations: metadata.annotations ?? {} };
  } catch {
    return { labels: {}, annotations: {} };
  }
}

/** Returns whether fields that we have written would conflict with `kubectl apply --server-side`. */
export function needsHandover({ metadata }: ServiceObject): boolean {
  const { writers = [] } = metadata.history ?? {};
  return writers.some(({ name, fields }) => name === owner && fields.length > 0);
}

/**
 * Gives our fields to kubectl's field manager, except for the identity. We do not apply under that name, because a
 * server-side apply cannot be limited to a Service that does not exist yet.
 */
export function handedOver(current: RawService): RawService {
  const entries = current.metadata.managedFields ?? [];
  const ours = entries.find((entry) => entry.manager === owner);
  if (ours === undefined) return current;
  const isKubectl = (entry: ManagedFields): boolean =>
    entry.manager === kubectlManager && entry.operation === 'Apply';
  const all = union(entries.find(isKubectl)?.fieldsV1 ?? {}, ours.fieldsV1 ?? {});
  const annotations = all['f:metadata']?.['f:annotations'] ?? {};
  const identity = Object.keys(annotations).filter((key) => key.startsWith(`f:${prefix}`));
  const kept = Object.fromEntries(identity.map((key) => [key, {}]));
  const given = { ...all['f:metadata'], 'f:annotations': without(annotations, identity) };
  const managedFields = [
    ...entries.filter((entry) => entry !== ours && !isKubectl(entry)),
    {
      ...ours,
      manager: kubectlManager,
      operation: 'Apply',
      fieldsV1: { ...all, 'f:metadata': given },
    },
    ...(identity.length === 0
      ? []
      : [{ ...ours, fieldsV1: { 'f:metadata': { 'f:annotations': kept } } }]),
  ];
  return { ...current, metadata: { ...current.metadata, managedFields } };
}

export function without<T>(
  map: Readonly<Record<string, T>> | undefined,
  keys: readonly string[],
): Record<string, T> {
  return Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => !keys.includes(key)));
}

function marksOf(content: ServiceContent, marks: Marks): Marks {
  return {
    labels: { ...marks.labels, ...content.labels, [manager]: owner },
    annotations: { ...marks.annotations, ...markForConsulK8s },
  };
}

function configurationOf({ name, namespace }: ObjectName, content: ServiceContent, marks: Marks) {
  const { labels, annotations } = marksOf(content, marks);
  const marked = { ...annotations, [ownConfigurationMark]: '' };
  const metadata = { name, namespace, labels, annotations: marked };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec: content.spec });
}

function union(left: FieldSet, right: FieldSet): FieldSet {
  const merged = Object.entries(right).map(
    ([key, set]) => [key, union(left[key] ?? {}, set)] as const,
  );
  return { ...left, ...Object.fromEntries(merged) };
}
