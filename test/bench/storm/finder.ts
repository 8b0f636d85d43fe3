// Polls all applications with one batch find, which only returns those whose revision has changed (servicecenter.md §7).

import { Pool } from 'undici';
import type { SeenInstance, WatchedService } from '../latency/find-poll.ts';

export interface FoundInstance extends SeenInstance {
  readonly instanceId: string;
}

interface Updated {
  readonly index: number;
  readonly rev: string;
  readonly instances?: readonly FoundInstance[];
}

export class Finder implements AsyncDisposable {
  readonly #pool: Pool;
  readonly #services: readonly WatchedService[];
  readonly #revisions = new Map<number, string>();

  constructor(url: string, services: readonly WatchedService[]) {
    this.#pool = new Pool(url, { connections: 1, headersTimeout: 30_000, bodyTimeout: 30_000 });
    this.#services = services;
  }

  /** Returns the instances of the services that have changed since the last call, by index. */
  async changed(): Promise<ReadonlyMap<number, readonly FoundInstance[]>> {
    const updated = await this.#find(this.#services, (index) => this.#revisions.get(index) ?? '0');
    for (const { index, rev } of updated) this.#revisions.set(index, rev);
    return byIndex(updated);
  }

  /** Returns the instances of these services by index, from the registry's cache, as a new consumer gets them. */
  async lookUp(
    services: readonly WatchedService[],
  ): Promise<ReadonlyMap<number, readonly FoundInstance[]>> {
    return byIndex(await this.#find(services, () => ''));
  }

  async #find(
    wanted: readonly WatchedService[],
    revisionOf: (index: number) => string,
  ): Promise<readonly Updated[]> {
    const services = wanted.map(({ appId, serviceName, environment }, index) => ({
      service: { appId, serviceName, environment, version: '0.0.0+' },
      rev: revisionOf(index),
    }));
    const { statusCode, body } = await this.#pool.request({
      method: 'POST',
      path: '/v4/default/registry/instances/action?type=query',
      headers: { 'content-type': 'application/json', 'x-domain-name': 'default' },
      body: JSON.stringify({ services }),
    });
    const text = await body.text();
    if (statusCode !== 200) throw new Error(`batch find: ${statusCode} ${text}`);
    return (JSON.parse(text) as { services: { updated?: Updated[] } }).services.updated ?? [];
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool.destroy();
  }
}

function byIndex(updated: readonly Updated[]): ReadonlyMap<number, readonly FoundInstance[]> {
  return new Map(updated.map(({ index, instances = [] }) => [index, instances]));
}
