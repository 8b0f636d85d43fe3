// The clusters and tasks of nacos-sync, from a dump of its database or from the answers of its API. Pure.

import { SyncerError } from '../../../proto/errors.ts';
import { fieldsOf, textOf } from './documents.ts';
import { differs, type Note } from './setup.ts';
import { tablesIn, type DumpedTable } from './sql-dump.ts';
import { DamagedDump } from './sql-statements.ts';

/** The fields in the API. A column has the same name with underscores. */
const clusterFields = [
  'clusterId',
  'clusterName',
  'clusterType',
  'connectKeyList',
  'namespace',
  'userName',
  'password',
  'clusterLevel',
] as const;
const taskFields = [
  'sourceClusterId',
  'destClusterId',
  'serviceName',
  'groupName',
  'version',
  'taskStatus',
] as const;

/** Missing values are empty. */
export type Cluster = Readonly<Record<(typeof clusterFields)[number], string>>;
export type Task = Readonly<Record<(typeof taskFields)[number], string>>;

export interface NacosSyncData {
  readonly clusters: readonly Cluster[];
  readonly tasks: readonly Task[];
  readonly notes: readonly Note[];
}

export function dataOfModels(
  clusters: readonly unknown[],
  tasks: readonly unknown[],
): NacosSyncData {
  return {
    clusters: clusters.map((model) => pick(clusterFields, (name) => fieldsOf(model)[name])),
    tasks: tasks.map((model) => pick(taskFields, (name) => fieldsOf(model)[name])),
    notes: [differs('api-lacks', 'cluster_level, version')],
  };
}

/** Throws errors of `import.`, and `file.encoding`. */
export function dataOfDump(dump: string, source: string, database?: string): NacosSyncData {
  const lineAt = (offset: number): number => dump.slice(0, offset).split('\n').length;
  try {
    const { cluster, task } = tablesOfNacosSync(dump, source, database);
    const clusters = cluster
      .rows()
      .map((row) => pick(clusterFields, (name) => row[columnOf(name)]));
    const tasks = task.rows().map((row) => pick(taskFields, (name) => row[columnOf(name)]));
    // Other tables may hold any bytes, but these must have been decoded correctly.
    const garbled = /[^"]*\uFFFD/.exec(JSON.stringify([clusters, tasks]))?.[0];
    if (garbled !== undefined) {
      const line = lineAt(Math.max(dump.indexOf(garbled), dump.indexOf('\uFFFD')));
      throw new SyncerError('file.encoding', { file: source, line });
    }
    const isCut = /^-- (?:MySQL|MariaDB) dump /m.test(dump) && !/^-- Dump completed/m.test(dump);
    // With `--compatible`, a dump has the server's default character set, which may lack Chinese.
    const names = [
      ...clusters.map((row) => row.clusterName),
      ...tasks.map((row) => row.serviceName),
    ];
    const notes = [
      ...(isCut ? [differs('no-end', source)] : []),
      ...(names.some((name) => name.includes('??')) ? [differs('lost-characters', source)] : []),
    ];
    return { clusters, tasks, notes };
  } catch (thrown) {
    if (!(thrown instanceof DamagedDump)) throw thrown;
    throw new SyncerError('import.dump-damaged', { source, line: lineAt(thrown.offset) });
  }
}

/** Other applications have tables of the same names, so the columns decide. */
function tablesOfNacosSync(dump: string, source: string, wanted: string | undefined) {
  const tables = tablesIn(dump, ['cluster', 'task']);
  const named = (name: string, column: string): readonly DumpedTable[] =>
    tables.filter((table) => table.name === name && table.columns.includes(column));
  const pairs = named('cluster', 'connect_key_list').flatMap((cluster) => {
    const task = named('task', 'source_cluster_id').find(
      ({ database }) => database === cluster.database,
    );
    return task === undefined ? [] : [{ cluster, task }];
  });
  if (pairs.length === 0) {
    const isUnnamed = tables.some(({ columns }) => columns.length === 0);
    throw new SyncerError(isUnnamed ? 'import.no-columns' : 'import.no-tables', { source });
  }
  const [pair, ...others] = pairs.filter(
    ({ task: { database } }) => wanted === undefined || database === wanted || database === '',
  );
  if (pair !== undefined && others.length === 0) return pair;
  const databases = pairs.map(({ task }) => task.database).join(', ');
  throw new SyncerError('import.which-database', { source, databases });
}

function columnOf(field: string): string {
  return field.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function pick<Name extends string>(names: readonly Name[], read: (name: Name) => unknown) {
  const pairs = names.map((name) => {
    const value = read(name);
    const text = Array.isArray(value) ? JSON.stringify(value) : textOf(value);
    return [name, name === 'password' ? text : text.trim()];
  });
  return Object.fromEntries(pairs) as Record<Name, string>;
}
