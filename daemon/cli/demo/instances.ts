// The application instances of one demo site. Like real ones, they send heartbeats, and register again if they must.

import { sleep, type Clock } from '../../support/clock.ts';
import { createRegistryClient, type RegistryClient } from './registry-client.ts';
import type { DemoSite } from './site.ts';

export interface DemoInstance {
  readonly service: string;
  readonly instance: string;
}

export class DemoInstances {
  readonly cluster: string;
  readonly client: RegistryClient;
  readonly #network: string;
  readonly #heartbeatMs: number;
  readonly #running = new Map<string, { readonly service: string; readonly endpoint: string }>();
  #started = 0;
  /** While it is set, only one of each service registers again at a registry that has lost them. */
  mostStayAway = false;

  /** `network` has the first three numbers of their addresses. */
  constructor(site: DemoSite, network: string, heartbeatSeconds: number) {
    this.cluster = site.cluster;
    this.client = createRegistryClient(site.lab.url, heartbeatSeconds);
    this.#heartbeatMs = heartbeatSeconds * 1000;
    this.#network = network;
  }

  get count(): number {
    return this.#running.size;
  }

  async start(service: string, number?: number): Promise<DemoInstance> {
    this.#started += 1;
    const instance = `${service}-${this.cluster}-${number ?? `0${this.#started}`}`;
    // A new instance at a known address would count as the restart of an old one.
    const [host, port] = [1 + (this.#started % 250), 8080 + Math.floor(this.#started / 250)];
    const endpoint = `rest://${this.#network}.${host}:${port}`;
    await this.client.register(service, instance, endpoint);
    this.#running.set(instance, { service, endpoint });
    return { service, instance };
  }

  async stop({ service, instance }: DemoInstance): Promise<void> {
    this.#running.delete(instance);
    await this.client.remove(service, instance);
  }

  /** Sends one heartbeat for each. */
  async #renew(): Promise<void> {
    const seen = new Set<string>();
    for (const [instance, { service, endpoint }] of this.#running) {
      const isKnown = await this.client.heartbeat(service, instance);
      const staysAway = this.mostStayAway && seen.has(service);
      seen.add(service);
      if (isKnown || staysAway || !this.#running.has(instance)) continue;
      await this.client.register(service, instance, endpoint);
    }
  }

  /** Renews until `signal` aborts. */
  async keepAlive(clock: Clock, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // The next round repeats one that has failed.
      await sleep(clock, this.#heartbeatMs, signal)
        .then(() => this.#renew())
        .catch(() => undefined);
    }
  }
}
