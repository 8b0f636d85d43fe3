// Reads several services with one request. The filter of a server's list is a regular expression, which also matches
// parts of names.

import { eachLimited } from '../../each-limited.ts';
import type { RegistryError, Result } from '../../result.ts';
import type { PageQuery } from './read-dialects.ts';
import { locationKey, type NacosInstance, type ServiceLocation } from './wire.ts';

type Filter = Pick<PageQuery, 'project' | 'name' | 'group'>;
type Listed = Result<readonly NacosInstance[]>;

/** A server checks the filter like the name of a service, which has 512 characters at most. */
const maxPatternLength = 500;
const concurrency = 4;

/** Returns the instances of exactly these services. `read` returns those of all services that match a filter. */
export async function readServices(
  locations: readonly ServiceLocation[],
  read: (filter: Filter) => Promise<Listed>,
): Promise<Listed> {
  const instances: NacosInstance[] = [];
  let error: RegistryError | undefined;
  const readBatch = async (batch: Batch): Promise<void> => {
    if (error !== undefined) return;
    const listed = await read(filterOf(batch));
    // A server or a proxy that does not understand alternatives must not make the services look empty.
    const isDoubtful = listed.ok ? listed.value.length === 0 : listed.error.kind === 'refused';
    if (batch.length > 1 && isDoubtful) {
      for (const location of batch) await readBatch([location]);
    } else if (listed.ok) {
      const keys = new Set(batch.map(locationKey));
      for (const each of listed.value) if (keys.has(locationKey(each))) instances.push(each);
    } else error = listed.error;
  };
  await eachLimited(batchesOf(locations), concurrency, readBatch);
  return error === undefined ? { ok: true, value: instances } : { ok: false, error };
}

/** Services of one group in one namespace. */
type Batch = [ServiceLocation, ...ServiceLocation[]];

function batchesOf(locations: readonly ServiceLocation[]): readonly Batch[] {
  const batches: Batch[] = [];
  const byGroup = Map.groupBy(locations, ({ project, group }) => `${project}\n${group}`);
  for (const inGroup of byGroup.values()) {
    let length = Infinity;
    for (const location of inGroup) {
      length += location.name.length + 1;
      if (length <= maxPatternLength) batches.at(-1)?.push(location);
      else {
        batches.push([location]);
        length = location.name.length;
      }
    }
  }
  return batches;
}

function filterOf(batch: Batch): Filter {
  const [{ project, group }] = batch;
  const names = batch.map(({ name }) => patternOf(name)).join('|');
  return { project, group: patternOf(group), name: batch.length === 1 ? names : `(${names})` };
}

/** A name with brackets would not match itself. */
function patternOf(name: string): string {
  return name.replace(/[^\w-]/gu, '.');
}
