// A copy of the Go syncer's data in our data directory. It is small, because it has only the live revisions, and it
// stays when somebody deletes the Go syncer's directory.

import { readJson, writeJson, type ContentOf } from '../data-dir/json.ts';
import { readGoSyncerData, type GoSyncerData } from './data.ts';
import { isInUse, writtenAtMs } from './directory.ts';

type Encoded = ContentOf<'go-syncer-data.json'>['services'];

/** Like `readGoSyncerData`, but reads `directory` only if it has changed since the last call with this `dataDir`. */
export function openGoSyncerData(directory: string, dataDir: string): GoSyncerData | undefined {
  const saved = readSaved(dataDir);
  const isCurrent = (writtenAtMs(directory) ?? saved?.writtenAtMs) === saved?.writtenAtMs;
  if (saved !== undefined && isCurrent && !isInUse(directory)) return saved;
  const data = readGoSyncerData(directory);
  if (data === undefined) return undefined;
  const { exported, ...rest } = data;
  const services = encoded(exported.services);
  writeJson(dataDir, 'go-syncer-data.json', {
    ...rest,
    services,
    instances: encoded(exported.instances),
  });
  return data;
}

function readSaved(dataDir: string): GoSyncerData | undefined {
  const saved = readJson(dataDir, 'go-syncer-data.json');
  if (saved === undefined) return undefined;
  const { services, instances, ...rest } = saved;
  return { ...rest, exported: { services: decoded(services), instances: decoded(instances) } };
}

function encoded(messages: ReadonlyMap<string, Uint8Array>): Encoded {
  return [...messages].map(([id, bytes]) => [id, Buffer.from(bytes).toString('base64')]);
}

function decoded(messages: Encoded): ReadonlyMap<string, Uint8Array> {
  return new Map(messages.map(([id, text]) => [id, Buffer.from(text, 'base64')]));
}
