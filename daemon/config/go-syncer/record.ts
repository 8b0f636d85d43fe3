// What our data directory remembers of the Go syncer that was replaced, so that later starts need neither its working
// directory nor its data.

import { hash } from 'node:crypto';
import { readJson, writeJson, type ContentOf } from '../../store/data-dir/json.ts';
import type { GoSyncerData } from '../../store/go-syncer/data.ts';
import { decodeFields } from '../../store/go-syncer/fields.ts';
import { openGoSyncerData } from '../../store/go-syncer/saved-data.ts';
import type { Config } from '../schema.ts';
import { rememberName } from '../site-name.ts';
import type { ReplacedSyncer } from './types.ts';

export type GoSyncerRecord = ContentOf<'go-syncer.json'>;
type Contents = Pick<ReplacedSyncer, 'tenants' | 'eurekaSites'>;

/** Returns the directory of the Go syncer that this syncer replaces, if any. */
export function goSyncerDirectory({ goSyncer }: Pick<Config, 'goSyncer'>): string | undefined {
  return goSyncer.dataDir === 'none' ? undefined : goSyncer.dataDir;
}

/**
 * Returns the data of the Go syncer that is being replaced, if any, and remembers that syncer. The caller holds the
 * data directory. Throws `go-syncer.running`, `go-syncer.unreadable` or `data-dir.unusable`.
 */
export function takeOverGoSyncer(config: Config): GoSyncerData | undefined {
  const { dataDir, node, goSyncer } = config;
  const directory = goSyncerDirectory(config);
  if (directory === undefined) return undefined;
  const data = openGoSyncerData(directory, dataDir);
  if (data === undefined) return undefined;
  const before = readJson(dataDir, 'go-syncer.json');
  const { writtenAtMs } = data;
  if (
    before?.writtenAtMs !== writtenAtMs ||
    before.directory !== directory ||
    before.node !== node
  ) {
    const contents = contentsOf(data, before);
    const { version = '1.4' } = goSyncer;
    writeJson(dataDir, 'go-syncer.json', { directory, version, node, ...contents, writtenAtMs });
    // With the record, later starts take the name from the data directory, even if this start fails.
    rememberName(dataDir, config.clusterName);
  }
  return data;
}

/** Returns what the data says about the settings that the site needs, in addition to what was known `before`. */
export function contentsOf({ mappings, exported }: GoSyncerData, before?: Contents): Contents {
  const tenants = [
    ...mappings.map(({ domainProject }) => domainProject),
    ...[...exported.services.values()].map((service) => decodeFields(Buffer.from(service)).text(6)),
  ];
  const eurekaSites = mappings
    .filter(({ serviceId, originServiceId }) => serviceId === eurekaServiceId(originServiceId))
    .map(({ cluster }) => cluster);
  return {
    tenants: sortedSet([...(before?.tenants ?? []), ...tenants.filter((one) => one.includes('/'))]),
    eurekaSites: sortedSet([...(before?.eurekaSites ?? []), ...eurekaSites]),
  };
}

/**
 * ServiceCenter hashes the index key of a service. The Go syncer puts Eureka's services into the app `eureka`. The id at
 * the origin is `orders` at a Go site, and `ORDERS` or `ORDERS:…` at one of ours.
 */
function eurekaServiceId(originServiceId: string): string {
  const name = originServiceId.replace(/:.*/, '').toLowerCase();
  return hash('sha1', `/cse-sr/ms/indexes/default/default//eureka/${name}/0.0.1`, 'hex');
}

function sortedSet(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort();
}
