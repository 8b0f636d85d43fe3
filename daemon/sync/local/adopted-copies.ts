// The copies that were taken over with an id of their own, by the instance that they stand for.

import type { Instance } from '../../model/service.ts';
import { isAdopted, stampKeys, type InstanceStamp } from '../../model/stamp.ts';

export interface AdoptedCopy {
  readonly instance: Instance;
  readonly stamp: InstanceStamp;
}

export class AdoptedCopies {
  readonly #byOrigin = new Map<string, AdoptedCopy>();

  get(site: string, instanceId: string): AdoptedCopy | undefined {
    return this.#byOrigin.size === 0 ? undefined : this.#byOrigin.get(originText(site, instanceId));
  }

  /** A stand-in keeps the id of an adopted copy while that is registered again. Otherwise a second copy would be written. */
  put(copy: AdoptedCopy): void {
    const instanceId = adoptedIdOf(copy);
    if (instanceId === undefined) return;
    const { instance, stamp } = copy;
    const origin = originText(stamp.originCluster, stamp.originInstance);
    if (isAdopted(instance)) this.#byOrigin.set(origin, copy);
    else if (!this.#byOrigin.has(origin)) {
      this.#byOrigin.set(origin, { instance: { ...instance, instanceId }, stamp });
    }
  }

  /** `others` are the copies that remain in its service. */
  drop(copy: AdoptedCopy, others: Iterable<AdoptedCopy>): void {
    const adoptedId = adoptedIdOf(copy);
    if (adoptedId === undefined) return;
    const { originCluster, originInstance } = copy.stamp;
    const adopted = this.get(originCluster, originInstance)?.instance;
    if (adopted?.serviceId !== copy.instance.serviceId || adopted.instanceId !== adoptedId) return;
    this.#byOrigin.delete(originText(originCluster, originInstance));
    for (const other of others) if (adoptedIdOf(other) === adoptedId) this.put(other);
  }
}

const adoptedIdOf = ({ instance }: AdoptedCopy) => instance.properties[stampKeys.adopted];
const originText = (site: string, instanceId: string): string => `${site}\n${instanceId}`;
