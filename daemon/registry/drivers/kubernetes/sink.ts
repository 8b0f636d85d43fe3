// Writes copies. Each one has its own slice, so that a write never affects another copy.
// registry/writer/instances.ts decides whether a copy may be written. The API server refuses the write if
// the slice has changed since that decision.

import { leaseSecondsOf, type Instance } from '../../../model/service.ts';
import { readInstanceStamp, type InstanceStamp } from '../../../model/stamp.ts';
import type { BackgroundWrites } from '../../writer/background-writes.ts';
import {
  createCopyWriter,
  refusalOfHostName,
  type RewritingWriter,
  type Written,
} from '../../writer/instances.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { LeaseSweeper } from '../../writer/lease-sweeper.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import type { Result } from '../../result.ts';
import { done, failedBy, tooLarge, type Failed } from '../../http/write-failure.ts';
import type { InstanceRef, WriteResult } from '../../driver.ts';
import type { Client } from './client.ts';
import {
  encodeSlice,
  isOurs,
  hasSameContent,
  sliceNameOf,
  decodeSlice,
  type SliceBody,
} from './codec.ts';
import type { HostAddresses } from './host-address.ts';
import { objectKey, serviceShape, sliceShape, type SliceObject } from './wire.ts';
import { isCallable, portsFor, servicePortsOf, hostAndPortsOf } from './ports.ts';
import type { Reader } from './source.ts';
import { parseServiceId, type Identity } from './service-id.ts';
import type { Settings } from './settings.ts';
import type { OwnerLease } from './owner-lease.ts';
import { isMissing, writeFailed, type ManagedServices } from './managed-services.ts';
import { makeGroup } from './view.ts';

/** Largest copy, in bytes. Each copy is sent to every node of the cluster. */
const maxCopyBytes = 16_384;

/**
 * The existing instance with the id of a copy. If it has no slice of its own, it belongs to an
 * application.
 */
interface Standing {
  readonly slice: SliceObject | undefined;
  readonly stamp: InstanceStamp | undefined;
}

interface InstanceWriterParts {
  readonly client: Client;
  readonly reader: Reader;
  readonly settings: Settings;
  readonly managed: ManagedServices;
  readonly hosts: HostAddresses;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  readonly sweeper: LeaseSweeper;
  readonly ownerLease: OwnerLease;
  readonly background: BackgroundWrites;
}

export type InstanceWriter = RewritingWriter & {
  /** Removes a copy, unless it has changed. Returns false if it was not removed. */
  readonly expire: (slice: SliceObject, signal: AbortSignal) => Promise<boolean>;
  /** Adapts a copy of this site to the current state of its Service. */
  readonly restand: (slice: SliceObject) => Promise<void>;
};

export function createInstanceWriter(parts: InstanceWriterParts): InstanceWriter {
  const { client, reader, settings, managed, hosts, catalogue, lock, sweeper, ownerLease } = parts;

  const folderOf = ({ place }: Identity): string =>
    `/apis/discovery.k8s.io/v1/namespaces/${place.namespace}/endpointslices`;
  const keyOf = (identity: Identity, instanceId: string): string =>
    objectKey({ namespace: identity.place.namespace, name: sliceNameOf(identity, instanceId) });
  const known = (identity: Identity, instanceId: string): SliceObject | undefined =>
    reader.slices(identity.place.namespace)?.get(keyOf(identity, instanceId));
  const fresh = async (
    identity: Identity,
    instanceId: string,
    signal?: AbortSignal,
  ): Promise<Result<SliceObject | undefined>> => {
    const path = `${folderOf(identity)}/${sliceNameOf(identity, instanceId)}`;
    const found = await client.call('GET', path, undefined, signal);
    if (isMissing(found)) return { ok: true, value: undefined };
    return found.ok ? { ok: true, value: sliceShape.parse(found.value) } : found;
  };
  const wantedSlice = async (
    identity: Identity,
    copy: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<SliceBody>> => {
    const standing = hostAndPortsOf(copy.endpoints);
    const service = await managed.at(identity, servicePortsOf(copy), signal);
    if (!service.ok) return service;
    const address = await hosts.of(standing.host, service.value.spec.ipFamilies[0]);
    const own = isOurs(service.value);
    const ports = own ? standing.ports : portsFor(service.value.spec.ports, copy);
    const target = { address, ports, reserve: !own && settings.options.reserve };
    const content = catalogue.contentTextOf(copy.serviceId);
    return { ok: true, value: encodeSlice(identity, copy, content, target, settings.site) };
  };

  const write = (
    identity: Identity,
    body: SliceBody,
    there: SliceObject | undefined,
    signal: AbortSignal,
  ): Promise<Result<unknown>> => {
    const folder = folderOf(identity);
    if (there === undefined) return client.call('POST', folder, body, signal);
    const { resourceVersion } = there.metadata;
    const metadata = { ...body.metadata, resourceVersion };
    return client.call('PUT', `${folder}/${body.metadata.name}`, { ...body, metadata }, signal);
  };

  /** Removes a slice. The server refuses this if the slice has changed since it was read. */
  const remove = async (slice: SliceObject, signal?: AbortSignal): Promise<Result<unknown>> => {
    const { namespace, name, uid, resourceVersion } = slice.metadata;
    const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices/${name}`;
    const answer = await client.call(
      'DELETE',
      path,
      { preconditions: { uid, resourceVersion } },
      signal,
    );
    const isGone = answer.ok || isMissing(answer);
    if (isGone) reader.slices(namespace)?.removed(slice);
    return isGone ? { ok: true, value: undefined } : answer;
  };

  const nativeAt = async (
    { place }: Identity,
    ref: InstanceRef,
    signal: AbortSignal,
  ): Promise<Result<Instance | undefined>> => {
    const { namespace, name } = place;
    const selector = encodeURIComponent(`kubernetes.io/service-name=${name}`);
    const [service, slices] = await Promise.all([
      client.call('GET', `/api/v1/namespaces/${namespace}/services/${name}`, undefined, signal),
      client.call(
        'GET',
        `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=${selector}`,
        undefined,
        signal,
      ),
    ]);
    if (!slices.ok) return slices;
    if (!service.ok && !isMissing(service)) return service;
    const { items } = slices.value as { readonly items?: readonly unknown[] | null };
    const group = {
      service: service.ok ? serviceShape.parse(service.value) : undefined,
      slices: new Map(
        (items ?? []).map((item) => {
          const slice = sliceShape.parse(item);
          return [objectKey(slice.metadata), slice] as const;
        }),
      ),
    };
    const { instances } = makeGroup(group, reader.view.parts);
    const found = instances.find(
      (one) => one.serviceId === ref.serviceId && one.instanceId === ref.instanceId,
    );
    return { ok: true, value: found };
  };

  /** Writes a copy over the given slice, unless the content is the same. */
  const writeOver = async (
    identity: Identity,
    copy: Instance,
    there: SliceObject | undefined,
    signal: AbortSignal,
  ): Promise<Written> => {
    const wanted = await wantedSlice(identity, copy, signal);
    if (!wanted.ok) return wanted;
    const body = wanted.value;
    if (there !== undefined && hasSameContent(there, body)) return done;
    let slice = there;
    // The address type of a slice cannot be changed.
    const isMoved = slice !== undefined && slice.addressType !== body.addressType;
    if (slice !== undefined && isMoved && (await remove(slice, signal)).ok) slice = undefined;
    const written = await write(identity, body, slice, signal);
    signal.throwIfAborted();
    if (written.ok) {
      reader.slices(identity.place.namespace)?.wrote(sliceShape.parse(written.value));
      return done;
    }
    const isOvertaken = isConflict(written) || (isMissing(written) && slice !== undefined);
    const action = `write ${copy.instanceId} to ${objectKey(identity.place)}`;
    return isOvertaken ? 'overtaken' : writeFailed(written, action);
  };

  /** Adapts a copy of this site to its Service, or to the current address of its host. */
  const restand = async (slice: SliceObject): Promise<void> => {
    const told = decodeSlice(slice);
    if (told === undefined) return;
    const { identity, instance } = told;
    await lock.run(instanceKey(instance), async () => {
      // Read the copy again, because the engine may have changed or removed it during the wait.
      const now = known(identity, instance.instanceId);
      const copy = now && decodeSlice(now);
      if (now === undefined || copy?.origin === undefined || !settings.isOwn(now)) return;
      await parts.background.run(
        ({ signal }) => writeOver(identity, copy.instance, now, signal),
        AbortSignal.timeout(2 * settings.options.requestTimeoutMs),
      );
    });
  };

  const writer = createCopyWriter<Identity, Standing>({
    lock,
    identityOf: ({ serviceId }) => parseServiceId(serviceId),
    lockOf: (_, ref) => instanceKey(ref),
    stampIn: ({ stamp }) => stamp,
    remembers: true,

    // Returns what the watch has shown, or else asks the server. An instance of an application has
    // no slice of its own.
    async find(ref, identity, { to, again }, signal) {
      const { instanceId } = ref;
      const seen = again ? undefined : known(identity, instanceId);
      const isAsked = again || (to === 'remove' && seen === undefined);
      const found = isAsked
        ? await fresh(identity, instanceId, signal)
        : ({ ok: true, value: seen } as const);
      if (!found.ok) return found;
      const slice = found.value;
      const instance =
        slice === undefined
          ? reader.view.instance(ref.serviceId, instanceId)
          : decodeSlice(slice)?.instance;
      if (slice === undefined && instance === undefined) return { ok: true, value: undefined };
      // A slice that does not describe an instance belongs to somebody else, so it has no stamp.
      const stamp = readInstanceStamp(instance?.properties ?? {});
      return { ok: true, value: { slice, stamp } };
    },

    writeOf(copy, identity) {
      const refusal = refusalOfHostName(copy) ?? refusalOfSize(copy);
      if (refusal !== undefined) return refusal;
      return (there, signal) => writeOver(identity, copy, there?.slice, signal);
    },

    async remove({ slice }, { instanceId }, signal) {
      if (slice === undefined) return done;
      const removed = await remove(slice, signal);
      signal.throwIfAborted();
      if (removed.ok) return done;
      return isConflict(removed) ? 'overtaken' : failedBy(removed.error, `remove ${instanceId}`);
    },

    async renew(refs, signal) {
      if (!reader.isAnswering) {
        const [scope = ''] = settings.scopes;
        const path = `/apis/discovery.k8s.io/v1${scope}/endpointslices?limit=1`;
        const answer = await client.call('GET', path, undefined, signal);
        if (!answer.ok) return failedBy(answer.error, 'renew');
      }
      managed.begin();
      ownerLease.renewIfDue();
      const missing = refs.filter((ref) => {
        const identity = parseServiceId(ref.serviceId);
        const slice = identity && known(identity, ref.instanceId);
        const told = slice && decodeSlice(slice);
        if (identity === undefined || slice === undefined || told === undefined) return true;
        sweeper.kept(ref, leaseSecondsOf(told.instance) * 1_000);
        follow(identity, told.instance, slice).catch(() => undefined);
        return false;
      });
      return { ok: true, value: missing };
    },

    async read(ref, identity, signal) {
      const own = await fresh(identity, ref.instanceId, signal);
      if (!own.ok) return own;
      return own.value === undefined
        ? nativeAt(identity, ref, signal)
        : { ok: true, value: decodeSlice(own.value)?.instance };
    },
  });

  /** Updates a copy if the address of its host has changed. */
  const follow = async ({ place }: Identity, copy: Instance, slice: SliceObject): Promise<void> => {
    const { host } = hostAndPortsOf(copy.endpoints);
    const there = slice.endpoints[0]?.addresses[0];
    if (host === there) return;
    const service = reader.view.group(objectKey(place))?.service;
    const now = await hosts.of(host, service?.spec.ipFamilies[0]);
    if (now !== undefined && now !== there && isCallable(now)) await restand(slice);
  };

  return {
    ...writer,
    async putInstance(key, copy, signal) {
      managed.begin();
      const result = await writer.putInstance(key, copy, signal);
      if (result.ok) {
        sweeper.kept(copy, leaseSecondsOf(copy) * 1_000);
        ownerLease.renewIfDue();
      }
      return result;
    },
    expire: async (slice, signal) => (await remove(slice, signal)).ok,
    restand,
  };
}

function refusalOfSize(copy: Instance): Failed | undefined {
  const bytes = Buffer.byteLength(JSON.stringify(copy));
  if (bytes <= maxCopyBytes) return undefined;
  return tooLarge(`${copy.instanceId} takes ${bytes} bytes; a slice may take ${maxCopyBytes}`);
}

function isConflict(outcome: Result<unknown>): boolean {
  return !outcome.ok && outcome.error.kind === 'refused' && outcome.error.status === 409;
}
