// Simulates the applications of the demo. Each step changes one registry, then polls the other one
// until the change is readable there.

import type { Clock } from '../../support/clock.ts';
import { sleep } from '../../support/clock.ts';
import { randomInt, type Random } from '../../support/random.ts';
import type { DemoInstance, DemoInstances } from './instances.ts';
import type { RegistryClient } from './registry-client.ts';

export type StepKind = 'register' | 'status' | 'properties' | 'remove';

export interface StepResult {
  readonly kind: StepKind;
  readonly timeMs: number;
  readonly service: string;
  readonly instance: string;
  readonly from: string;
  readonly to: string;
  /**
   * Time from the registry's acknowledgement until the other registry shows the change, or
   * `undefined` if it never does.
   */
  readonly delayMs: number | undefined;
}

interface Running extends DemoInstance {
  readonly end: DemoInstances;
}

/** How long, and how often, to look for a change in the other registry. */
const limitMs = 30_000;
const checkIntervalMs = 5;
/** A cut link, a pause or a rule keeps a change waiting, which is then looked for less often. */
const slowAfterMs = 2_000;
const slowIntervalMs = 200;

export const services = ['orders', 'payment', 'stock', 'carts', 'users'];

/** The applications of both sites. */
export class DemoApplications {
  readonly #ends: readonly [DemoInstances, DemoInstances];
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #link: { readonly isCut: boolean };
  readonly #running: Running[] = [];
  /** At most one instance is down. It may have no copy, at which another change could be seen. */
  #down: Running | undefined;
  #count = 0;
  /** Steps since the last one that removed an instance. */
  #sinceRemoval = 0;

  constructor(
    ends: readonly [DemoInstances, DemoInstances],
    link: { readonly isCut: boolean },
    clock: Clock,
    random: Random,
  ) {
    this.#link = link;
    this.#ends = ends;
    this.#clock = clock;
    this.#random = random;
  }

  /** Does one step of this kind and waits until the other site shows it. */
  async step(kind: StepKind, signal: AbortSignal): Promise<StepResult> {
    const chosen = kind === 'register' ? await this.#start() : this.#choose(kind);
    const { end, service, instance } = chosen;
    const other = end === this.#ends[0] ? this.#ends[1] : this.#ends[0];
    this.#sinceRemoval = kind === 'remove' ? 0 : this.#sinceRemoval + 1;
    const isThere = await this.#act(kind, chosen);
    const timeMs = this.#clock.nowMs();
    const delayMs = await this.#look(() => isThere(other.client), signal);
    return { kind, timeMs, service, instance, from: end.cluster, to: other.cluster, delayMs };
  }

  /**
   * Returns the next kind of step. It keeps three to twelve instances running, and spaces out removals,
   * because a syncer could take many at once for a registry that has lost its data.
   */
  nextKind(): StepKind {
    if (this.#running.length < 3) return 'register';
    const dice = randomInt(this.#random, 10);
    if (dice < 4 && this.#running.length < 12) return 'register';
    if (dice < 6) return 'status';
    return dice < 8 || this.#sinceRemoval < 3 ? 'properties' : 'remove';
  }

  async #start(): Promise<Running> {
    const end = this.#ends[this.#count % 2 === 0 ? 0 : 1];
    const service = services[this.#count % services.length] ?? 'orders';
    this.#count += 1;
    const started = { end, ...(await end.start(service, this.#count)) };
    this.#running.push(started);
    return started;
  }

  #choose(kind: StepKind): Running {
    const down = this.#down;
    const up = this.#running.filter((one) => one !== down);
    const isUps = up.length > 0 && (kind !== 'status' || down === undefined);
    const chosen = isUps ? up[randomInt(this.#random, up.length)] : down;
    if (chosen === undefined) throw new Error('no application runs');
    if (kind === 'status' || (kind === 'remove' && !isUps)) this.#down = isUps ? chosen : undefined;
    return chosen;
  }

  /** Performs the step. Returns a function that checks whether a registry shows the change. */
  async #act(
    kind: StepKind,
    { end, service, instance }: Running,
  ): Promise<(client: RegistryClient) => Promise<boolean>> {
    const shown = async (client: RegistryClient) =>
      (await client.find(service)).find(
        ({ properties }) => properties?.['syncer-origin-instance'] === instance,
      );
    switch (kind) {
      case 'register':
        return async (client) => (await shown(client)) !== undefined;
      case 'status': {
        const present = (await end.client.find(service)).find((one) => one.instanceId === instance);
        const status = present?.status === 'UP' ? 'DOWN' : 'UP';
        await end.client.setStatus(service, instance, status);
        // A copy that is down is withheld beside one that is up.
        return async (client) => ((await shown(client))?.status ?? 'DOWN') === status;
      }
      case 'properties': {
        this.#count += 1;
        const build = String(this.#count);
        await end.client.setProperties(service, instance, { build });
        return async (client) => (await shown(client))?.properties?.build === build;
      }
      case 'remove': {
        await end.stop({ service, instance });
        const at = this.#running.findIndex((one) => one.instance === instance);
        this.#running.splice(at, 1);
        return async (client) => (await shown(client)) === undefined;
      }
    }
  }

  async #look(isThere: () => Promise<boolean>, signal: AbortSignal): Promise<number | undefined> {
    const start = this.#clock.monotonicMs();
    let deadlineMs = start + limitMs;
    for (;;) {
      const there = await isThere();
      const passedMs = this.#clock.monotonicMs() - start;
      if (there) return passedMs;
      if (this.#link.isCut) deadlineMs = start + passedMs + limitMs;
      if (start + passedMs > deadlineMs) return undefined;
      await sleep(this.#clock, passedMs > slowAfterMs ? slowIntervalMs : checkIntervalMs, signal);
    }
  }
}
