// Asks the registry here for the callers of all its services. That costs a request per service, so an answer is used
// again for ten times as long as it took. A small registry is therefore asked almost every time.

import type { Consumer } from '../../../registry/driver.ts';
import { dubboName } from '../../../sync/rules/dubbo-names.ts';
import { askCallers } from '../callers.ts';
import type { FactSources } from './fact-sources.ts';

interface Survey {
  /** As `MoveSide.callers`. */
  readonly coverage: 'told' | 'partly' | 'failed';
  /** By the id of the service. */
  readonly consumers: ReadonlyMap<string, readonly Consumer[]>;
}

/** Below the time that a peer waits for the answer. */
const timeoutMs = 40_000;
const reuseFactor = 10;
/** An older answer is never used, however long it took. */
const longestReuseMs = 60_000;

/** Whether a registry of this kind knows who asks it. */
export function tellsCallers(kind: string): boolean {
  return ['nacos', 'servicecenter', 'zookeeper'].includes(kind);
}

export class CallerSurvey {
  readonly #sources: FactSources;
  #last: { readonly survey: Survey; readonly atMs: number; readonly reuseMs: number } | undefined;
  #running: Promise<Survey> | undefined;

  constructor(sources: FactSources) {
    this.#sources = sources;
  }

  async read(): Promise<Survey> {
    const last = this.#last;
    const ageMs = this.#sources.clock.monotonicMs() - (last?.atMs ?? 0);
    if (last !== undefined && ageMs < last.reuseMs) return last.survey;
    this.#running ??= this.#ask().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #ask(): Promise<Survey> {
    const { engine, clock } = this.#sources;
    const { condition, registry } = engine.status();
    if (condition.state !== 'answering') return { coverage: 'failed', consumers: new Map() };
    const beganMs = clock.monotonicMs();
    const services = this.#usedServices();
    const asked = services.map(({ domain, project, serviceId }) => ({
      domain,
      project,
      serviceId,
    }));
    const consumers = await askCallers(this.#sources, asked, timeoutMs);
    const present = new Set(this.#usedServices().map(({ serviceId }) => serviceId));
    const untold = asked.filter(
      ({ serviceId }) => !consumers.has(serviceId) && present.has(serviceId),
    );
    // ZooKeeper only knows the callers of Dubbo services, and its driver answers for no others.
    const isPartial = registry.kind === 'zookeeper';
    const mustTell = isPartial ? this.#dubboServiceIds() : present;
    const hasFailed = untold.some(({ serviceId }) => mustTell.has(serviceId));
    const coverage = hasFailed ? 'failed' : untold.length > 0 ? 'partly' : 'told';
    const atMs = clock.monotonicMs();
    const reuseMs = Math.min((atMs - beganMs) * reuseFactor, longestReuseMs);
    this.#last = { survey: { coverage, consumers }, atMs, reuseMs };
    return this.#last.survey;
  }

  /** Whoever asks for a service without instances loses nothing with the registry. */
  #usedServices() {
    return this.#sources.engine
      .services()
      .filter((row) => row.nativeInstances > 0 || Object.keys(row.foreignInstances).length > 0);
  }

  #dubboServiceIds(): ReadonlySet<string> {
    const { engine } = this.#sources;
    const { cluster, peers } = engine.status();
    const names = new Set<string>();
    for (const site of [cluster, ...peers.map((peer) => peer.cluster)]) {
      for (const { here } of engine.siteServices(site)) {
        if (dubboName(here) !== undefined) names.add(here.name);
      }
    }
    return new Set(
      engine.services().flatMap((row) => (names.has(row.name) ? [row.serviceId] : [])),
    );
  }
}
