// What could be called, and has left the export. An instance that nobody saw leave may still run, and other sites keep its
// copies, so it stays callable. The open calls of all others may finish.

import { instanceRecordKey } from '../../model/records.ts';
import type { Instance } from '../../model/service.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { expiringMap, type ExpiringMap } from '../../support/expiring-map.ts';
import type { LocalView } from '../local/local-view.ts';
import { callableEndpoints } from '../rules/callable-endpoints.ts';
import { choiceFor, type CompiledRules } from '../rules/rules.ts';
import type { CallableService, ExportedEndpoint } from './callable-services.ts';
import type { ExportLog } from './export-log.ts';

/** A site gets this long to say that it keeps a copy. */
const graceMs = 60_000;
/** A site that is away may say so later. */
const memory = { ttlMs: 86_400_000, max: 10_000 };

interface Lost {
  readonly of: CallableService;
  readonly endpoint: ExportedEndpoint;
  readonly sinceMs: number;
}

export class FormerServices {
  readonly #log: ExportLog;
  readonly #view: LocalView;
  readonly #clock: Clock;
  /** By `host:port`. */
  readonly #lost: ExpiringMap<string, readonly Lost[]>;
  /** Without their endpoints, by id. */
  readonly #ended: ExpiringMap<string, CallableService>;
  #present: readonly CallableService[] = [];
  #reviewAtMs = Infinity;

  constructor(log: ExportLog, view: LocalView, clock: Clock) {
    this.#log = log;
    this.#view = view;
    this.#clock = clock;
    this.#lost = expiringMap(clock, memory);
    this.#ended = expiringMap(clock, { ...memory, max: 1_000 });
  }

  /** Whether `lost` may have changed although the export has not. */
  get isDue(): boolean {
    return this.#clock.monotonicMs() >= this.#reviewAtMs;
  }

  /** Takes what is exported now. */
  follow(services: readonly CallableService[]): void {
    const sinceMs = this.#clock.monotonicMs();
    const byId = new Map(services.map((each) => [each.service.serviceId, each]));
    let hasLost = false;
    for (const before of this.#present) {
      const { serviceId } = before.service;
      if (byId.get(serviceId) === before || before.verdict.calls === undefined) continue;
      const of = { ...before, endpoints: [] };
      if (!byId.has(serviceId)) this.#ended.set(serviceId, of);
      for (const endpoint of before.endpoints) {
        if (endpoint.instance.status !== 'UP' || !this.#isMissing(endpoint)) continue;
        const address = hostPort(endpoint.host, endpoint.port);
        // Dubbo has many services at one address.
        const others = this.#lost
          .get(address)
          ?.filter((each) => each.of === of || each.of.service.serviceId !== serviceId);
        this.#lost.set(address, [...(others ?? []), { of, endpoint, sinceMs }]);
        hasLost = true;
      }
    }
    this.#present = services;
    if (hasLost) this.registered(this.#view.natives());
    this.#lost.purgeStale();
    this.#reviewAtMs = this.#lost.size === 0 ? Infinity : sinceMs + graceMs;
  }

  /** The calls of a lost instance must not reach another service that has taken its address. */
  registered(instances: Iterable<Instance>): void {
    if (this.#lost.size === 0) return;
    for (const instance of instances) {
      for (const { host, port } of callableEndpoints(instance)) {
        const lost = this.#lost.peek(hostPort(host, port));
        const name = this.#view.byId(instance.serviceId)?.service.name;
        if (lost === undefined || lost.some(({ of }) => of.service.name === name)) continue;
        this.#lost.delete(hostPort(host, port));
        this.#reviewAtMs = 0;
      }
    }
  }

  /** Returns the lost endpoints that are still wanted, each as a service under the present rules. */
  lost(rules: CompiledRules, isKept: (instance: Instance) => boolean): CallableService[] {
    const recentMs = this.#clock.monotonicMs() - graceMs;
    return [...this.#lost.rkeys()].flatMap((address) => {
      const all = this.#lost.peek(address) ?? [];
      return all.flatMap(({ of, endpoint, sinceMs }) => {
        const { instance } = endpoint;
        if (!this.#isMissing(endpoint) || (sinceMs <= recentMs && !isKept(instance))) return [];
        // A hold may last longer than the memory.
        this.#lost.set(address, all);
        const verdict = rules.exportVerdict(of.service);
        const isIncluded = verdict.included && choiceFor(verdict, instance, of.service).included;
        return isIncluded ? { ...of, verdict, endpoints: [endpoint] } : [];
      });
    });
  }

  /** Returns the services that have ended, under the present rules. */
  ended(rules: CompiledRules): CallableService[] {
    return Array.from(this.#ended.values(), (each) => ({
      ...each,
      verdict: rules.exportVerdict(each.service),
    }));
  }

  #isMissing({ instance }: ExportedEndpoint): boolean {
    return this.#log.isMissing(instanceRecordKey(instance));
  }
}
