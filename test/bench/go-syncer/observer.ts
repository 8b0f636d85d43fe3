// Watches a ServiceCenter from outside, in the same way whichever syncer writes to it.

import { setTimeout as wait } from 'node:timers/promises';
import type { WatchedService } from '../latency/find-poll.ts';

interface Listed {
  readonly instances?: readonly { readonly hostName: string }[];
}

export class Observer {
  readonly #url: string;
  readonly #signal: AbortSignal;

  constructor(url: string, signal: AbortSignal) {
    this.#url = url;
    this.#signal = signal;
  }

  /** Returns the number of instances, without those of the registry itself. */
  async count(): Promise<number> {
    const { statistics } = (await this.#get('govern/microservices?options=statistics')) as {
      statistics: { instances: { count?: number } };
    };
    return statistics.instances.count ?? 0;
  }

  /** Returns the host names of all instances. Both syncers copy them unchanged, unlike the ids. */
  async hosts(): Promise<ReadonlySet<string>> {
    const { allServicesDetail = [] } = (await this.#get(
      'govern/microservices?options=instances',
    )) as { allServicesDetail?: readonly Listed[] };
    return new Set(allServicesDetail.flatMap(hostsOf));
  }

  /** Whether a consumer finds an instance on this host. */
  async finds(service: WatchedService, host: string): Promise<boolean> {
    const { appId, serviceName, environment: env } = service;
    const query = new URLSearchParams({ appId, serviceName, env, version: '0.0.0+' });
    const found = (await this.#get(`registry/instances?${query.toString()}`)) as Listed;
    return hostsOf(found).includes(host);
  }

  /**
   * Returns the milliseconds until `look` is true, or NaN after `limitMs`. Looks every `everyMs`, and less often as
   * time passes, so that waiting for a slow syncer does not load the machine.
   */
  async msUntil(look: () => Promise<boolean>, everyMs: number, limitMs: number): Promise<number> {
    const startMs = performance.now();
    while (!(await look())) {
      const elapsedMs = performance.now() - startMs;
      if (elapsedMs > limitMs) return Number.NaN;
      const pauseMs = Math.max(everyMs, Math.min(100, elapsedMs / 10), elapsedMs / 100);
      await wait(pauseMs, undefined, { signal: this.#signal });
    }
    return performance.now() - startMs;
  }

  async #get(path: string): Promise<unknown> {
    const response = await fetch(`${this.#url}/v4/default/${path}`, {
      headers: { 'x-domain-name': 'default' },
      // A signal of its own, because `fetch` leaves its listener on the signal for a while.
      signal: AbortSignal.any([this.#signal]),
    });
    if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${await response.text()}`);
    return response.json();
  }
}

function hostsOf({ instances = [] }: Listed): string[] {
  return instances.map(({ hostName }) => hostName);
}
