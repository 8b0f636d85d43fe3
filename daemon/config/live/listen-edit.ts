// Finds the edit of the file that keeps the syncer from listening. The daemon may not have run when it was made, so each
// start stores its addresses.

import { isDeepStrictEqual } from 'node:util';
import type { SyncerError } from '../../../proto/errors.ts';
import { readJson, writeJson } from '../../store/data-dir/json.ts';
import { readAddress } from '../../support/address.ts';
import type { LoadedConfig } from '../load.ts';
import { isLocked } from './diff.ts';
import { editedText } from './edit.ts';
import type { ConfigFile } from './file.ts';
import { listenersOf, listenProblems } from './listeners.ts';

/** Not `cluster.port`, on which the other replicas rely. */
const listenKeys = ['gossip.bind', 'rpc.bind', 'metrics.bind', 'ui.bind'];

/** The values in the file. A key that a flag or a variable overrides is left out, and a default is `undefined`. */
function addressesOf({ entries }: LoadedConfig) {
  return entries
    .filter(({ key, source }) => listenKeys.includes(key) && !isLocked(source))
    .map(({ key, value, source }) => ({ key, ...(source.kind === 'file' && { value }) }));
}

/** Returns whether they differ from those of the last start. Throws `data-dir.unusable`. */
export function noteAddresses(file: ConfigFile, dataDir: string, loaded: LoadedConfig): boolean {
  const now = { file: file.path, addresses: addressesOf(loaded) };
  if (isDeepStrictEqual(readJson(dataDir, 'listening.json'), now)) return false;
  writeJson(dataDir, 'listening.json', now);
  return true;
}

/** Returns the file with the addresses of the last start, if `problem` is about a new one, and those still work. */
export async function withoutListenEdit(
  file: ConfigFile,
  problem: SyncerError,
  loaded: LoadedConfig,
) {
  const [{ config }, candidate] = [loaded, file.read()];
  if (!problem.code.startsWith('listen.') || !config || candidate === undefined) return undefined;
  const last = readJson(config.dataDir, 'listening.json');
  if (last?.file !== file.path) return undefined;
  const now = addressesOf(loaded);
  const edits = last.addresses
    .filter((old) => now.some((one) => one.key === old.key && !isDeepStrictEqual(one, old)))
    .map(({ key, value }) => ({ key, value }));
  const keys = edits.map(({ key }) => key);
  // By port, because of two keys with the same one, the unchanged key may be the second to listen.
  const port = Number(readAddress(String(problem.parameters.address)).port);
  if (!listenersOf(config).some((one) => keys.includes(one.key) && one.port === port))
    return undefined;
  const former = editedText(candidate, edits);
  const before = file.load(former).config;
  // A machine whose address has changed has to wait for the new one.
  if (!before || (await listenProblems(before, [])).length > 0) return undefined;
  return { keys, former, candidate };
}
