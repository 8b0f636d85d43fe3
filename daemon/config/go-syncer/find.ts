// Decides whether this syncer replaces a Go syncer. Its data shows that: 1.4 keeps it in `syncer-data` below the working
// directory, and 1.3 in `syncer-data/NODE`. The mapping of another site must never be used, because it may name ids of
// native instances here.

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { asSyncerError } from '../../../proto/errors.ts';
import { readJson } from '../../store/data-dir/json.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { readEtcdDirectory } from '../../store/go-syncer/data.ts';
import {
  isEtcdDirectory,
  isInUse,
  nodeNameOf,
  writtenAtMs,
} from '../../store/go-syncer/directory.ts';
import { knownName } from '../site-name.ts';
import { contentsOf, type GoSyncerRecord } from './record.ts';
import type { GoSyncerFinding, GoSyncerMachine, GoSyncerSearch, GoVersion } from './types.ts';

const defaultFolder = 'syncer-data';

export function goSyncerMachine(workingDirectory: string): GoSyncerMachine {
  return { workingDirectory, exists: existsSync, find: (search) => find(search, workingDirectory) };
}

function find(search: GoSyncerSearch, workingDirectory: string): GoSyncerFinding {
  const record = readJson(search.dataDir, 'go-syncer.json');
  const { named, fromFile, version } = search;
  if (named !== undefined) {
    const root = path.resolve(workingDirectory, named.directory);
    const all = isEtcdDirectory(root)
      ? [root]
      : [root, path.join(root, defaultFolder)].flatMap(dataIn);
    const [directory = record?.directory] = all.length > 1 ? ofThisNode(all, search) : all;
    if (directory !== undefined) return replaced(directory, search, record);
    const parameters = { directory: root, count: all.length, source: named.source };
    return { kind: 'problem', problem: { code: 'go-syncer.no-data', parameters } };
  }
  if (record !== undefined) return replaced(record.directory, search, record);

  const all = dataIn(path.resolve(workingDirectory, fromFile ?? defaultFolder));
  const [newest] = all;
  if (newest === undefined) return { kind: 'none' };
  // 1.4 keeps its data when the host name changes, as that of a container does.
  const isRenamed = version === '1.4' && search.node === undefined && !isInUse(newest);
  const [directory = isRenamed ? newest : undefined] = ofThisNode(all, search);
  if (directory === undefined || (version === undefined && isLeftOver(directory, search.dataDir))) {
    return { kind: 'other', directory: directory ?? newest };
  }
  return replaced(directory, { ...search, node: search.node ?? search.hostname }, undefined);
}

/** Returns the directories of 1.4 and 1.3 in `root`, the last written first. */
function dataIn(root: string): readonly string[] {
  return [root, ...namesIn(root).map((name) => path.join(root, name))]
    .filter((directory, at) => isEtcdDirectory(directory) && (at === 0 || isOf13(directory)))
    .sort((a, b) => (writtenAtMs(b) ?? 0) - (writtenAtMs(a) ?? 0));
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    // Missing, or of another user.
    return [];
  }
}

function isOf13(directory: string): boolean {
  const node = nodeNameOf(directory);
  if (node !== undefined) return node === path.basename(directory);
  return path.basename(path.dirname(directory)) === defaultFolder;
}

/** A directory whose node cannot be read may be ours, so that reading it reports the reason. */
function ofThisNode(all: readonly string[], { node, hostname }: GoSyncerSearch): readonly string[] {
  return all.filter((directory) => {
    const name = isOf13(directory) ? path.basename(directory) : nodeNameOf(directory);
    return name === undefined || name === (node ?? hostname);
  });
}

/** Whether this site has already run since that Go syncer stopped, or runs beside it. Such a site keeps its names. */
function isLeftOver(directory: string, dataDir: string): boolean {
  if (knownName(dataDir) === undefined) return false;
  const state = dataPath(dataDir, 'state.db');
  const ownMs = [state, `${state}-wal`, dataPath(dataDir, 'site.json')].map(
    (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0,
  );
  return isInUse(directory) || (writtenAtMs(directory) ?? 0) <= Math.max(...ownMs);
}

function replaced(
  directory: string,
  search: GoSyncerSearch,
  record: GoSyncerRecord | undefined,
): GoSyncerFinding {
  const version: GoVersion =
    record?.version ?? search.version ?? (isOf13(directory) ? '1.3' : '1.4');
  const node = search.node ?? record?.node ?? nodeNameOf(directory) ?? search.hostname;
  const isRunning = isInUse(directory);
  const isNew = record === undefined;
  const found = { kind: 'replaced', directory, version, node, isRunning, isNew } as const;
  const { tenants = [], eurekaSites = [] } = record ?? {};
  const known = { ...found, tenants, eurekaSites, hasCopies: false };
  if (!isNew && (writtenAtMs(directory) ?? record.writtenAtMs) === record.writtenAtMs) return known;
  try {
    const data = readEtcdDirectory(directory);
    return { ...found, ...contentsOf(data, record), hasCopies: data.mappings.length > 0 };
  } catch (thrown) {
    // A running Go syncer may overwrite a page while we read.
    if (isRunning) return known;
    const { code, parameters } = asSyncerError(thrown);
    return { kind: 'problem', problem: { code, parameters } };
  }
}
