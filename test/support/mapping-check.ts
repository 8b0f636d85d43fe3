// Checks that the mapping of a site matches its registry: in etcd, in the SQLite file of every running
// replica, and in the stamps of the copies.

import { execFile } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { factsKey } from '../../daemon/store/etcd/mapping.ts';
import { readMappingFile } from '../../daemon/store/sqlite/mapping-file.ts';
import type { Mapping } from '../../daemon/store/ports.ts';
import { readRegistry, sortedJson } from './checker/read-registry.ts';
import type { Host } from './netns.ts';
import { poll } from './poll.ts';
import type { ReplicaSite } from './replica-sites.ts';

/** Waits until they agree, or rejects with the differences. Set `etcdUrl` if the site uses an existing etcd. */
export async function mappingsAgree(site: ReplicaSite, etcdUrl?: string): Promise<void> {
  await poll(
    async () => {
      const copies = await copiesOf(site);
      const found = new Map<string, readonly Mapping[]>();
      for (const node of site.replicas.keys()) {
        const dataDir = site.machines.get(node)?.dataDir ?? '';
        const place = etcdUrl ?? path.join(dataDir, 'etcd');
        found.set(`etcd of ${node}`, await mappingIn(place, site.machines.get(node)?.host));
        found.set(`SQLite of ${node}`, readMappingFile(dataDir) ?? []);
      }
      const texts = new Map(
        [...found].map(([place, mappings]) => [
          place,
          mappings.map((one) => sortedJson(one)).sort(),
        ]),
      );
      const [first, ...others] = texts;
      for (const [place, text] of others) differ(first?.[0] ?? '', first?.[1] ?? [], place, text);
      const [mappings = []] = found.values();
      const ids = mappings
        .map((one) => `${factsKey(one)} ${one.serviceId}/${one.instanceId}`)
        .sort();
      differ('the mapping', ids, 'the registry', copies);
      return true;
    },
    60_000,
    500,
  );
}

/** Reads with a process on the host of the replica, because a member accepts clients only on loopback. */
async function mappingIn(place: string, host: Host | undefined): Promise<readonly Mapping[]> {
  const command = [
    process.execPath,
    fileURLToPath(new URL('mapping-dump.ts', import.meta.url)),
    place,
  ];
  const [file = '', ...args] = host?.wrap(command) ?? command;
  const { stdout } = await promisify(execFile)(file, args, { maxBuffer: 256 * 1024 * 1024 });
  return JSON.parse(stdout) as readonly Mapping[];
}

async function copiesOf(site: ReplicaSite): Promise<readonly string[]> {
  const { instances } = await readRegistry(site.registry.url);
  return instances
    .flatMap(({ serviceId, instanceId, properties }) => {
      const siteName = properties['syncer-origin-cluster'];
      if (siteName === undefined) return [];
      const key = factsKey({
        cluster: siteName,
        originServiceId: properties['syncer-origin-service'] ?? '',
        originInstanceId: properties['syncer-origin-instance'] ?? '',
      });
      return [`${key} ${serviceId}/${instanceId}`];
    })
    .sort();
}

function differ(
  one: string,
  left: readonly string[],
  other: string,
  right: readonly string[],
): void {
  const [only, alsoOnly] = [
    left.filter((text) => !right.includes(text)),
    right.filter((text) => !left.includes(text)),
  ];
  if (only.length + alsoOnly.length === 0) return;
  throw new Error(
    `${one} has ${only.slice(0, 3).join(' ')}, ${other} has ${alsoOnly.slice(0, 3).join(' ')}`,
  );
}
