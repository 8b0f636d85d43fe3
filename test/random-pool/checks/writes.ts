// Checks 1 to 3, on every write in the registries' own histories. A write arrives some time after its cause, so it is
// right if the model has allowed it at any moment since the pool last recovered.

import { applicationAgent } from '../../support/application.ts';
import type { PastChange } from '../../support/checker/history.ts';
import type { Finding } from '../history.ts';
import { callsOf } from '../model/calls.ts';
import { expectationOf, type Expectation } from '../model/expectation.ts';
import { fallbackOf } from '../model/fallback.ts';
import { presentName, type Instance, type Model } from '../model/model.ts';
import { registeredEndpoint } from '../pool/callers.ts';

interface Allowance extends Pick<Expectation, 'barriers' | 'isRemovable'> {
  /** Whether the copy may have an address of its syncer. */
  readonly mayBeCalled: boolean;
  /** Whether it may be a fallback by itself, and whether together with all of its origin. */
  readonly mayBeWorse: boolean;
  readonly mayOriginBeWorse: boolean;
}

export class WriteChecker {
  readonly #model: Model;
  /** By registry and endpoint. */
  readonly #allowed = new Map<string, Allowance>();
  /** The services that applications have created, by registry and id. */
  readonly #nativeServices = new Set<string>();
  /** What each registry lists, by id. */
  readonly #listed = new Map<string, Map<string, Instance | undefined>>();
  /** The copies that registries have had, by registry and endpoint. */
  readonly #received = new Set<string>();
  /** The services, by registry, that an instance has left since the last recovery. A syncer may count on it a little longer. */
  readonly #shrunk = new Set<string>();

  constructor(model: Model) {
    this.#model = model;
  }

  /** Also allows what a state allows: the present one, or one that a running step may lead to. */
  allow(state: Model = this.#model): void {
    for (const [key, now] of expectations(state)) {
      const before = this.#allowed.get(key) ?? now;
      this.#allowed.set(key, {
        barriers: before.barriers.filter((barrier) => now.barriers.includes(barrier)),
        isRemovable: before.isRemovable || now.isRemovable,
        mayBeCalled: before.mayBeCalled || now.mayBeCalled,
        mayBeWorse: before.mayBeWorse || now.mayBeWorse,
        mayOriginBeWorse: before.mayOriginBeWorse || now.mayOriginBeWorse,
      });
    }
  }

  /** Forgets earlier states, except for copies that may not have caught up with them, as during a pause. */
  recovered(): void {
    this.#shrunk.clear();
    for (const [key, now] of expectations(this.#model)) {
      if (now.settled === 'either') continue;
      if (now.isRemovable) this.#received.delete(key);
      this.#allowed.set(key, now);
    }
  }

  /** Whether a registry has had this copy, and its syncer has had no reason to forget it. */
  hasReceived(registry: string, { endpoint }: Instance): boolean {
    const key = `${registry} ${endpoint}`;
    const site = this.#model.sites.find(({ names }) => names.includes(registry));
    const mayHaveLostData = (site?.recent.forgottenPorts ?? site?.recent.forgottenCopies) === true;
    return this.#received.has(key) && !this.#allowed.get(key)!.isRemovable && !mayHaveLostData;
  }

  /** Takes the changes of a registry in their order. */
  judge(registry: string, change: PastChange): Finding | undefined {
    const { kind, cause, who, what, serviceId } = change;
    const site = this.#model.sites.find(({ names }) => names.includes(registry))?.id;
    const finding = (name: string, subject: string, origin = site): Finding => ({
      kind: name,
      sites: [site, origin].filter((id) => id !== undefined),
      detail: `${subject} in the registry ${registry}: ${kind} (${cause}, ${what})`,
    });
    this.#follow(registry, change);
    const service = `${registry} ${serviceId}`;
    if (kind === 'service-created') {
      if (who === applicationAgent) this.#nativeServices.add(service);
      else this.#nativeServices.delete(service);
    }
    if (who === applicationAgent || cause === 'fault') return undefined;
    if (kind.startsWith('service-') && this.#nativeServices.has(service)) {
      return finding('touched:service', `the service ${serviceId}`);
    }
    const instance = this.#instanceOf(change);
    if (instance === undefined) return undefined;
    const broken = this.#brokenBy(change, instance, registry);
    return broken === undefined ? undefined : finding(broken, describe(instance), instance.site);
  }

  /** Whether an application of the test has lost its lease, although it runs. */
  hasStarved(registry: string, change: PastChange): boolean {
    const instance = this.#instanceOf(change);
    return (
      change.cause === 'lease-ended' &&
      instance?.registry === presentName(this.#model, registry) &&
      instance.state === 'running'
    );
  }

  #follow(registry: string, change: PastChange): void {
    const { kind, what, serviceId, instance } = change;
    const isWiped = kind === 'server' && what.includes('data: lose');
    if (isWiped || !this.#listed.has(registry)) this.#listed.set(registry, new Map());
    const [listed, id] = [this.#listed.get(registry)!, `${serviceId}/${instance?.instanceId}`];
    const known = this.#instanceOf(change);
    if (kind === 'instance-registered') listed.set(id, known);
    if (kind === 'instance-removed') listed.delete(id);
    if (known === undefined) return;
    const key = `${registry} ${known.endpoint}`;
    if (kind === 'instance-registered') this.#received.add(key);
    const hasEnded = known.state !== 'running' || this.#allowed.get(key)?.isRemovable === true;
    if (kind === 'instance-removed' && hasEnded)
      this.#shrunk.add(`${registry} ${known.service} ${known.registry}`);
  }

  #instanceOf({ instance }: PastChange): Instance | undefined {
    return this.#model.instances.find(({ endpoint }) => endpoint === registeredEndpoint(instance));
  }

  #brokenBy(
    { kind, cause, instance: copy }: PastChange,
    instance: Instance,
    registry: string,
  ): string | undefined {
    if (instance.registry === presentName(this.#model, registry))
      return cause === 'lease-ended' ? undefined : 'touched:instance';
    const { barriers, isRemovable, mayBeCalled } = this.#allowed.get(
      `${registry} ${instance.endpoint}`,
    )!;
    if (!mayBeCalled && copy?.endpoints?.join() !== instance.endpoint) return 'call:unrequested';
    if (kind !== 'instance-removed') return barriers[0] && `leak:${barriers[0]}`;
    // A copy that has leaked is reported once.
    if (isRemovable || barriers.length > 0) return undefined;
    // While a copy is rewritten, consumers find the instance under another id.
    if ([...this.#listed.get(registry)!.values()].includes(instance)) return undefined;
    if (cause !== 'lease-ended' && this.#mayBeHidden(instance, registry)) return undefined;
    return `false-removal:${cause === 'lease-ended' ? 'expired' : 'deleted'}`;
  }

  /** Whether the copy may be a fallback, and its service may have something better. */
  #mayBeHidden({ service, endpoint, registry: home }: Instance, registry: string): boolean {
    const { mayBeWorse, mayOriginBeWorse } = this.#allowed.get(`${registry} ${endpoint}`)!;
    const listed = new Set(this.#listed.get(registry)!.values());
    return this.#model.instances.some(
      (other) =>
        other.service === service &&
        (mayBeWorse || (mayOriginBeWorse && other.registry !== home)) &&
        (listed.has(other) || this.#shrunk.has(`${registry} ${service} ${other.registry}`)),
    );
  }
}

export function describe({ service, endpoint, registry }: Instance): string {
  return `${service} at ${endpoint} of ${registry}`;
}

function* expectations(model: Model): Iterable<readonly [string, Expectation & Allowance]> {
  for (const registry of model.sites.flatMap(({ names }) => names)) {
    const name = presentName(model, registry);
    for (const instance of model.instances) {
      const mayBeCalled = callsOf(model, instance, name).requested !== 'no';
      const expectation = expectationOf(model, instance, name);
      const { byItself, byOrigin } = fallbackOf(model, instance, name, 'lately');
      const worse = { mayBeWorse: byItself !== 'no', mayOriginBeWorse: byOrigin !== 'no' };
      yield [`${registry} ${instance.endpoint}`, { ...expectation, ...worse, mayBeCalled }];
    }
  }
}
