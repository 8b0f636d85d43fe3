// The calls that write copies of instances. registry/writer/instances.ts decides whether a copy may be
// written, and registrar.ts at which address.

import { createCopyWriter, refusalOfHostName, type CopyWriter } from '../../writer/instances.ts';
import { eachLimited } from '../../each-limited.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import type { RegistryError } from '../../result.ts';
import { failedBy, tooLarge, type Failed } from '../../http/write-failure.ts';
import type { InstanceRef } from '../../driver.ts';
import { isMarked, type Registrar } from './registrar.ts';
import type { NacosApi } from './api.ts';
import {
  decodeInstance,
  encodeInstance,
  idOf,
  ownerMark,
  metadataLimit,
  normaliseInstance,
  stampIn,
} from './codec.ts';
import { isParkingAddress } from './endpoints.ts';
import { contentKeys, lengthOf } from './metadata-keys.ts';
import type { Mirror } from './mirror.ts';
import type { RecentWrites } from './recent-writes.ts';
import { parseServiceId, type Identity } from './service-id.ts';
import type { NacosInstance } from './wire.ts';

/** Parallel renewals. Each copy needs its own call. */
const renewParallel = 8;

export interface InstanceWriterParts {
  readonly api: NacosApi;
  readonly mirror: Mirror;
  readonly registrar: Registrar;
  readonly recent: RecentWrites;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  /** Returns whether the view is complete, so that an instance that it lacks does not exist. */
  isWhole(): boolean;
}

/** An instance, and all instances of its service. */
interface Found {
  readonly instance: NacosInstance;
  readonly list: readonly NacosInstance[];
}

export function createInstanceWriter(parts: InstanceWriterParts): CopyWriter {
  const { api, mirror, registrar, recent, catalogue } = parts;

  return createCopyWriter<Identity, Found>({
    lock: parts.lock,
    identityOf: ({ serviceId }) => parseServiceId(serviceId),
    lockOf: ({ location }, { instanceId }) => lockOf(location, instanceId),
    stampIn: ({ instance }) => stampIn(instance),

    // Saves a call if the view is complete and does not contain the copy to be written.
    async find({ instanceId: id }, { location }, { to }, signal) {
      if (to === 'put') {
        const written = recent.byId(location, id);
        if (written !== undefined) return { ok: true, value: { instance: written, list: [] } };
        if (parts.isWhole() && mirror.entry(location, id) === undefined) {
          return { ok: true, value: undefined };
        }
      }
      const list = await registrar.list(location, signal);
      if (!list.ok) return list;
      const found = allOf(list.value, id).map((instance) => ({ instance, list: list.value }));
      return { ok: true, value: found };
    },

    writeOf(copy, identity) {
      const normal = normaliseInstance(copy);
      return async (there, signal) => {
        const content = catalogue.contentOf(copy.serviceId);
        const wanted = encodeInstance(normal, identity, content);
        const refusal = refusalOfHostName(copy) ?? refusalOfSize(wanted, copy.instanceId);
        if (refusal !== undefined) return refusal;
        const parked = encodeInstance(normal, identity, content, true);
        return registrar.settle({ wanted, parked, there: there?.instance }, signal);
      };
    },

    remove: ({ instance, list }, _ref, signal) => registrar.leave(instance, list, signal),

    async renew(refs, signal) {
      const missing: InstanceRef[] = [];
      let trouble: RegistryError | undefined;
      await eachLimited(refs, renewParallel, async (ref) => {
        // Stop only if the server itself does not answer. If it reports a failure for one copy, the
        // others still have to be renewed.
        if (trouble?.kind === 'failed') return;
        const location = parseServiceId(ref.serviceId)?.location;
        const target = location && (recent.byId(location, ref.instanceId) ?? listedIn(mirror, ref));
        if (target === undefined) {
          missing.push(ref);
          return;
        }
        const renewed = await api.renew(target, signal);
        if (!renewed.ok) trouble = renewed.error;
        // An application has the address now, or the copy was written before copies had marks.
        else if (!isMarked(renewed.value, target.intervalMs)) missing.push(ref);
        // This only tries to get the copy's own address. Failures are reported when the copy is
        // written.
        else if (isParkingAddress(target)) await registrar.advance(target, ref.instanceId, signal);
      });
      return trouble === undefined ? { ok: true, value: missing } : failedBy(trouble, 'renew');
    },

    // Returns what was just written, as soon as the list contains it.
    async read({ instanceId }, { location }, signal) {
      const list = await registrar.shown(location, new Set([instanceId]), signal);
      if (!list.ok) return list;
      const [found] = allOf(list.value, instanceId);
      return { ok: true, value: found && decodeInstance(found) };
    },
  });
}

/** Returns the key of the lock that all writes to an instance share. */
export function lockOf({ project, group, name }: Identity['location'], id: string): string {
  return JSON.stringify([project, group, name, id]);
}

function listedIn(mirror: Mirror, ref: InstanceRef) {
  const entry = mirror.entryOf(ref);
  // A copy that is no longer listed is registered again, because an application may have its
  // address now.
  if (entry?.from === undefined || !entry.listed) return undefined;
  const intervalMs = ownerMark(entry.instanceId, entry.leaseMs);
  return { ...entry.location, ...entry.address, intervalMs };
}

/**
 * Returns all instances with this id. After a move there may be two. The one that consumers see
 * comes first.
 */
function allOf(list: readonly NacosInstance[], id: string): readonly NacosInstance[] {
  const found = list.filter((each) => idOf(each) === id);
  return found.sort((left, right) => Number(right.enabled) - Number(left.enabled));
}

function refusalOfSize(wanted: NacosInstance, instanceId: string): Failed | undefined {
  const { [contentKeys.service]: _content, ...own } = wanted.metadata;
  const length = lengthOf(own);
  if (length <= metadataLimit) return undefined;
  return tooLarge(
    `instance ${instanceId} takes ${length} characters of metadata without its properties, ` +
      `a Nacos holds ${metadataLimit}`,
  );
}
