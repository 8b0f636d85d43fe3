// Writes the `Endpoints` object of one of our Services. Spring Cloud Kubernetes reads it, and Kubernetes does not create
// one from slices.

import type { WriteResult } from '../../../driver.ts';
import { done } from '../../../write-failure.ts';
import { collectionPath, isForbidden, isNotFound, kubernetesFailure, objectPath } from '../api.ts';
import type { Client } from '../client.ts';
import { isAppliedOver } from '../ownership.ts';
import type { Settings } from '../settings.ts';
import { releaseEndpoints } from './takeover.ts';
import {
  historyOf,
  manager,
  objectKey,
  owner,
  skipMirrorLabel,
  withMarks,
  type Marks,
  type RawMetadata,
  type ServiceObject,
  type SliceObject,
} from '../wire.ts';

const labels = { [manager]: owner, [skipMirrorLabel]: 'true' };

export class LegacyEndpoints {
  readonly #client: Client;
  readonly #marks: Marks;
  readonly #isWanted: boolean;
  /** What was last written, by the key of the Service. */
  readonly #written = new Map<string, string>();

  constructor(client: Client, { marks, options }: Settings) {
    this.#client = client;
    this.#marks = marks;
    this.#isWanted = options.endpoints;
  }

  async sync(
    { metadata: { namespace, name, uid } }: ServiceObject,
    copies: readonly SliceObject[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    if (!this.#isWanted) return done;
    const client = this.#client;
    const place = { namespace, name };
    const subsets = buildSubsets(copies);
    // Kubernetes deletes the `Endpoints` of a Service with it, so a new Service needs new ones.
    const content = JSON.stringify([uid, subsets]);
    if (this.#written.get(objectKey(place)) === content) return done;
    const action = `writing the Endpoints ${objectKey(place)}`;
    const path = objectPath('endpoints', place);
    const found = await client.call('GET', path);
    if (isForbidden(found)) return done;
    if (!found.ok && !isNotFound(found)) return kubernetesFailure(found.error, action);
    const existing = found.ok
      ? (found.value as { readonly metadata: RawMetadata }).metadata
      : undefined;
    if (existing !== undefined && existing.labels?.[manager] !== owner) return done;
    if (existing !== undefined && isAppliedOver(historyOf(existing))) {
      const released = await releaseEndpoints(client, place, this.#marks, signal);
      return released.ok ? done : kubernetesFailure(released.error, action);
    }
    const metadata = withMarks(
      { namespace, name, labels, resourceVersion: existing?.resourceVersion },
      this.#marks,
    );
    const written = await (found.ok
      ? client.call('PUT', path, { metadata, subsets }, signal)
      : client.call('POST', collectionPath('endpoints', namespace), { metadata, subsets }, signal));
    if (!written.ok) return kubernetesFailure(written.error, action);
    this.#written.set(objectKey(place), content);
    return done;
  }

  has(key: string): boolean {
    return this.#written.has(key);
  }

  forget(key: string): void {
    this.#written.delete(key);
  }

  forgetAll(): void {
    this.#written.clear();
  }
}

/** Returns the subsets of an `Endpoints` object. Addresses with the same ports share a subset. */
function buildSubsets(copies: readonly SliceObject[]): readonly object[] {
  const byPorts = new Map<string, { readonly ip: string }[]>();
  for (const { endpoints, ports } of copies) {
    const [endpoint] = endpoints;
    const [ip] = endpoint?.addresses ?? [];
    if (ip === undefined || endpoint?.conditions.ready !== true) continue;
    const json = JSON.stringify(
      ports.map(({ name, port, protocol }) => ({ name, port, protocol })),
    );
    const existing = byPorts.get(json) ?? [];
    existing.push({ ip });
    byPorts.set(json, existing);
  }
  return [...byPorts]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([ports, addresses]) => ({
      addresses: addresses.sort((left, right) => (left.ip < right.ip ? -1 : 1)),
      ports: JSON.parse(ports) as unknown,
    }));
}
