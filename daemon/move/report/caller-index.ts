// Asks the registry here for the callers of all its services. That costs a request per service.

import type { Consumer } from '../../registry/driver.ts';
import { dubboName } from '../../sync/rules/dubbo-names.ts';
import { askCallers } from '../../api/control/callers.ts';
import type { FactSources } from './fact-sources.ts';
import { reused } from './reused.ts';

interface IndexedCallers {
  /** As `MoveSide.callers`. */
  readonly coverage: 'told' | 'partly' | 'failed';
  /** By the id of the service. */
  readonly consumers: ReadonlyMap<string, readonly Consumer[]>;
}

/** Below the time that a peer waits for the answer. */
const timeoutMs = 40_000;

/** Whether a registry of this kind knows who asks it. */
export function tellsCallers(kind: string): boolean {
  return ['nacos', 'servicecenter', 'zookeeper'].includes(kind);
}

export class CallerIndex {
  readonly #sources: FactSources;
  readonly read: () => Promise<IndexedCallers>;

  constructor(sources: FactSources) {
    this.#sources = sources;
    this.read = reused(sources.clock, () => this.#ask());
  }

  async #ask(): Promise<IndexedCallers> {
    const { condition, registry } = this.#sources.engine.status();
    if (condition.state !== 'answering') return { coverage: 'failed', consumers: new Map() };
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
    return { coverage, consumers };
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
