// Keeps part of the cluster's range of Service addresses free for applications. Each Service with a cluster IP takes one.

import { BlockList, isIP } from 'node:net';
import * as z from 'zod';
import type { WriteResult } from '../../../driver.ts';
import { failedAs } from '../../../write-failure.ts';
import { collectionPath } from '../api.ts';
import type { Client } from '../client.ts';
import type { ClusterWatches } from '../cluster-watches.ts';
import { isOurs } from '../ownership.ts';
import type { Settings } from '../settings.ts';
import type { View } from '../view.ts';
import { owner } from '../wire.ts';

/** An administrator can add a range at any time. It is only read again when a Service is created. */
const maxAgeMs = 20_000;
/** Left to applications. It is small, because a cluster that has room for all copies must get them. */
const reserved = 16;
/** Left even to the copies that had an address before, as at a site where an earlier version has used the reserve. */
const minReserved = 4;
/** Reserved for documentation, so no cluster uses it. */
const addressOutOfRange = '192.0.2.1';

const rangesShape = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ deletionTimestamp: z.string().optional() }),
      spec: z.object({ cidrs: z.array(z.string()) }),
    }),
  ),
});
const countShape = z.object({
  metadata: z.object({ remainingItemCount: z.number().prefault(0) }),
  items: z.array(z.unknown()),
});

interface Reading {
  readonly cidrs: readonly string[];
  /** Services in namespaces that we do not watch, if we may count them. */
  readonly unwatched: number;
}

export class AddressRange {
  readonly #client: Client;
  readonly #view: View;
  readonly #settings: Pick<Settings, 'scopes'>;
  readonly #nowMs: () => number;
  #reading: { readonly atMs: number; readonly result: Promise<Reading> } | undefined;
  #creating = 0;
  // The keys of the Services that have an address.
  readonly #ours = new Set<string>();
  readonly #others = new Set<string>();
  #peakOfOurs = 0;
  /** Whether the cluster was asked, and did not tell its range. */
  isUnknown = false;

  constructor(
    client: Client,
    { view, groupChanged }: ClusterWatches,
    settings: Pick<Settings, 'scopes'>,
    nowMs: () => number,
  ) {
    this.#client = client;
    this.#view = view;
    this.#settings = settings;
    this.#nowMs = nowMs;
    groupChanged.on((key) => this.#count(key));
  }

  /** Calls `create` if there is room for another address. It must add its Service to the view. */
  async take<T>(namespace: string, create: () => Promise<WriteResult<T>>): Promise<WriteResult<T>> {
    if (this.#reading === undefined || this.#nowMs() - this.#reading.atMs > maxAgeMs) {
      this.#reading = { atMs: this.#nowMs(), result: this.#read(namespace) };
    }
    const shortage = this.#shortage(await this.#reading.result);
    if (shortage !== undefined) return failedAs('quota', shortage);
    this.#creating += 1;
    try {
      return await create();
    } finally {
      this.#creating -= 1;
    }
  }

  #count(key: string): void {
    const service = this.#view.group(key)?.service;
    this.#ours.delete(key);
    this.#others.delete(key);
    if (service === undefined || isIP(service.spec.clusterIP ?? '') === 0) return;
    (isOurs(service) ? this.#ours : this.#others).add(key);
    this.#peakOfOurs = Math.max(this.#peakOfOurs, this.#ours.size);
  }

  #shortage({ cidrs, unwatched }: Reading): string | undefined {
    const size = sizeOf(cidrs);
    const ours = this.#ours.size + this.#creating;
    const free = size - unwatched - this.#others.size - ours;
    // A service whose instances all restart loses its Service, and must get one again.
    const toLeave = ours < this.#peakOfOurs ? minReserved : reserved;
    if (free > Math.min(toLeave, Math.ceil(size / 4))) return undefined;
    return `the range of Service addresses (${cidrs.join(', ')}) is nearly full, and the last ${Math.max(free, 0)} of its ${size} addresses are left to applications. Add a ServiceCIDR, import fewer services (rules.import), or set registry.options.headless`;
  }

  async #read(namespace: string): Promise<Reading> {
    const [cidrs, unwatched] = await Promise.all([
      this.#readCidrs(namespace),
      this.#countUnwatched(),
    ]);
    this.isUnknown = cidrs.length === 0;
    return { cidrs, unwatched };
  }

  async #readCidrs(namespace: string): Promise<readonly string[]> {
    const listed = await this.#client.call('GET', '/apis/networking.k8s.io/v1/servicecidrs');
    if (listed.ok) {
      const { items = [] } = rangesShape.safeParse(listed.value).data ?? {};
      return items.flatMap(({ metadata, spec }) =>
        metadata.deletionTimestamp === undefined ? spec.cidrs : [],
      );
    }
    // Before 1.33, or without the permission: the server names its range when it rejects an address outside of it.
    const answer = await this.#client.call(
      'POST',
      `${collectionPath('services', namespace)}?dryRun=All`,
      {
        metadata: { generateName: `${owner}-` },
        spec: { clusterIP: addressOutOfRange, ports: [{ port: 80 }] },
      },
    );
    const message = !answer.ok && answer.error.kind === 'refused' ? answer.error.message : '';
    return /range of valid IPs is ([\da-f.:]+\/\d+)/.exec(message)?.slice(1) ?? [];
  }

  async #countUnwatched(): Promise<number> {
    if (this.#settings.scopes.includes('')) return 0;
    const listed = await this.#client.call('GET', '/api/v1/services?limit=1');
    const page = listed.ok ? countShape.safeParse(listed.value).data : undefined;
    if (page === undefined) return 0;
    return Math.max(
      0,
      page.items.length + page.metadata.remainingItemCount - this.#view.groupCount,
    );
  }
}

/** Returns the number of addresses in the smaller family, or `Infinity` without ranges. Ranges may overlap. */
export function sizeOf(cidrs: readonly string[]): number {
  const widestFirst = cidrs
    .map((cidr) => ({ address: cidr.split('/')[0] ?? '', bits: Number(cidr.split('/')[1]) }))
    .sort((left, right) => left.bits - right.bits);
  const counted = new BlockList();
  const sizes = new Map<string, number>();
  for (const { address, bits } of widestFirst) {
    const family = isIP(address) === 6 ? 'ipv6' : 'ipv4';
    if (isIP(address) === 0 || counted.check(address, family)) continue;
    counted.addSubnet(address, bits, family);
    // Without the first and the last address.
    sizes.set(family, (sizes.get(family) ?? 0) + 2 ** ((family === 'ipv6' ? 128 : 32) - bits) - 2);
  }
  return Math.min(...sizes.values());
}
