// Reads the rows of some tables from a dump of MySQL or MariaDB. Pure.

import { DamagedDump, statementsIn, type Statement, type Token } from './sql-statements.ts';

export interface DumpedTable {
  /** Empty if the dump does not name it. */
  readonly database: string;
  readonly name: string;
  /** In lower case, from `CREATE TABLE` or else from the first `INSERT`. Empty if neither names them. */
  readonly columns: readonly string[];
  /** Returns the rows, with NULL as an empty text. Throws `DamagedDump`. Lazy, because the table may be of no interest. */
  rows(): readonly Readonly<Record<string, string>>[];
}

interface Insert extends Statement {
  readonly columns: readonly string[];
}

interface Collected {
  readonly database: string;
  readonly name: string;
  /** The columns of rows that name none. */
  readonly created: readonly string[];
  readonly inserts: Insert[];
}

/** Words between the verb of a statement and the name of its table. */
const modifiers = /^(?:INTO|IGNORE|DELAYED|LOW_PRIORITY|OR|REPLACE|TABLE|IF|NOT|EXISTS)$/i;
/** Words that begin a line of `CREATE TABLE` that is no column. */
const constraints = /^(?:PRIMARY|UNIQUE|KEY|INDEX|CONSTRAINT|FOREIGN|FULLTEXT|SPATIAL|CHECK)$/i;

/** Returns the tables with these names, of all databases. Throws `DamagedDump`. */
export function tablesIn(dump: string, names: readonly string[]): readonly DumpedTable[] {
  const tables = new Map<string, Collected>();
  let current = '';
  for (const { tokens, offset } of statementsIn(dump, names)) {
    const verb = tokens[0]?.value.toUpperCase() ?? '';
    if (verb === 'USE') current = tokens[1]?.value ?? '';
    if (!['CREATE', 'INSERT', 'REPLACE'].includes(verb)) continue;
    let at = tokens.findIndex((token, index) => index > 0 && !isWord(token, modifiers));
    const isQualified = isSign(tokens[at + 1], '.');
    const database = isQualified ? (tokens[at]?.value ?? '') : current;
    if (isQualified) at += 2;
    const name = tokens[at]?.value.toLowerCase() ?? '';
    if (!names.includes(name)) continue;

    const list = listAt(tokens, at + 1);
    if (verb === 'CREATE' && list === undefined) continue;
    const columns = (list?.items ?? []).flatMap(([first]) =>
      first === undefined || isWord(first, constraints) ? [] : [first.value.toLowerCase()],
    );
    const key = JSON.stringify([database, name]);
    const known = verb === 'CREATE' ? undefined : tables.get(key);
    const table = known ?? { database, name, created: columns, inserts: [] };
    tables.set(key, table);
    if (verb === 'CREATE') continue;
    table.inserts.push({ columns, offset, tokens: tokens.slice(list?.end ?? at + 1) });
  }
  return Array.from(tables.values(), ({ database, name, created, inserts }) => ({
    database,
    name,
    columns: created,
    rows: () => inserts.flatMap((insert) => rowsOf(insert, created)),
  }));
}

function rowsOf({ tokens, offset, columns: named }: Insert, created: readonly string[]) {
  const columns = named.length > 0 ? named : created;
  if (!isWord(tokens[0], /^VALUES?$/i)) throw new DamagedDump(offset);
  const rows: Readonly<Record<string, string>>[] = [];
  for (let at = 1; ;) {
    const list = listAt(tokens, at);
    if (list?.items.length !== columns.length) throw new DamagedDump(offset);
    rows.push(Object.fromEntries(columns.map((name, index) => [name, valueOf(list.items[index])])));
    const next = tokens[list.end];
    if (next === undefined || isWord(next, /^ON$/i)) return rows;
    if (!isSign(next, ',')) throw new DamagedDump(offset);
    at = list.end + 1;
  }
}

/** Returns the items between the parenthesis at `start` and its partner, if there is one. */
function listAt(tokens: readonly Token[], start: number) {
  if (!isSign(tokens[start], '(')) return undefined;
  const items: Token[][] = [[]];
  let depth = 1;
  for (let at = start + 1; at < tokens.length; at += 1) {
    const token = tokens[at];
    if (isSign(token, '(')) depth += 1;
    if (isSign(token, ')')) depth -= 1;
    if (depth === 0) return { items, end: at + 1 };
    if (depth === 1 && isSign(token, ',')) items.push([]);
    else if (token !== undefined) items.at(-1)?.push(token);
  }
  return undefined;
}

/** A literal may follow a prefix, as in `_binary 'text'` and `X'74657874'`. */
function valueOf(tokens: readonly Token[] = []): string {
  const last = tokens.at(-1);
  if (last === undefined || isWord(last, /^NULL$/i)) return '';
  const isHex = isWord(last, /^0x[\da-f]+$/i) || isWord(tokens.at(-2), /^x$/i);
  return isHex ? Buffer.from(last.value.replace(/^0x/i, ''), 'hex').toString() : last.value;
}

function isWord(token: Token | undefined, pattern: RegExp): boolean {
  return token?.type === 'word' && pattern.test(token.value);
}

function isSign(token: Token | undefined, sign: string): boolean {
  return token?.type === 'sign' && token.value === sign;
}
