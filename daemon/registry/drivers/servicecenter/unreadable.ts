// The services whose tags or schemas cannot be read although the registry lists them. Each is named and tried again,
// and the rest of the registry is synchronised as usual.

import type { RegistryError } from '../../result.ts';
import type { ListedService } from './wire.ts';

/** A server error may pass, so it counts only after this many attempts in a row. */
const attempts = 5;
/** The pause between later attempts. */
const retryMs = 10_000;
/** How many services the finding names. */
const maxNamed = 5;

interface Failure {
  readonly listed: ListedService;
  readonly cause: string;
  readonly count: number;
  readonly atMs: number;
}

/** Whether a failed call may be due to the service that it names, and not to the registry or our account. */
export function mayBeOfOneService(error: RegistryError): boolean {
  return error.kind === 'refused'
    ? [400, 404, 500].includes(error.status)
    : error.failure.code === 'bad-answer';
}

export class UnreadableServices {
  readonly #failures = new Map<string, Failure>();

  /** Notes a failed read. Returns false if the cause may still pass by itself. */
  failed(listed: ListedService, error: RegistryError, atMs: number): boolean {
    const isFinal = error.kind === 'refused' && error.status === 400;
    const count = isFinal ? attempts : (this.#failures.get(listed.serviceId)?.count ?? 0) + 1;
    const cause =
      error.kind === 'failed' ? error.failure.detail : error.message || `HTTP ${error.status}`;
    this.#failures.set(listed.serviceId, { listed, cause, count, atMs });
    return count >= attempts;
  }

  succeeded(serviceId: string): void {
    this.#failures.delete(serviceId);
  }

  /** Forgets the services that the registry no longer lists. */
  keepOnly(ids: ReadonlySet<string>): void {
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
      .filter(({ count, atMs }) => count < attempts || nowMs >= atMs + retryMs)
      .map(({ listed }) => listed);
  }

  /** Returns the name and the cause of each, for people. */
  describe(): readonly string[] {
    return [...this.#failures.values()]
      .filter(({ count }) => count >= attempts)
      .map(({ listed, cause }) => `${listed.name} ${listed.version} (${cause.slice(0, 120)})`);
  }
}

/** Returns the finding that names the unreadable services of all tenants, if there are any. */
export function unreadableFindings(tenants: readonly UnreadableServices[]): Record<string, string> {
  const all = tenants.flatMap((services) => services.describe());
  const more = all.length > maxNamed ? `, … (${all.length})` : '';
  return all.length === 0
    ? {}
    : { 'unreadable-services': all.slice(0, maxNamed).join(', ') + more };
}
