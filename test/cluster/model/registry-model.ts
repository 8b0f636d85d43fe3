// A model of the registry of one site, behind the real writer. A write is two requests (a look, and
// the change). Each change is checked when sent and on arrival.

import { stampKeys } from '../../../daemon/model/stamp.ts';
import type { Instance } from '../../../daemon/model/service.ts';
import type { RegistryDriver, WriteResult } from '../../../daemon/registry/driver.ts';
import { failedAs } from '../../../daemon/registry/write-failure.ts';
import { InstanceWriter } from '../../../daemon/registry/writer/instances.ts';
import type { Sink } from '../../../daemon/registry/writer/sink.ts';
import type { Random } from '../../../daemon/support/random.ts';
import type { VirtualClock } from '../../../daemon/support/virtual-clock.fixture.ts';
import { call, type Link } from '../../../daemon/support/model-network.fixture.ts';
import type { ModelProcess } from '../../../daemon/support/model-process.fixture.ts';

const requestMs = 3_000;
const ignore = (): undefined => undefined;

/** A copy in the registry. */
export interface ModelCopy {
  readonly id: string;
  readonly version: number;
  readonly epoch: number;
}

export class ModelRegistry {
  readonly copies = new Map<string, ModelCopy>();
  /** Violations so far. */
  readonly faults: string[] = [];
  /** The copies that should exist. None of them may be removed. */
  readonly wanted: ReadonlyMap<string, number>;
  looks = 0;
  landed = 0;
  /** Called when a driver begins a removal. */
  removes: (node: string, id: string) => void = () => undefined;
  /** Instances named again after an absence. Removals sent before that may still arrive. */
  readonly returned = new Set<string>();
  readonly #clock: VirtualClock;
  readonly #random: Random;
  readonly #newest = { sent: 0, landed: 0 };

  constructor(clock: VirtualClock, random: Random, wanted: ReadonlyMap<string, number>) {
    this.#clock = clock;
    this.#random = random;
    this.wanted = wanted;
  }

  /** Reads all copies. */
  read(process: ModelProcess, link: Link): Promise<ReadonlyMap<string, ModelCopy>> {
    return this.#ask(process, link, () => new Map(this.copies));
  }

  /** Returns the driver of one replica, as far as it writes. `epoch` returns its current term. */
  driver(process: ModelProcess, link: Link, node: string, epoch: () => number): RegistryDriver {
    const ask = async <T>(apply: () => T): Promise<WriteResult<T>> => {
      try {
        return { ok: true, value: await this.#ask(process, link, apply) };
      } catch (error) {
        return failedAs('timeout', String(error));
      }
    };
    const write = (id: string, own: number, apply: () => void): Promise<WriteResult<void>> => {
      this.#judge('sent', node, id, own);
      return ask(() => {
        // Writes of a killed replica may arrive late. The next one's view will show them.
        if (!process.isDead) this.#judge('landed', node, id, own);
        this.landed += 1;
        apply();
      });
    };
    /** The term in which each removal began. */
    const removalEpochs = new Map<string, number>();
    const requests: Partial<Sink<ModelCopy>> = {
      services: { kind: 'stored' } as Sink<ModelCopy>['services'],
      get: ({ instanceId }) =>
        ask(() => {
          this.looks += 1;
          return [this.copies.get(instanceId) ?? []].flat();
        }),
      decode: (copy) => stampedCopy(copy.id, copy.version, copy.epoch),
      put: ({ copy }) => {
        const stored = readCopy(copy);
        return write(stored.id, stored.epoch, () => this.copies.set(stored.id, stored));
      },
      delete: ({ id }) =>
        write(id, removalEpochs.get(id) ?? 0, () => {
          if (this.wanted.has(id) && !this.returned.has(id)) {
            this.faults.push(`${node} removed ${id}, which is wanted`);
          }
          this.copies.delete(id);
        }),
    };
    const writer = new InstanceWriter({
      sink: requests as Sink<ModelCopy>,
      traits: {},
      events: { putting: ignore, changed: ignore, put: ignore, deleted: ignore, removed: ignore },
      serviceOf: ignore,
    });
    const parts: Partial<RegistryDriver> = {
      putInstance: (key, copy, signal) => writer.put(key, copy, signal),
      removeInstance: (ref, cluster, signal) => {
        this.removes(node, ref.instanceId);
        removalEpochs.set(ref.instanceId, epoch());
        return writer.remove(ref, cluster, signal);
      },
    };
    return parts as RegistryDriver;
  }

  #ask<T>(process: ModelProcess, link: Link, apply: () => T): Promise<T> {
    const [clock, random] = [this.#clock, this.#random];
    const serverMs = (): number => random.next() * 5;
    return call({ clock, random, process, link, serverMs, deadlineMs: requestMs }, apply);
  }

  #judge(when: 'sent' | 'landed', node: string, id: string, epoch: number): void {
    if (epoch < this.#newest[when]) {
      this.faults.push(
        `at ${Math.round(this.#clock.monotonicMs())} ms ${node} ${when} a write of ${id} ` +
          `in epoch ${epoch} after one of epoch ${this.#newest[when]}`,
      );
    }
    this.#newest[when] = Math.max(this.#newest[when], epoch);
  }
}

/** A copy as the engine would stamp it. */
export function stampedCopy(id: string, version: number, epoch: number): Instance {
  const properties = {
    [stampKeys.originCluster]: 'east',
    [stampKeys.originService]: 's',
    [stampKeys.originInstance]: id,
    [stampKeys.epoch]: String(epoch),
    version: String(version),
  };
  return { serviceId: 'copy-s', instanceId: id, hostName: '', properties } as unknown as Instance;
}

function readCopy({ instanceId, properties }: Instance): ModelCopy {
  return {
    id: instanceId,
    version: Number(properties.version),
    epoch: Number(properties[stampKeys.epoch]),
  };
}
