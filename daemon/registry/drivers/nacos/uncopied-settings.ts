// Finds the services of applications that have a protection threshold or a selector, which no copy gets. No list has
// them, so each service takes a request. These go one at a time, and nothing waits for them.

import type { StringMap } from '../../../model/service.ts';
import type { Clock } from '../../../support/clock.ts';
import type { Group } from '../../assemble.ts';
import { uncopiedProperty } from '../../codec/uncopied-fields.ts';
import type { Result } from '../../result.ts';
import { hasStamp } from './metadata-keys.ts';
import {
  locationOf,
  type NacosInstance,
  type ServiceLocation,
  type ServiceSettings,
} from './wire.ts';

const pauseMs = 500;
/** A refusal makes the client log in again, and the next service is most likely refused too. */
const failurePauseMs = 60_000;
const rereadMs = 300_000;

type ReadSettings = (location: ServiceLocation) => Promise<Result<ServiceSettings>>;

export class UncopiedSettings {
  readonly #read: ReadSettings;
  readonly #clock: Clock;
  readonly #unread = new Set<Group>();
  /** In the order in which they are due. */
  readonly #known = new Map<Group, { readonly property: StringMap; readonly dueMs: number }>();
  #nextMs = -Infinity;

  constructor(read: ReadSettings, clock: Clock) {
    this.#read = read;
    this.#clock = clock;
  }

  /** Takes the complete list of a service. */
  listed(group: Group, instances: readonly NacosInstance[]): void {
    if (instances.every(({ metadata }) => hasStamp(metadata))) this.#forget(group);
    else if (!this.#known.has(group)) this.#unread.add(group);
  }

  /** Returns the property that names the settings, for the applications of a service. */
  of(group: Group): StringMap | undefined {
    return this.#known.get(group)?.property;
  }

  /** Reads one service if one is due. Its next list shows the result. */
  async readNext(): Promise<void> {
    const group = this.#due();
    if (group === undefined) return;
    this.#nextMs = Infinity;
    const read = await this.#read(locationOf(group)).catch(() => undefined);
    const nowMs = this.#clock.monotonicMs();
    this.#nextMs = nowMs + (read?.ok === true ? pauseMs : failurePauseMs);
    const before = this.of(group) ?? {};
    // Its last application may have left meanwhile.
    if (!this.#forget(group)) return;
    const property = read?.ok === true ? propertyOf(read.value) : before;
    this.#known.set(group, { property, dueMs: nowMs + rereadMs });
  }

  #due(): Group | undefined {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#nextMs) return undefined;
    const [unread] = this.#unread;
    const [oldest] = this.#known;
    return unread ?? (oldest !== undefined && oldest[1].dueMs <= nowMs ? oldest[0] : undefined);
  }

  #forget(group: Group): boolean {
    return this.#unread.delete(group) || this.#known.delete(group);
  }
}

function propertyOf({ protectThreshold, selector }: ServiceSettings): StringMap {
  return uncopiedProperty({ protectThreshold, selector });
}
