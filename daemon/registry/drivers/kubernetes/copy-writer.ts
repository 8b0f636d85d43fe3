// Writes a copy: first the Service that it needs, then its slice.

import type { Instance } from '../../../model/service.ts';
import type { Written } from '../../assemble.ts';
import type { WriteResult } from '../../driver.ts';
import { encodeSlice, hasSameContent, type SliceBody } from './codec.ts';
import type { HostAddresses } from './host-address.ts';
import { isOurs } from './ownership.ts';
import { locate } from './service-id.ts';
import type { ManagedServices } from './services/managed-services.ts';
import type { ClusterFamilies } from './shape/cluster-families.ts';
import { sliceTargetOf } from './shape/service-shape.ts';
import { putSlice, type SliceWriterOptions } from './slice-writer.ts';
import type { SliceObject } from './wire.ts';

export interface CopyWriterOptions extends SliceWriterOptions {
  readonly managed: ManagedServices;
  readonly hosts: HostAddresses;
  readonly families: ClusterFamilies;
}

/** Creates the Service of the copy if there is none, because the slice depends on it. */
async function sliceFor(
  { settings, managed, hosts, families }: CopyWriterOptions,
  copy: Instance,
  content: string | undefined,
  signal: AbortSignal,
): Promise<WriteResult<SliceBody>> {
  const identity = locate(copy.serviceId);
  const service = await managed.ensure(identity, copy, signal);
  if (!service.ok) return service;
  const { host, hostname, ports } = sliceTargetOf(service.value, copy, families.known);
  const address = await hosts.of(host, service.value.spec.ipFamilies[0]);
  const reserve = !isOurs(service.value) && settings.options.reserve;
  const target = { address, hostname, ports, reserve };
  return { ok: true, value: encodeSlice(identity, copy, content, target, settings.site) };
}

/** `content` is that of the copy's service. */
export async function putCopy(
  options: CopyWriterOptions,
  copy: Instance,
  content: string | undefined,
  existing: SliceObject | undefined,
  signal: AbortSignal,
): Promise<Written | 'unchanged'> {
  const wanted = await sliceFor(options, copy, content, signal);
  if (!wanted.ok) return wanted;
  if (existing !== undefined && hasSameContent(existing, wanted.value)) return 'unchanged';
  return putSlice(options, wanted.value, existing, signal);
}
