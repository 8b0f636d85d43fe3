// The clusters and tasks of nacos-sync, from a dump of its database or from the answers of its API. Pure.

import { SyncerError } from '../../proto/errors.ts';
import { fieldsOf, textOf, type Fields } from './documents.ts';
import { differs, type Note } from './setup.ts';
import { tooComplex } from './size-limit.ts';
import { tablesIn, type DumpedTable } from './sql-dump.ts';
import { DamagedDump, ExcessiveDump } from './sql-statements.ts';
import { tracked } from './unread.ts';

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
  'nameSpace',
  'version',
  'taskStatus',
] as const;
/** nacos-sync fills these itself, so they are not part of a setup. */
const internalColumns = ['id', 'task_id', 'operation_id', 'worker_ip', 'status'];

/** Missing values are empty. */
export type Cluster = Readonly<Record<(typeof clusterFields)[number], string>>;
export type Task = Readonly<Record<(typeof taskFields)[number], string>>;

export interface NacosSyncData {
  readonly clusters: readonly Cluster[];
  readonly tasks: readonly Task[];
  /** Whether the schema is that of 0.4.6 or earlier, whose clusters have no namespace. */
  readonly isOldSchema: boolean;
  /** Columns with a value that no released schema has. */
  readonly unread: readonly string[];
  readonly notes: readonly Note[];
}

export function dataOfModels(
  clusters: readonly unknown[],
  tasks: readonly unknown[],
): NacosSyncData {
  const data = dataOfRows(clusters.map(fieldsOf), tasks.map(fieldsOf), (field) => field);
  const notes = [differs('api-lacks', 'cluster_level, version')];
  if (data.isOldSchema) notes.push(differs('old-api', 'name_space, user_name'));
  return { ...data, notes };
}

function dataOfRows(
  clusters: readonly Fields[],
  tasks: readonly Fields[],
  keyOf: (field: string) => string,
): Omit<NacosSyncData, 'notes'> {
  const unread = new Set<string>();
  const read = <Name extends string>(table: string, names: readonly Name[], given: Fields) => {
    const row = tracked(given);
    const picked = pick(names, (name) => row.fields[keyOf(name)]);
    for (const key of row.unread()) {
      if (!internalColumns.includes(columnOf(key))) unread.add(`${table}.${key}`);
    }
    return picked;
  };
  const has = (rows: readonly Fields[], field: string) => rows.some((row) => keyOf(field) in row);
  return {
    clusters: clusters.map((row) => read('cluster', clusterFields, row)),
    tasks: tasks.map((row) => read('task', taskFields, row)),
    // Rows that have only a few chosen columns say nothing about the schema.
    isOldSchema: !has(clusters, 'namespace') && (has(tasks, 'nameSpace') || has(tasks, 'taskId')),
    unread: [...unread],
  };
}

/** Throws errors of `import.`, and `file.encoding`. */
export function dataOfDump(dump: string, source: string, database?: string): NacosSyncData {
  const lineAt = (offset: number): number => dump.slice(0, offset).split('\n').length;
  try {
    const { cluster, task } = tablesOfNacosSync(dump, source, database);
    const data = dataOfRows(cluster.rows(), task.rows(), columnOf);
    const { clusters, tasks } = data;
    // Other tables may hold any bytes, but these must have been decoded correctly. A wrong `name_space` gets a note.
    const garbled = /[^"]*\uFFFD/.exec(
      JSON.stringify(
        [clusters, tasks],
        [...clusterFields, ...taskFields.filter((name) => name !== 'nameSpace')],
      ),
    )?.[0];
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
    return { ...data, notes };
  } catch (thrown) {
    if (thrown instanceof ExcessiveDump)
      throw tooComplex({ ...thrown.excess, path: [], line: lineAt(thrown.offset) }, source);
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

export function columnOf(field: string): string {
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
