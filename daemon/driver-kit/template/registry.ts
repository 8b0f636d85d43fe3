// Replace these calls with those of your registry. Everything else uses them.

import {
  classifyError,
  type Instance,
  type InstanceRef,
  type ReadingTrouble,
  type Service,
  type Snapshot,
  type WriteFailure,
} from '@servicecenter-syncer/driver-kit';

/** Deadline of one call. With a higher value, a dead registry is noticed later. */
const deadlineMs = 5_000;

/** The result of a call, or why it failed. */
export type Outcome<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly trouble: ReadingTrouble };

export class Registry {
  readonly address: string;

  constructor(address: string) {
    this.address = address;
  }

  /** All services and instances. */
  all(): Promise<Outcome<Snapshot>> {
    return this.#call<Snapshot>('GET', '/all');
  }
  /** `undefined` if it does not exist. Must not come from a cache. */
  service(serviceId: string): Promise<Outcome<Service | undefined>> {
    return this.#one(`/services/${encodeURIComponent(serviceId)}`);
  }
  /** `undefined` if it does not exist. Must not come from a cache. */
  instance(
    ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
  ): Promise<Outcome<Instance | undefined>> {
    return this.#one(pathOf(ref));
  }
  instancesOf(serviceId: string): Promise<Outcome<readonly Instance[]>> {
    return this.#call('GET', `/instances/${encodeURIComponent(serviceId)}`);
  }
  putService(service: Service): Promise<Outcome<undefined>> {
    return this.#call('PUT', `/services/${encodeURIComponent(service.serviceId)}`, service);
  }
  removeService(serviceId: string): Promise<Outcome<undefined>> {
    return this.#call('DELETE', `/services/${encodeURIComponent(serviceId)}`);
  }
  putInstance(instance: Instance): Promise<Outcome<undefined>> {
    return this.#call('PUT', pathOf(instance), instance);
  }
  removeInstance(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): Promise<Outcome<undefined>> {
    return this.#call('DELETE', pathOf(ref));
  }
  /** Returns the indexes of those that the registry does not know. */
  renew(refs: readonly InstanceRef[]): Promise<Outcome<readonly number[]>> {
    return this.#call('POST', '/renew', refs);
  }

  async #one<T>(path: string): Promise<Outcome<T | undefined>> {
    const found = await this.#call<T | null>('GET', path);
    return found.ok ? { ok: true, value: found.value ?? undefined } : found;
  }

  async #call<T>(method: string, path: string, body?: unknown): Promise<Outcome<T>> {
    try {
      const response = await fetch(this.address + path, {
        method,
        signal: AbortSignal.timeout(deadlineMs),
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await response.text();
      if (!response.ok) {
        // A refusal does not mean that anything is gone. `status` shows it to a person.
        const reason = response.status < 500 ? 'refused-rights' : 'server-error';
        const detail = `${method} ${path}: HTTP ${response.status} ${text.slice(0, 200)}`;
        return { ok: false, trouble: { reason, detail, interrupts: false } };
      }
      return { ok: true, value: (text === '' ? undefined : JSON.parse(text)) as T };
    } catch (error) {
      const cause: unknown = error instanceof TypeError ? error.cause : error;
      const { code, interrupts, detail } = classifyError(cause);
      const reason = code === 'bad-answer' ? 'bad-answer' : 'unreachable';
      return { ok: false, trouble: { reason, detail, interrupts } };
    }
  }
}

/** Converts a failed call to the failure of a write. */
export function failureOf({ reason, detail }: ReadingTrouble): WriteFailure {
  switch (reason) {
    case 'unreachable':
      return { code: 'unreachable', retry: true, detail };
    case 'refused-rights':
      return { code: 'rights', retry: true, detail };
    default:
      return { code: 'server-error', retry: true, detail };
  }
}

function pathOf(ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string {
  return `/instances/${encodeURIComponent(ref.serviceId)}/${encodeURIComponent(ref.instanceId)}`;
}
