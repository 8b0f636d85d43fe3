// Finds the interfaces of Dubbo applications that register only at application level. Dubbo lists the applications of
// each interface in a configuration of the group `mapping`. Sites without such applications cause no request.

import type { Clock } from '../../../support/clock.ts';
import type { Group } from '../../assemble.ts';
import type { NacosApi } from './api.ts';
import type { InstanceOnly } from './dubbo-levels.ts';
import { locationOf } from './wire.ts';

/** Dubbo writes a mapping in the background, so it may come after the instance, and an operator may grant access later. */
const firstRetryMs = 2_000;
const maxRetryMs = 600_000;

interface Mapping {
  readonly revisions: string;
  readonly interfaces: readonly string[];
  readonly pauseMs: number;
  readonly dueMs: number;
}

export class DubboMappings {
  readonly #api: Pick<NacosApi, 'interfacesOf'>;
  readonly #clock: Clock;
  readonly #known = new Map<Group, Mapping>();
  #isReading = false;

  constructor(api: Pick<NacosApi, 'interfacesOf'>, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** Reads what is due, and returns the interfaces by application. Returns `undefined` if nothing was read. */
  async refresh(
    applications: readonly InstanceOnly[],
  ): Promise<ReadonlyMap<Group, readonly string[]> | undefined> {
    if (this.#isReading) return undefined;
    const present = new Set(applications.map(({ group }) => group));
    for (const group of this.#known.keys()) if (!present.has(group)) this.#known.delete(group);
    const nowMs = this.#clock.monotonicMs();
    const due = applications.filter(({ group, revisions }) => {
      const known = this.#known.get(group);
      return known?.revisions !== revisions || known.dueMs <= nowMs;
    });
    if (due.length === 0) return undefined;
    this.#isReading = true;
    try {
      for (const application of due) await this.#read(application);
    } finally {
      this.#isReading = false;
    }
    return new Map(Array.from(this.#known, ([group, { interfaces }]) => [group, interfaces]));
  }

  async #read({ group, revisions }: InstanceOnly): Promise<void> {
    const before = this.#known.get(group);
    const { project, name } = locationOf(group);
    const read = await this.#api.interfacesOf(project, name);
    const pauseMs =
      before?.revisions === revisions ? Math.min(maxRetryMs, 4 * before.pauseMs) : firstRetryMs;
    this.#known.set(group, {
      revisions,
      interfaces: read.ok ? read.value : (before?.interfaces ?? []),
      pauseMs,
      dueMs: this.#clock.monotonicMs() + pauseMs,
    });
  }
}
