// A copy of the Go syncer's data in our data directory. It is small, because it has only the live revisions, and it
// stays when somebody deletes the Go syncer's directory.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { writeJson } from '../../support/write-json.ts';
import { readGoSyncerData, type GoSyncerData } from './data.ts';
import { isInUse, writtenAtMs } from './directory.ts';

const fileName = 'go-syncer-data.json';

type Encoded = readonly (readonly [id: string, base64: string])[];

interface SavedData extends Omit<GoSyncerData, 'exported'> {
  readonly services: Encoded;
  readonly instances: Encoded;
}

/** Like `readGoSyncerData`, but reads `directory` only if it has changed since the last call with this `dataDir`. */
export function openGoSyncerData(directory: string, dataDir: string): GoSyncerData | undefined {
  const saved = readSaved(dataDir);
  const isCurrent = (writtenAtMs(directory) ?? saved?.writtenAtMs) === saved?.writtenAtMs;
  if (saved !== undefined && isCurrent && !isInUse(directory)) return saved;
  const data = readGoSyncerData(directory);
  if (data === undefined) return undefined;
  const { exported, ...rest } = data;
  const services = encoded(exported.services);
  writeJson(dataDir, fileName, { ...rest, services, instances: encoded(exported.instances) });
  return data;
}

function readSaved(dataDir: string): GoSyncerData | undefined {
  try {
    const text = readFileSync(path.join(dataDir, fileName), 'utf8');
    const { services, instances, ...rest } = JSON.parse(text) as SavedData;
    return { ...rest, exported: { services: decoded(services), instances: decoded(instances) } };
  } catch {
    // Missing or damaged, so the original is read.
    return undefined;
  }
}

function encoded(messages: ReadonlyMap<string, Uint8Array>): Encoded {
  return [...messages].map(([id, bytes]) => [id, Buffer.from(bytes).toString('base64')]);
}

function decoded(messages: Encoded): ReadonlyMap<string, Uint8Array> {
  return new Map(messages.map(([id, text]) => [id, Buffer.from(text, 'base64')]));
}
