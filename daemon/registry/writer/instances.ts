// Writes and removes copies, and never touches anything else. Every write takes the same steps: lock the id, read what
// is registered, check its stamp, and only then replace or delete it.

import { isSameKey, type Instance, type ServiceKey } from '../../model/service.ts';
import {
  isAdopted,
  readInstanceStamp,
  stampAdopted,
  type InstanceStamp,
} from '../../model/stamp.ts';
import { createKeyedLock } from '../../support/keyed-lock.ts';
import type { InstanceRef, WriteResult } from '../driver.ts';
import { done, failedAs, type Failed } from '../write-failure.ts';
import { retryOvertaken, stampIn, toDone, toFailure } from './attempts.ts';
import { checkEpoch, checkOwner, stampOf } from './ownership.ts';
import type { CarriedService, Intent, Put, Sink, Traits } from './sink.ts';

/** The longest name in DNS. */
const defaultMaxHostNameLength = 253;

/** Called while the id is locked. */
export interface InstanceEvents {
  /** A put begins. It may reach the registry even if it fails. */
  putting(ref: InstanceRef, stamp: InstanceStamp): void;
  /** The registry has taken new content. */
  changed(key: ServiceKey, copy: Instance): void;
  /** The engine has put this copy, whether or not it had changed. */
  put(ref: InstanceRef, copy: Instance): void;
  /** The registry has deleted a registration. */
  deleted(ref: InstanceRef, stamp: InstanceStamp): void;
  /** The engine has removed this copy, whether or not it still existed. */
  removed(ref: InstanceRef, originCluster: string): void;
}

export interface InstanceWriterOptions<Raw> {
  readonly sink: Sink<Raw>;
  readonly traits: Traits;
  readonly events: InstanceEvents;
  readonly serviceOf: (serviceId: string) => CarriedService | undefined;
}

type Attempt = WriteResult<void> | 'overtaken';

const success = <T>(value: T) => ({ ok: true, value }) as const;

export class InstanceWriter<Raw> {
  readonly #options: InstanceWriterOptions<Raw>;
  readonly #sink: Sink<Raw>;
  readonly #lock = createKeyedLock();

  constructor(options: InstanceWriterOptions<Raw>) {
    this.#options = options;
    this.#sink = options.sink;
  }

  /** Locks the instance id in all services, because some registries share ids between them. */
  lock<T>({ instanceId }: Pick<InstanceRef, 'instanceId'>, work: () => Promise<T>): Promise<T> {
    return this.#lock.run(instanceId, work);
  }

  /** Rejects for a copy without a stamp, which is a bug. */
  async put(key: ServiceKey, copy: Instance, signal: AbortSignal): Promise<WriteResult<void>> {
    const stamp = stampOf(copy);
    signal.throwIfAborted();
    const { serviceId, instanceId } = copy;
    const { services } = this.#sink;
    const known = services.kind === 'implied' ? services.keyOf(serviceId) : key;
    if (known === undefined || !isSameKey(known, key)) {
      return failedAs('service-gone', `'${serviceId}' is no service of this registry`);
    }
    const wanted = services.kind === 'implied' ? { ...copy, version: key.version } : copy;
    const invalid = this.#validateHostName(wanted) ?? this.#sink.validate?.(wanted);
    if (invalid !== undefined) return invalid;
    const ref = { domain: key.domain, project: key.project, serviceId, instanceId };
    return this.lock(ref, async () => {
      this.#options.events.putting(ref, stamp);
      const result = await this.#withExisting(ref, 'put', signal, ([existing], confirmed) => {
        const rejection =
          existing === undefined ? undefined : this.#checkReplace(ref, existing, stamp);
        if (rejection !== undefined) return confirmed ? rejection : 'overtaken';
        const service = this.#options.serviceOf(serviceId);
        return this.#write(
          { intent: 'put', ref, key, copy: wanted, existing, confirmed, service },
          signal,
        );
      });
      if (result.ok) this.#options.events.put(ref, copy);
      return result;
    });
  }

  /**
   * Writes a copy again as it is registered, with the current content of its implied service. Skips a copy that is gone
   * or not ours.
   */
  async rewrite(ref: InstanceRef, signal: AbortSignal): Promise<WriteResult<void>> {
    const sink = this.#sink;
    const key = sink.services.kind === 'implied' ? sink.services.keyOf(ref.serviceId) : undefined;
    if (key === undefined) return done;
    return this.lock(ref, () =>
      this.#withExisting(ref, 'rewrite', signal, ([existing], confirmed) => {
        const copy = existing === undefined ? undefined : sink.decode(existing);
        const isCopy =
          copy?.serviceId === ref.serviceId && readInstanceStamp(copy.properties) !== undefined;
        if (existing === undefined || !isCopy || sink.checkOwner?.(existing) !== undefined) {
          return confirmed ? done : 'overtaken';
        }
        const service = this.#options.serviceOf(ref.serviceId);
        return this.#write(
          { intent: 'rewrite', ref, key, copy, existing, confirmed, service },
          signal,
        );
      }),
    );
  }

  /** Marks an instance as an adopted copy. The caller has the proof that no application has registered it. */
  adopt(
    key: ServiceKey,
    ref: InstanceRef,
    origin: InstanceStamp,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    return this.lock(ref, () =>
      this.#withExisting(ref, 'rewrite', signal, ([existing], confirmed) => {
        if (!confirmed) return 'overtaken';
        const found = existing === undefined ? undefined : this.#sink.decode(existing);
        if (found?.serviceId !== ref.serviceId || isAdopted(found)) return done;
        const copy = stampAdopted(found, origin);
        const service = this.#options.serviceOf(ref.serviceId);
        return this.#write({ intent: 'put', ref, key, copy, existing, confirmed, service }, signal);
      }),
    );
  }

  async remove(
    ref: InstanceRef,
    originCluster: string,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    signal.throwIfAborted();
    if (!this.#hasService(ref)) return done;
    return this.lock(ref, async () => {
      const moved: Raw[] = [];
      const result = await this.#withExisting(ref, 'delete', signal, async (found, confirmed) => {
        for (const raw of found) {
          const existing = { instanceId: ref.instanceId, stamp: stampIn(this.#sink, raw) };
          const rejection = checkOwner(existing, { originCluster }) ?? this.#sink.checkOwner?.(raw);
          if (rejection !== undefined) return confirmed ? rejection : 'overtaken';
          // Where services share instance ids, the put into another service has replaced this copy.
          if ((this.#sink.decode(raw)?.serviceId ?? ref.serviceId) !== ref.serviceId) {
            if (!confirmed) return 'overtaken';
            moved.push(raw);
            continue;
          }
          const deleted = await this.#delete(ref, raw, signal);
          if (deleted === 'overtaken' || !deleted.ok) return deleted;
        }
        return done;
      });
      if (result.ok && moved.length === 0) this.#options.events.removed(ref, originCluster);
      return result;
    });
  }

  /**
   * Deletes a copy of any origin whose lease has ended, and returns whether it did. There is one attempt, because a copy
   * that has changed meanwhile has a new lease.
   */
  expire(ref: InstanceRef, isDue: () => boolean, signal: AbortSignal): Promise<boolean> {
    return this.lock(ref, async () => {
      const cached = this.#sink.peek?.(ref, 'delete');
      const found = cached ? success(cached) : await this.#sink.get(ref, signal);
      signal.throwIfAborted();
      const raw = found.ok ? found.value[0] : undefined;
      if (raw === undefined || !this.#isLeasedHere(raw) || !isDue()) return false;
      const deleted = await this.#delete(ref, raw, signal);
      return deleted !== 'overtaken' && deleted.ok;
    });
  }

  /** Returns false if `expire` is known to leave this copy alone. Makes no request. */
  mayExpire(ref: InstanceRef): boolean {
    return this.#sink.peek?.(ref, 'delete')?.some((raw) => this.#isLeasedHere(raw)) ?? true;
  }

  async read(ref: InstanceRef, signal: AbortSignal): Promise<WriteResult<Instance | undefined>> {
    signal.throwIfAborted();
    if (!this.#hasService(ref)) return { ok: true, value: undefined };
    const read = await (this.#sink.read?.(ref, signal) ?? this.#getDecoded(ref, signal));
    if (!read.ok) return toFailure(this.#sink, read, `read ${ref.instanceId}`);
    // Another service may have an instance with this id.
    return { ok: true, value: read.value?.serviceId === ref.serviceId ? read.value : undefined };
  }

  async #getDecoded(ref: InstanceRef, signal: AbortSignal) {
    const found = await this.#sink.get(ref, signal);
    if (!found.ok) return found;
    const [raw] = found.value;
    return success(raw === undefined ? undefined : this.#sink.decode(raw));
  }

  /** Only the first attempt may rely on the sink's memory. */
  #withExisting(
    ref: InstanceRef,
    intent: Intent,
    signal: AbortSignal,
    write: (found: readonly Raw[], confirmed: boolean) => Attempt | Promise<Attempt>,
  ): Promise<WriteResult<void>> {
    const action = `${intent === 'delete' ? 'remove' : 'register'} ${ref.instanceId}`;
    return retryOvertaken(action, async (isFirst) => {
      const cached = isFirst ? this.#sink.peek?.(ref, intent) : undefined;
      const found = cached ? success(cached) : await this.#sink.get(ref, signal);
      if (!found.ok) return toFailure(this.#sink, found, `read ${ref.instanceId}`);
      // The term may have ended meanwhile, and not every protocol can abort a request.
      signal.throwIfAborted();
      return write(found.value, cached === undefined);
    });
  }

  async #write(put: Put<Raw>, signal: AbortSignal): Promise<Attempt> {
    const { ref, key, copy } = put;
    const written = await this.#sink.put(put, signal);
    if (written === 'unchanged') return done;
    if (written !== 'overtaken' && written.ok) this.#options.events.changed(key, copy);
    return toDone(this.#sink, written, `register ${ref.instanceId}`);
  }

  async #delete(ref: InstanceRef, raw: Raw, signal: AbortSignal): Promise<Attempt> {
    const stamp = stampIn(this.#sink, raw);
    if (stamp === undefined) throw new TypeError(`${ref.instanceId} is not a copy`);
    const deleted = await this.#sink.delete(raw, ref, signal);
    if (deleted !== 'overtaken' && deleted.ok) this.#options.events.deleted(ref, stamp);
    return toDone(this.#sink, deleted, `remove ${ref.instanceId}`);
  }

  #checkReplace({ instanceId }: InstanceRef, raw: Raw, ours: InstanceStamp): Failed | undefined {
    const existing = { instanceId, stamp: stampIn(this.#sink, raw) };
    return checkOwner(existing, ours) ?? this.#sink.checkOwner?.(raw) ?? checkEpoch(existing, ours);
  }

  #isLeasedHere(raw: Raw): boolean {
    const sink = this.#sink;
    return (
      stampIn(sink, raw) !== undefined &&
      sink.checkOwner?.(raw) === undefined &&
      sink.leases?.covers?.(raw) !== false
    );
  }

  #hasService({ serviceId }: InstanceRef): boolean {
    const { services } = this.#sink;
    return services.kind === 'stored' || services.keyOf(serviceId) !== undefined;
  }

  #validateHostName({ instanceId, hostName }: Instance): Failed | undefined {
    const max = this.#options.traits.maxHostNameLength ?? defaultMaxHostNameLength;
    if (hostName.length <= max) return undefined;
    return failedAs(
      'invalid',
      `${instanceId}: the host name has ${hostName.length} characters, at most ${max} make a name`,
    );
  }
}
