// The services whose tags or schemas cannot be read although the registry lists them. Each is named and tried again,
// and the rest of the registry is synchronised as usual.

import type { RegistryError } from '../../result.ts';
import type { ListedService } from './wire.ts';

/** A server error may pass, so it counts only after this many attempts in a row. */
const attempts = 5;
/** The pause between later attempts. */
const againMs = 10_000;

interface Failure {
  readonly listed: ListedService;
  readonly cause: string;
  readonly count: number;
  readonly atMs: number;
}

/** Whether a failed call may be due to the service that it names, and not to the registry or our account. */
export function mayBeOfOneService(trouble: RegistryError): boolean {
  return trouble.kind === 'refused'
    ? [400, 404, 500].includes(trouble.status)
    : trouble.failure.code === 'bad-answer';
}

export class UnreadableServices {
  readonly #failures = new Map<string, Failure>();

  /** Notes a failed reading. Returns false if the cause may still pass by itself. */
  failed(listed: ListedService, trouble: RegistryError, atMs: number): boolean {
    const isFinal = trouble.kind === 'refused' && trouble.status === 400;
    const count = isFinal ? attempts : (this.#failures.get(listed.serviceId)?.count ?? 0) + 1;
    const cause =
      trouble.kind === 'failed'
        ? trouble.failure.detail
        : trouble.message || `HTTP ${trouble.status}`;
    this.#failures.set(listed.serviceId, { listed, cause, count, atMs });
    return count >= attempts;
  }

  succeeded(serviceId: string): void {
    this.#failures.delete(serviceId);
  }

  /** Forgets the services that the registry no longer lists. */
  keepOnly(listed: readonly ListedService[]): void {
    if (this.#failures.size === 0) return;
    const ids = new Set(listed.map(({ serviceId }) => serviceId));
    for (const id of this.#failures.keys()) if (!ids.has(id)) this.#failures.delete(id);
  }

  has(serviceId: string): boolean {
    return this.#failures.has(serviceId);
  }

  all(): readonly ListedService[] {
    return [...this.#failures.values()].map(({ listed }) => listed);
  }

  /** Returns the services to try again now. */
  due(nowMs: number): readonly ListedService[] {
    return [...this.#failures.values()]
      .filter(({ count, atMs }) => count < attempts || nowMs >= atMs + againMs)
      .map(({ listed }) => listed);
  }

  /** Returns the name and the cause of each, for people. */
  describe(): readonly string[] {
    return [...this.#failures.values()]
      .filter(({ count }) => count >= attempts)
      .map(({ listed, cause }) => `${listed.name} ${listed.version} (${cause.slice(0, 120)})`);
  }
}
