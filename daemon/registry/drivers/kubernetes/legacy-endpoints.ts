// Writes the `Endpoints` object of one of our Services. Spring Cloud Kubernetes reads it, and Kubernetes does not create
// one from slices.

import { collectionPath, isNotFound, objectPath } from './api.ts';
import type { Client } from './client.ts';
import { manager, objectKey, owner, type ServiceObject, type SliceObject } from './wire.ts';

const labels = { [manager]: owner, 'endpointslice.kubernetes.io/skip-mirror': 'true' };

interface EndpointsObject {
  readonly metadata?: {
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
}

export class LegacyEndpoints {
  readonly #client: Client;
  /** What was last written, by the key of the Service. */
  readonly #written = new Map<string, string>();

  constructor(client: Client) {
    this.#client = client;
  }

  /** Returns `retry` if the write failed. */
  async sync(
    { metadata: { namespace, name, uid } }: ServiceObject,
    copies: readonly SliceObject[],
    signal: AbortSignal,
  ): Promise<'retry' | undefined> {
    const client = this.#client;
    const place = { namespace, name };
    const subsets = subsetsOf(copies);
    // Kubernetes deletes the `Endpoints` of a Service with it, so a new Service needs new ones.
    const content = JSON.stringify([uid, subsets]);
    if (this.#written.get(objectKey(place)) === content) return undefined;
    const path = objectPath('endpoints', place);
    const found = await client.call('GET', path);
    const existing = found.ok ? (found.value as EndpointsObject).metadata : undefined;
    const mayWrite = found.ok ? existing?.labels?.[manager] === owner : isNotFound(found);
    if (!mayWrite) return undefined;
    const metadata = { namespace, name, labels, resourceVersion: existing?.resourceVersion };
    const written = await (found.ok
      ? client.call('PUT', path, { metadata, subsets }, signal)
      : client.call('POST', collectionPath('endpoints', namespace), { metadata, subsets }, signal));
    if (!written.ok) return 'retry';
    this.#written.set(objectKey(place), content);
    return undefined;
  }

  forget(key: string): void {
    this.#written.delete(key);
  }

  forgetAll(): void {
    this.#written.clear();
  }
}

/** Returns the subsets of an `Endpoints` object. Addresses with the same ports share a subset. */
function subsetsOf(copies: readonly SliceObject[]): readonly object[] {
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
