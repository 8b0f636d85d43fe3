// The calls that write copies of instances. registry/writer/instances.ts decides whether they are allowed.

import type { Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { createCopyWriter, refusalOfHostName, type CopyWriter } from '../../writer/instances.ts';
import { untilTrouble } from '../../each-limited.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import { stampOf } from '../../writer/ownership.ts';
import type { ServiceCatalogue } from '../../writer/service-catalog.ts';
import type { Result } from '../../result.ts';
import { done, failedAs, failedBy, tooLarge, type Failed } from '../../http/write-failure.ts';
import type { InstanceRef, WriteResult } from '../../driver.ts';
import { isUnreachableId, type EurekaApi } from './api.ts';
import { decodeInstance, encodeInstance, normaliseInstance, sameInstance } from './codec.ts';
import type { LeasePacer } from './lease-pacer.ts';
import type { LeftBehind } from './left-behind.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import { serviceIdIn, type Mirror } from './mirror.ts';
import { parseServiceId, type Identity } from './service-id.ts';
import { encodeRegistration, type EurekaInstance } from './wire.ts';

/**
 * Largest registration, in bytes. Eureka has no limit, but each of its clients reads all
 * registrations every 30 s. A higher value allows larger copies, at the cost of every client.
 */
const longestRegistration = 16 * 1024;
/**
 * Renewals to run at the same time. Each is a single call, which the server forwards to its peers.
 * It would not forward a batch.
 */
const renewParallel = 8;
/** The size of one epoch: more than the seconds of any clock until the year 2286. */
const epochStep = 10_000_000_000;

export interface InstanceWriterParts {
  readonly api: EurekaApi;
  readonly mirror: Mirror;
  readonly catalogue: ServiceCatalogue;
  readonly lock: KeyedLock;
  readonly pacer: LeasePacer;
  readonly leftBehind: Pick<LeftBehind, 'removed' | 'written'>;
  nowMs(): number;
  /** Whether the feed's view is complete. Then an instance that it lacks does not exist. */
  isWhole(): boolean;
  wrote(app: string, id: string, lastDirty: number): void;
}

export function createInstanceWriter(parts: InstanceWriterParts): CopyWriter {
  const { api, mirror, catalogue, pacer, leftBehind } = parts;
  /** The newest epoch of the copies that we wrote or removed. A later leader writes with a higher one. */
  let epoch = 0;

  const write = async (
    copy: Instance,
    identity: Identity,
    there: EurekaInstance | undefined,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const lastDirty = Math.max(
      stampOf(copy).epoch * epochStep + Math.floor(parts.nowMs() / 1_000),
      (there?.lastDirty ?? 0) + 1,
    );
    const content = catalogue.contentTextOf(copy.serviceId);
    const registration = encodeInstance(copy, identity, content, lastDirty);
    const refusal = refusalOfHostName(copy) ?? refusalOfSize(registration);
    if (refusal !== undefined) return refusal;
    const written = await api.register(registration, signal);
    if (!written.ok) return failedBy(written.error, `register ${copy.instanceId}`);
    if (there !== undefined && keepsItsStatus(there, registration)) {
      const set = await api.setStatus(registration, signal);
      if (!set.ok) return failedBy(set.error, `set the status of ${copy.instanceId}`);
    }
    parts.wrote(registration.app, registration.id, lastDirty);
    return done;
  };

  return createCopyWriter<Identity, EurekaInstance>({
    lock: parts.lock,
    identityOf: ({ serviceId }) => parseServiceId(serviceId),
    lockOf: ({ app }, { instanceId }) => `${app}/${instanceId}`,
    refusalOfId: (id) =>
      isUnreachableId(id)
        ? failedAs(
            'invalid',
            `the id '${id}' has a '/': Eureka would list it and never answer for it again`,
          )
        : undefined,
    stampIn: ({ metadata }) => readInstanceStamp(metadata),

    async find(ref, { app }, { to }, signal) {
      const id = ref.instanceId;
      const isUnknown = (): boolean => mirror.entry(app, id) === undefined;
      if (to === 'put' && parts.isWhole() && isUnknown() && !pacer.knows(ref)) {
        return { ok: true, value: undefined };
      }
      const found = await api.instance(app, id, { signal });
      // 404 is also the answer for an expired lease, which a renewal would restore.
      if (!found.ok || found.value !== undefined || isUnknown()) return found;
      const list = await api.application(app, { signal });
      return list.ok ? { ok: true, value: list.value.find((each) => each.id === id) } : list;
    },

    writeOf(copy, identity) {
      const { instanceId: id, serviceId } = copy;
      epoch = Math.max(epoch, stampOf(copy).epoch);
      leftBehind.written(identity.app, id);
      return async (there, signal) => {
        const isSame =
          there !== undefined &&
          serviceIdIn(there) === serviceId &&
          there.metadata[contentKeys.service] === catalogue.contentTextOf(serviceId) &&
          sameInstance(decodeInstance(there), normaliseInstance(copy));
        if (isSame) {
          // The content is the same, so only the lease needs a renewal.
          const renewed = await api.renew(identity.app, id, signal);
          if (!renewed.ok) return failedBy(renewed.error, `renew ${id}`);
          if (renewed.value) return done;
        }
        return write(copy, identity, there, signal);
      };
    },

    async remove({ app, id, metadata }, _ref, signal) {
      epoch = Math.max(epoch, readInstanceStamp(metadata)?.epoch ?? 0);
      const cancelled = await api.cancel(app, id, signal);
      return cancelled.ok ? done : failedBy(cancelled.error, `remove ${id}`);
    },

    async renew(refs, signal) {
      const missing = await renewAll(api, refs, signal);
      return missing.ok ? missing : failedBy(missing.error, 'renew');
    },

    async read({ instanceId }, { app }, signal) {
      const found = await api.instance(app, instanceId, { signal });
      return found.ok ? { ok: true, value: found.value && decodeInstance(found.value) } : found;
    },

    kept(ref, leaseMs) {
      pacer.kept(ref, leaseMs);
    },
    lost: (ref) => pacer.forget(ref),
    removed(ref, { app }, originCluster) {
      pacer.forget(ref);
      leftBehind.removed(app, ref.instanceId, originCluster, epoch);
    },
  });
}

/**
 * Renews all of these, and returns those that the registry does not know. Fails with the first
 * error.
 */
export async function renewAll(
  api: EurekaApi,
  refs: readonly InstanceRef[],
  signal: AbortSignal,
): Promise<Result<readonly InstanceRef[]>> {
  const missing: InstanceRef[] = [];
  const trouble = await untilTrouble(refs, renewParallel, async (ref) => {
    const app = parseServiceId(ref.serviceId)?.app;
    const isKnown = app !== undefined && !isUnreachableId(ref.instanceId);
    const renewed = isKnown ? await api.renew(app, ref.instanceId, signal) : undefined;
    if (renewed?.ok === false) return renewed.error;
    if (renewed?.value !== true) missing.push(ref);
    return undefined;
  });
  return trouble === undefined ? { ok: true, value: missing } : { ok: false, error: trouble };
}

function refusalOfSize(registration: EurekaInstance): Failed | undefined {
  const bytes = Buffer.byteLength(encodeRegistration(registration));
  if (bytes <= longestRegistration) return undefined;
  return tooLarge(
    `instance ${registration.id} takes ${bytes} bytes, at most ${longestRegistration} are put on every client of the registry`,
  );
}

/**
 * Returns true if a registration cannot set the wanted status. It does not end an operator's
 * override, and cannot change UP to OUT_OF_SERVICE or back, because the server keeps the status of
 * the existing lease (README.md, "Status").
 */
function keepsItsStatus(there: EurekaInstance, wanted: EurekaInstance): boolean {
  const kept = new Set(['UP', 'OUT_OF_SERVICE']);
  const stuck = there.status !== wanted.status && kept.has(there.status) && kept.has(wanted.status);
  return stuck || there.overridden !== 'UNKNOWN';
}
