// Writes and removes copies of instances, and never touches anything else. The steps are the same for every kind of
// registry: read what is there, judge it by its stamp, and only then replace or remove it. A kind only provides the
// calls.

import {
  leaseSecondsOf,
  serviceKeyText,
  type Instance,
  type ServiceKey,
} from '../../model/service.ts';
import { readInstanceStamp, type InstanceStamp } from '../../model/stamp.ts';
import type { InstanceRef, RegistryDriver, WriteResult } from '../driver.ts';
import type { KeyedLock } from '../../support/keyed-lock.ts';
import { refusalOfEpoch, refusalOfOwner, stampOf, type RefusalWords } from './ownership.ts';
import type { Result, RegistryError } from '../result.ts';
import { done, failedAs, failedBy, type Failed } from '../http/write-failure.ts';

export type CopyWriter = Pick<
  RegistryDriver,
  'putInstance' | 'removeInstance' | 'renew' | 'readInstance'
>;

export type RewritingWriter = CopyWriter & {
  /** Writes an existing copy again, because the content of its service has changed. Does nothing if it was removed. */
  readonly rewriteInstance: (ref: InstanceRef, signal: AbortSignal) => Promise<WriteResult<void>>;
};

/** `overtaken`: somebody else wrote after we had read, so nothing was done. */
export type Written = WriteResult<void> | 'overtaken';

/** Why a copy is looked up. `again` is true if the previous result was outdated. */
export interface Purpose {
  readonly to: 'put' | 'remove';
  readonly again: boolean;
}

/**
 * The calls of one kind of registry. `Identity` locates a service, and `There` is an instance in the registry's own
 * format.
 */
export interface CopyCalls<Identity extends { readonly key: ServiceKey | undefined }, There> {
  readonly lock: KeyedLock;
  /**
   * Returns where a service is, or `undefined` if the id is not ours. `key` is missing if the id does not contain it.
   */
  identityOf(ref: InstanceRef): Identity | undefined;
  /** Returns the key of the lock that all writes to an instance share. */
  lockOf(identity: Identity, ref: InstanceRef): string;
  /** Why there can be no instance of this id. */
  refusalOfId?(instanceId: string): Failed | undefined;
  /**
   * Set if the first `find` may return outdated results. Before a write is refused because of them, `find` is called
   * `again`.
   */
  readonly remembers?: true;
  /** Returns what has this id now. If there are several, the first one is replaced, or all are removed. */
  find(
    ref: InstanceRef,
    identity: Identity,
    purpose: Purpose,
    signal: AbortSignal,
  ): Promise<Result<There | undefined | readonly There[]>>;
  stampIn(there: There): InstanceStamp | undefined;
  /** The texts of refusals, for copies that are not ours and for those of a newer writer. */
  readonly words?: RefusalWords;
  /** Why a copy of the same origin is not ours all the same. */
  refusalOf?(there: There): Failed | undefined;
  /**
   * Returns a function that writes the copy if `there` differs from it, or the reason why the registry cannot hold it.
   * `isSure` is false if `there` may be outdated.
   */
  writeOf(
    copy: Instance,
    identity: Identity,
    key: ServiceKey,
  ):
    Failed | ((there: There | undefined, signal: AbortSignal, isSure: boolean) => Promise<Written>);
  remove(there: There, ref: InstanceRef, signal: AbortSignal): Promise<Written>;
  /** Returns those that the registry does not know any more. */
  renew(
    refs: readonly InstanceRef[],
    signal: AbortSignal,
  ): Promise<WriteResult<readonly InstanceRef[]>>;
  /** As a consumer is shown it. */
  read(
    ref: InstanceRef,
    identity: Identity,
    signal: AbortSignal,
  ): Promise<Result<Instance | undefined>>;
  /** What a trouble means for a write, where the registry has words of its own. */
  readonly failedBy?: (trouble: RegistryError, aim: string) => Failed;
  /** It was written or renewed just now; `leaseMs`: `undefined` where only its renewal was asked for. */
  kept?(ref: InstanceRef, leaseMs: number | undefined): void;
  /** A renewal has shown that it is gone. */
  lost?(ref: InstanceRef): void;
  /** It was taken out, or was gone already. */
  removed?(ref: InstanceRef, identity: Identity, originCluster: string): void;
}

/** A write that somebody else overtakes so often in a row is given up; the caller tries again. */
const mostAttempts = 4;
/** Longest host name that DNS knows. */
const longestHostName = 253;

/** Returns the writer. */
export function createCopyWriter<Identity extends { readonly key: ServiceKey | undefined }, There>(
  calls: CopyCalls<Identity, There>,
): RewritingWriter {
  const failed = calls.failedBy ?? failedBy;

  /** Reads what is there and gives it to `write`, again where that was overtaken. */
  const overwrite = async (
    ref: InstanceRef,
    identity: Identity,
    to: Purpose['to'],
    write: (found: readonly There[], isSure: boolean) => Promise<Written>,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    for (let attempt = 0; attempt < mostAttempts; attempt += 1) {
      const again = attempt > 0;
      const found = await calls.find(ref, identity, { to, again }, signal);
      if (!found.ok) return failed(found.error, `read ${ref.instanceId}`);
      // The term may have ended meanwhile, and not every kind passes the signal on.
      signal.throwIfAborted();
      const isSure = again || calls.remembers !== true;
      const written = await write([found.value ?? []].flat() as There[], isSure);
      if (written !== 'overtaken') return written;
    }
    const aim = to === 'put' ? 'register' : to;
    return failedAs('server-error', `${aim} ${ref.instanceId}: somebody else wrote it each time`);
  };

  /** Writes a copy over what it may replace. The lock is held. */
  const put = async (
    ref: InstanceRef,
    identity: Identity,
    key: ServiceKey,
    copy: Instance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const { instanceId } = ref;
    const stamp = stampOf(copy);
    const write = calls.refusalOfId?.(instanceId) ?? calls.writeOf(copy, identity, key);
    if ('failure' in write) return write;
    const overwriteFirst = async ([there]: readonly There[], isSure: boolean): Promise<Written> => {
      const standing = there && { instanceId, stamp: calls.stampIn(there) };
      const refusal =
        standing &&
        (refusalOfOwner(standing, stamp) ??
          calls.refusalOf?.(there) ??
          refusalOfEpoch(standing, stamp, calls.words));
      if (refusal !== undefined) return isSure ? refusal : 'overtaken';
      return write(there, signal, isSure);
    };
    return overwrite(ref, identity, 'put', overwriteFirst, signal);
  };

  return {
    async putInstance(key, copy, signal) {
      // Throws if the copy has no stamp, which is a bug.
      stampOf(copy);
      signal.throwIfAborted();
      const { domain, project } = key;
      const { serviceId, instanceId } = copy;
      const ref = { domain, project, serviceId, instanceId };
      const identity = calls.identityOf(ref);
      const known = identity?.key ?? key;
      const isOther = known !== key && serviceKeyText(known) !== serviceKeyText(key);
      if (identity === undefined || isOther) {
        return failedAs('service-gone', `'${serviceId}' is no service of this registry`);
      }
      return calls.lock.run(calls.lockOf(identity, ref), async () => {
        const wanted = identity.key === undefined ? copy : { ...copy, version: known.version };
        const result = await put(ref, identity, key, wanted, signal);
        if (result.ok) calls.kept?.(ref, leaseSecondsOf(copy) * 1_000);
        return result;
      });
    },

    async rewriteInstance(ref, signal) {
      const identity = calls.identityOf(ref);
      const key = identity?.key;
      if (identity === undefined || key === undefined) return done;
      return calls.lock.run(calls.lockOf(identity, ref), async () => {
        const read = await calls.read(ref, identity, signal);
        if (!read.ok) return failed(read.error, `read ${ref.instanceId}`);
        const copy = read.value;
        const isCopy = copy !== undefined && readInstanceStamp(copy.properties) !== undefined;
        return isCopy ? put(ref, identity, key, copy, signal) : done;
      });
    },

    async removeInstance(ref, originCluster, signal) {
      signal.throwIfAborted();
      const { instanceId } = ref;
      const identity = calls.identityOf(ref);
      if (identity === undefined || calls.refusalOfId?.(instanceId) !== undefined) return done;
      return calls.lock.run(calls.lockOf(identity, ref), async () => {
        const removeAll = async (found: readonly There[], isSure: boolean): Promise<Written> => {
          for (const there of found) {
            const standing = { instanceId, stamp: calls.stampIn(there) };
            const refusal =
              refusalOfOwner(standing, { originCluster }, calls.words) ?? calls.refusalOf?.(there);
            if (refusal !== undefined) return isSure ? refusal : 'overtaken';
            const removed = await calls.remove(there, ref, signal);
            if (removed === 'overtaken' || !removed.ok) return removed;
          }
          return done;
        };
        const result = await overwrite(ref, identity, 'remove', removeAll, signal);
        if (result.ok) calls.removed?.(ref, identity, originCluster);
        return result;
      });
    },

    async renew(refs, signal) {
      signal.throwIfAborted();
      const missing = await calls.renew(refs, signal);
      if (!missing.ok) return missing;
      const lost = new Set(missing.value);
      for (const ref of refs) {
        if (lost.has(ref)) calls.lost?.(ref);
        else calls.kept?.(ref, undefined);
      }
      return { ok: true, value: { missing: missing.value } };
    },

    async readInstance(ref, signal) {
      signal.throwIfAborted();
      const identity = calls.identityOf(ref);
      if (identity === undefined || calls.refusalOfId?.(ref.instanceId) !== undefined) {
        return { ok: true, value: undefined };
      }
      const read = await calls.read(ref, identity, signal);
      if (!read.ok) return failed(read.error, `read ${ref.instanceId}`);
      // Another service may have an instance of this id.
      return { ok: true, value: read.value?.serviceId === ref.serviceId ? read.value : undefined };
    },
  };
}

/** Returns why no registry takes the host name of a copy; `undefined`: it does. */
export function refusalOfHostName({ instanceId, hostName }: Instance): Failed | undefined {
  if (hostName.length <= longestHostName) return undefined;
  return failedAs(
    'invalid',
    `${instanceId}: the host name has ${hostName.length} characters, at most ${longestHostName} make a name`,
  );
}
