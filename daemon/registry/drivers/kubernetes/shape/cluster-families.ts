// Finds out which address families a cluster has. No object that the driver may read says so, but the server fills them
// in when it checks a Service without creating it.

import { Emitter } from '../../../../../proto/system/emitter.ts';
import { collectionPath, isNotFound } from '../api.ts';
import type { Client } from '../client.ts';
import { manager, owner, serviceShape, withMarks, type Marks } from '../wire.ts';

/** If the server has not told the families, it is asked again after this time. */
const retryIntervalMs = 60_000;

/** It is headless, so that it needs no free address. Without a selector it would get both families in any cluster. */
const trialService = {
  metadata: { generateName: `${owner}-`, labels: { [manager]: owner } },
  spec: { clusterIP: 'None', selector: { [manager]: owner }, ipFamilyPolicy: 'PreferDualStack' },
};

export class ClusterFamilies {
  readonly found = new Emitter();
  readonly #client: Client;
  readonly #marks: Marks;
  readonly #nowMs: () => number;
  #known: readonly string[] | undefined;
  #asking: Promise<void> | undefined;
  #dueMs = -Infinity;

  constructor(client: Client, marks: Marks, nowMs: () => number) {
    this.#client = client;
    this.#marks = marks;
    this.#nowMs = nowMs;
  }

  /** `IPv4`, `IPv6` or both, the cluster's default first. `undefined` until the server has told them. */
  get known(): readonly string[] | undefined {
    return this.#known;
  }

  /** Returns `known`, and asks the server first if that is due. The driver must be allowed to write in `namespace`. */
  async find(namespace: string): Promise<readonly string[] | undefined> {
    if (this.#known === undefined && this.#nowMs() >= this.#dueMs) {
      this.#dueMs = this.#nowMs() + retryIntervalMs;
      this.#asking = this.#ask(namespace);
    }
    await this.#asking;
    return this.#known;
  }

  async #ask(namespace: string): Promise<void> {
    const path = `${collectionPath('services', namespace)}?dryRun=All`;
    const metadata = withMarks(trialService.metadata, this.#marks);
    const answer = await this.#client.call('POST', path, { ...trialService, metadata });
    // The namespace may be created with its first Service.
    if (isNotFound(answer)) this.#dueMs = -Infinity;
    const families = answer.ok ? serviceShape.safeParse(answer.value).data?.spec.ipFamilies : [];
    if (families === undefined || families.length === 0) return;
    this.#known = families;
    this.found.emit();
  }
}
