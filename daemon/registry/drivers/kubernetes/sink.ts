// Writes copies. Each copy has its own slice, so that a write never affects another one.

import type { Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { ImpliedServices, InformerContext, Put, Sink } from '../../assemble.ts';
import type { InstanceRef } from '../../driver.ts';
import { done, failedAs, tooLarge } from '../../write-failure.ts';
import type { Result } from '../../result.ts';
import { isConflict, isNotFound, kubernetesFailure, objectPath, slicesPath } from './api.ts';
import type { Client } from './client.ts';
import { decodeSlice, sliceNameOf } from './codec.ts';
import { putCopy, type CopyWriterOptions } from './copy-writer.ts';
import type { OwnerLease } from './owner-lease.ts';
import { isOurs } from './ownership.ts';
import type { Placement } from './services/placement.ts';
import type { Relocation } from './services/relocation.ts';
import { identityOf, locate, parseServiceId, serviceIdOf, type ObjectName } from './service-id.ts';
import { deleteSlice } from './slice-writer.ts';
import type { Group } from './view.ts';
import { objectKey, serviceShape, sliceShape, type SliceObject } from './wire.ts';

/** Each copy is sent to every node of the cluster. */
const maxCopyBytes = 16_384;

/** What has the id of a copy, or makes a service exist. Unless it has both fields, it belongs to somebody else. */
export interface Registration {
  /** Missing for the pod, node or Service of an application. */
  readonly slice?: SliceObject;
  readonly instance?: Instance | undefined;
}

export interface SinkOptions extends CopyWriterOptions {
  readonly informer: Pick<InformerContext, 'current'>;
  readonly placement: Placement;
  readonly relocation: Relocation;
  readonly ownerLease: OwnerLease;
}

export function createSink(options: SinkOptions): Sink<Registration> {
  const { client, watches, settings, managed, ownerLease, relocation } = options;
  const { view } = watches;

  const watchedSlice = (ref: InstanceRef): SliceObject | undefined => {
    const name = sliceOf(ref);
    return watches.slices(name.namespace)?.get(objectKey(name));
  };

  const getSlice = async (
    ref: InstanceRef,
    signal: AbortSignal,
  ): Promise<Result<SliceObject | undefined>> => {
    const path = objectPath('endpointslices', sliceOf(ref));
    const found = await client.call('GET', path, undefined, signal);
    if (isNotFound(found)) return { ok: true, value: undefined };
    return found.ok ? { ok: true, value: sliceShape.parse(found.value) } : found;
  };

  /** Without a slice, only a native can have the id. A copy in the view has then been deleted. */
  const registrationsOf = (ref: InstanceRef, slice: SliceObject | undefined): Registration[] => {
    if (slice !== undefined) return [{ slice, instance: decodeSlice(slice)?.instance }];
    const instance = view.instance(ref.serviceId, ref.instanceId);
    const isNative = instance !== undefined && readInstanceStamp(instance.properties) === undefined;
    return isNative ? [{ instance }] : [];
  };

  const putSlice = ({ copy, service, existing }: Put<Registration>, signal: AbortSignal) =>
    relocation.write(locate(copy.serviceId), signal, () =>
      putCopy(options, copy, service?.text, existing?.slice, signal),
    );

  return {
    services: createServices(options),
    leases: {
      isOwner: (signal) => ownerLease.isOwner(signal),
      covers: ({ slice }) => slice !== undefined && settings.isOwn(slice),
    },
    failedBy: kubernetesFailure,
    decode: ({ instance }) => instance,

    validate(copy) {
      const bytes = Buffer.byteLength(JSON.stringify(copy));
      if (bytes <= maxCopyBytes) return undefined;
      return tooLarge(`${copy.instanceId} takes ${bytes} bytes; a slice may take ${maxCopyBytes}`);
    },

    async get(ref, signal) {
      const slice = await getSlice(ref, signal);
      return slice.ok ? { ok: true, value: registrationsOf(ref, slice.value) } : slice;
    },

    // If the watch lacks a slice that exists, the server rejects a put, but nothing would correct a skipped deletion.
    peek(ref, intent) {
      const slice = watchedSlice(ref);
      return slice === undefined && intent !== 'put' ? undefined : registrationsOf(ref, slice);
    },

    async read(ref, signal) {
      const slice = await getSlice(ref, signal);
      if (!slice.ok) return slice;
      if (slice.value !== undefined) return { ok: true, value: decodeSlice(slice.value)?.instance };
      const group = await getGroup(client, locate(ref.serviceId).place, signal);
      if (!group.ok) return group;
      const found = view
        .decode(group.value)
        .instances.find(
          ({ serviceId, instanceId }) =>
            serviceId === ref.serviceId && instanceId === ref.instanceId,
        );
      return { ok: true, value: found };
    },

    async put(put, signal) {
      // A rewrite does not show that the engine still writes here, so it must not take the Lease from another process.
      if (put.intent === 'rewrite') return putSlice(put, signal);
      managed.activate();
      const written = await putSlice(put, signal);
      if (written === 'unchanged' || (written !== 'overtaken' && written.ok))
        ownerLease.renewIfDue();
      return written;
    },

    async delete({ slice }, _ref, signal) {
      if (slice === undefined) return done;
      const deleted = await deleteSlice(options, slice, signal);
      signal.throwIfAborted();
      return isConflict(deleted) ? 'overtaken' : deleted;
    },

    async renew(refs, signal) {
      if (!options.informer.current) {
        const [scope = ''] = settings.scopes;
        const path = `/apis/discovery.k8s.io/v1${scope}/endpointslices?limit=1`;
        const answer = await client.call('GET', path, undefined, signal);
        if (!answer.ok) return answer;
      }
      managed.activate();
      ownerLease.renewIfDue();
      const missing: InstanceRef[] = [];
      for (const ref of refs) {
        const slice = parseServiceId(ref.serviceId) && watchedSlice(ref);
        if (slice === undefined || decodeSlice(slice) === undefined) missing.push(ref);
      }
      return { ok: true, value: missing };
    },
  };
}

/** The service of an application is its Service. Ours exist while they have copies, and their versions share a Service. */
function createServices({
  client,
  informer,
  watches,
  settings,
  managed,
  placement,
}: SinkOptions): ImpliedServices<Registration> {
  return {
    kind: 'implied',
    validate: ({ name }) =>
      name === ''
        ? failedAs('invalid', 'the service name is empty; rename it by an import rule')
        : undefined,
    idOf: (service) => serviceIdOf({ place: placement.assign(service), key: service }),
    keyOf: (serviceId) => parseServiceId(serviceId)?.key,
    carries: ({ slice }, { text }) => slice !== undefined && decodeSlice(slice)?.content === text,

    // To list the slices of one Service, the server looks at all of them. An import would ask for that all the time.
    async lacks(serviceId, signal) {
      const { place } = locate(serviceId);
      if (!informer.current || watches.view.group(objectKey(place)) !== undefined) return false;
      return isNotFound(await client.call('GET', objectPath('services', place), undefined, signal));
    },

    async list(serviceId, signal) {
      const group = await getGroup(client, locate(serviceId).place, signal);
      if (!group.ok) return group;
      const { service, slices } = group.value;
      const members = [...slices.values()]
        .map((slice): Registration => ({ slice, instance: decodeSlice(slice)?.instance }))
        .filter(({ instance }) => instance?.serviceId === serviceId);
      if (service !== undefined && !isOurs(service)) {
        const { metadata } = settings.interpret(service);
        if (serviceIdOf(identityOf(metadata, metadata.annotations)) === serviceId) members.push({});
      }
      return { ok: true, value: members };
    },

    async cleanUp(serviceId, signal) {
      const identity = locate(serviceId);
      placement.release(identity);
      await managed.deleteIfEmpty(identity, signal);
    },
  };
}

function sliceOf({ serviceId, instanceId }: InstanceRef): ObjectName {
  const identity = locate(serviceId);
  return { namespace: identity.place.namespace, name: sliceNameOf(identity, instanceId) };
}

/** Reads a Service and its slices from the server. */
async function getGroup(
  client: Client,
  place: ObjectName,
  signal: AbortSignal,
): Promise<Result<Group>> {
  const [service, list] = await Promise.all([
    client.call('GET', objectPath('services', place), undefined, signal),
    client.call('GET', slicesPath(place), undefined, signal),
  ]);
  if (!list.ok) return list;
  if (!service.ok && !isNotFound(service)) return service;
  const { items } = list.value as { readonly items?: readonly unknown[] | null };
  const slices = (items ?? []).map((item) => sliceShape.parse(item));
  return {
    ok: true,
    value: {
      service: service.ok ? serviceShape.parse(service.value) : undefined,
      slices: new Map(slices.map((slice) => [objectKey(slice.metadata), slice])),
    },
  };
}
