// Simulated applications: they register, renew every five seconds, change, crash and move, and
// know nothing about syncers.

import type { Instance, Service } from '../../daemon/model/service.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import type { ModelRegistry } from './model-registry.ts';

const renewMs = 5000;

export interface ApplicationOptions {
  readonly clock: Clock;
  readonly registry: ModelRegistry;
  readonly site: number;
  readonly service: Service;
  readonly instanceId: string;
  readonly endpoint: string;
}

export class Application {
  readonly site: number;
  readonly instanceId: string;
  readonly endpoint: string;
  readonly service: Service;
  serviceId = '';
  alive = false;
  /** When it first registered after its last start. `Infinity` until then. */
  firstRegisteredMs = Infinity;
  readonly #clock: Clock;
  readonly #registry: ModelRegistry;
  #version = 0;
  #stalledUntilMs = 0;
  #endsWithRegistration = false;

  constructor(options: ApplicationOptions) {
    this.#clock = options.clock;
    this.#registry = options.registry;
    this.site = options.site;
    this.service = options.service;
    this.instanceId = options.instanceId;
    this.endpoint = options.endpoint;
  }

  start(): void {
    if (this.alive) return;
    this.alive = true;
    this.firstRegisteredMs = this.#known ? this.#clock.monotonicMs() : Infinity;
    this.#beat();
  }
  /**
   * Starts in the place of the copy that has its id. It ends if the registry loses it, because the syncer then rightly
   * registers that id without asking.
   */
  displace(): void {
    this.#registry.unregister(this.#registry.putService(this.service), this.instanceId);
    this.start();
    this.#endsWithRegistration = true;
  }
  /** Unregisters and ends. */
  stop(): void {
    this.alive = false;
    if (this.#reachable && this.#known) this.#registry.unregister(this.serviceId, this.instanceId);
  }
  crash(): void {
    this.alive = false;
  }
  /** Runs on, but does not reach the registry for a while. */
  stall(forMs: number): void {
    this.#stalledUntilMs = this.#clock.monotonicMs() + forMs;
  }
  /** Writes new properties. */
  change(): void {
    this.#version++;
    if (this.alive && this.#reachable && this.#known) this.#register();
  }

  /** What it registers. */
  get content(): Instance {
    return {
      serviceId: this.serviceId,
      instanceId: this.instanceId,
      endpoints: [this.endpoint],
      hostName: `host-${this.site}`,
      status: this.#version % 3 === 2 ? 'DOWN' : 'UP',
      properties: { version: String(this.#version) },
      healthCheck: { mode: 'push', port: 0, interval: 10, times: 2, url: '' },
      dataCenterInfo: undefined,
      version: '',
    };
  }

  get #reachable(): boolean {
    return this.#registry.isReachable && this.#clock.monotonicMs() >= this.#stalledUntilMs;
  }
  get #known(): boolean {
    this.#registry.expire();
    return this.#registry.find(this)?.instance.endpoints[0] === this.endpoint;
  }

  #register(): void {
    this.serviceId = this.#registry.putService(this.service);
    this.firstRegisteredMs = Math.min(this.firstRegisteredMs, this.#clock.monotonicMs());
    this.#registry.register(this.serviceId, this.content);
  }

  #beat(): void {
    if (this.#endsWithRegistration && !this.#known) this.alive = false;
    if (!this.alive) return;
    if (this.#reachable && !this.#registry.renew(this.serviceId, this.instanceId)) {
      this.#register();
    } else if (this.#reachable) {
      // The registry was unreachable when this changed.
      const held = this.#registry.services.get(this.serviceId)?.instances.get(this.instanceId);
      if (held?.instance.properties.version !== String(this.#version)) this.#register();
    }
    this.#clock.after(renewMs, () => this.#beat());
  }
}
