// Keeps what the lists of services mean for consumers, and tells the engine when that changes.

import type { ServiceKey } from '../../../model/service.ts';
import type { Clock } from '../../../support/clock.ts';
import type { Group, InformerContext } from '../../assemble.ts';
import type { NacosApi } from './api.ts';
import { DubboLevels } from './dubbo-levels.ts';
import { DubboMappings } from './dubbo-mappings.ts';
import type { Listing } from './entries.ts';
import type { NativeService } from './persistence.ts';
import { ServiceStates } from './service-states.ts';
import { locationOf, type NacosInstance } from './wire.ts';

export interface ObservationOptions {
  readonly api: Pick<NacosApi, 'interfacesOf' | 'generation'>;
  readonly clock: Clock;
  readonly informer: InformerContext<Listing>;
  readonly consumerViewChanged: (key: ServiceKey) => void;
}

export class Observations {
  /** `Generation.mixesTypes` at the last read. */
  mixesTypes = false;
  readonly states = new ServiceStates();
  readonly levels = new DubboLevels();
  readonly #options: ObservationOptions;
  readonly #mappings: DubboMappings;
  readonly #changed = new Set<Group>();

  constructor(options: ObservationOptions) {
    this.#options = options;
    this.#mappings = new DubboMappings(options.api, options.clock);
  }

  /** Takes the complete list of a service, with the copies of other sync tools apart. */
  listed(
    group: Group,
    instances: readonly NacosInstance[],
    ofTools: readonly NacosInstance[],
  ): void {
    if (this.states.update(group, instances, ofTools)) this.#changed.add(group);
    this.levels.update(group, instances);
  }

  nativeServices(): readonly NativeService[] {
    const groups = new Set<Group>();
    for (const { group, origin } of this.#options.informer.cache.entries()) {
      if (origin === undefined) groups.add(group);
    }
    return Array.from(groups, (group) => ({
      location: locationOf(group),
      isPersistent: this.states.get(group)?.persistent !== undefined,
    }));
  }

  afterRead(): void {
    this.#noteGeneration();
    this.#announce();
    // The next read does not wait for the mappings. If reading them fails, it is repeated after that read.
    this.#readMappings().catch(() => undefined);
  }

  #noteGeneration(): void {
    const { mixesTypes } = this.#options.api.generation();
    if (mixesTypes === this.mixesTypes) return;
    this.mixesTypes = mixesTypes;
    for (const group of this.#options.informer.cache.groups()) this.#changed.add(group);
  }

  async #readMappings(): Promise<void> {
    const mappings = await this.#mappings.refresh(this.levels.instanceOnly);
    if (mappings === undefined) return;
    this.levels.setMappings(mappings);
    this.#announce();
  }

  #announce(): void {
    const hasChangedLevel = this.levels.settle();
    if (hasChangedLevel === undefined && this.#changed.size === 0) return;
    for (const { group, key } of this.#options.informer.cache.services()) {
      if (this.#changed.has(group) || hasChangedLevel?.(group) === true) {
        this.#options.consumerViewChanged(key);
      }
    }
    this.#changed.clear();
  }
}
