// A `Database` on the SQLite that comes with Node. It uses only what every supported Node has: `timeout`,
// `isTransaction` and `setReturnArrays` are missing in Node 23 and before 22.16.

import type * as NodeSqlite from 'node:sqlite';
import type { Database, OpenSettings } from './database.ts';

/** Hides the warning of some Nodes that this module is experimental. */
function load(): typeof NodeSqlite | undefined {
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}

export function hasNodeSqlite(): boolean {
  return load() !== undefined;
}

export function openNodeSqlite(file: string, settings: OpenSettings): Database {
  const sqlite = load();
  if (sqlite === undefined) throw new Error('this Node has no node:sqlite');
  const database = new sqlite.DatabaseSync(file, { readOnly: settings.readOnly ?? false });
  database.exec(`PRAGMA busy_timeout = ${settings.timeoutMs}`);
  /** Older Nodes free a statement that only its iterator still uses. */
  const beingRead = new Set<NodeSqlite.StatementSync>();
  let isOpen = true;
  let depth = 0;
  return {
    exec: (sql) => database.exec(sql),
    prepare: (sql) => database.prepare(sql),
    pragma: (text) => Object.values(database.prepare(`PRAGMA ${text}`).all()[0] ?? {})[0],
    *rows<Row>(table: string, columns: string) {
      const statement = database.prepare(
        `SELECT ${columns.replaceAll(/\w+/g, whole)} FROM ${table}`,
      );
      beingRead.add(statement);
      try {
        for (const row of statement.iterate()) yield Object.values(row).map(decoded) as Row;
      } finally {
        beingRead.delete(statement);
      }
    },
    transaction(work) {
      const [begin, commit, rollback] =
        depth === 0
          ? ['BEGIN', 'COMMIT', 'ROLLBACK']
          : ['SAVEPOINT step', 'RELEASE step', 'ROLLBACK TO step; RELEASE step'];
      database.exec(begin);
      depth += 1;
      try {
        work();
        database.exec(commit);
      } catch (thrown) {
        try {
          database.exec(rollback);
        } catch {
          // SQLite has already rolled back, for example because of a full disk.
        }
        throw thrown;
      } finally {
        depth -= 1;
      }
    },
    close() {
      if (isOpen) database.close();
      isOpen = false;
    },
  };
}

/** Most Nodes end a text at its first NUL, and the sum of its row would be wrong. Such a text is read as bytes. */
function whole(column: string): string {
  const bytes = `CAST(${column} AS BLOB)`;
  return `iif(typeof(${column}) = 'text' AND instr(${bytes}, x'00'), ${bytes}, ${column}) AS ${column}`;
}

function decoded(cell: unknown): unknown {
  return cell instanceof Uint8Array ? Buffer.from(cell).toString() : cell;
}

/** SQLite's primary result codes, by their numbers (sqlite.org/rescode.html). */
const codes =
  'OK ERROR INTERNAL PERM ABORT BUSY LOCKED NOMEM READONLY INTERRUPT IOERR CORRUPT NOTFOUND FULL CANTOPEN PROTOCOL EMPTY SCHEMA TOOBIG CONSTRAINT MISMATCH MISUSE NOLFS AUTH FORMAT RANGE NOTADB'.split(
    ' ',
  );

/** Returns a code such as `SQLITE_FULL`, or `undefined` if this is no error of Node's SQLite. */
export function nodeSqliteCode(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined;
  const { errcode } = thrown as { readonly errcode?: unknown };
  if (typeof errcode === 'number') return `SQLITE_${codes[errcode & 0xff] ?? errcode}`;
  // Node refuses to read an integer beyond 2^53. Only damage puts one into our files.
  return thrown.message.includes('too large to be represented') ? 'SQLITE_MISMATCH' : undefined;
}
