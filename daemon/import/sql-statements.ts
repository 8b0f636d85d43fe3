// Splits a dump of MySQL or MariaDB into statements, as their command-line client does. Pure.

import { maxDepth, type Excess } from '../../proto/text/yaml-limits.ts';

export interface Token {
  /** `name` is in backticks. `quoted` is in double quotes: a name in ANSI mode, and otherwise a text. */
  readonly type: 'word' | 'name' | 'quoted' | 'text' | 'sign';
  readonly value: string;
}

export interface Statement {
  readonly tokens: readonly Token[];
  /** Where it begins in the dump. */
  readonly offset: number;
}

/** Thrown if the dump ends within a text or a comment, or a statement cannot be understood. */
export class DamagedDump extends Error {
  readonly offset: number;

  constructor(offset: number) {
    super('the dump is damaged');
    this.offset = offset;
  }
}

export class ExcessiveDump extends DamagedDump {
  readonly excess: Pick<Excess, 'kind' | 'limit'>;

  constructor(offset: number, excess: ExcessiveDump['excess']) {
    super(offset);
    this.excess = excess;
  }
}

/** Several times as many tasks as there may be rules. */
const maxValues = 500_000;
/** A statement names its table within so many tokens. */
const headLength = 8;

const blank = /\s+|(?:--(?=\s|$)|#).*/y;
/** What `2>&1` and `docker exec -t` put between the statements. */
const message =
  /(?:(?:\S*\/)?(?:mysqldump|mariadb-dump)(?:\.exe)?:|Warning:|WARNING:).*|Enter password:/y;
const delimiter = /DELIMITER[ \t]+(\S+)/iy;
const word = /[\w$\u0080-\uFFFF]+|-[\d.]+/y;
const quoteTypes: Readonly<Record<string, Token['type']>> = {
  '`': 'name',
  '"': 'quoted',
  "'": 'text',
};
const escapes: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001A',
  // These two keep their backslash.
  '%': '\\%',
  _: '\\_',
};

/**
 * Yields the statements, except for triggers and routines: the dump does not run the `INSERT`s within them. Only the
 * values of `tables` are limited, because a dump may hold large tables of other applications.
 */
export function* statementsIn(dump: string, tables: readonly string[]): Generator<Statement> {
  let at = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at;
    const found = pattern.exec(dump);
    if (found !== null) at = pattern.lastIndex;
    return found;
  };
  const skipPast = (end: RegExp): void => {
    if (take(end) === null) throw new DamagedDump(at);
  };
  let tokens: Token[] = [];
  let [offset, depth, values, isCounted] = [0, 0, 0, false];
  const add = (token: Token): void => {
    const { type, value } = token;
    if (tokens.push(token) <= headLength) isCounted ||= tables.includes(value.toLowerCase());
    if (type !== 'sign') return;
    depth += Number(value === '(') - Number(value === ')');
    if (depth > maxDepth) throw new ExcessiveDump(offset, { kind: 'depth', limit: maxDepth });
    if (isCounted && value === ',' && ++values > maxValues)
      throw new ExcessiveDump(offset, { kind: 'values', limit: maxValues });
  };
  while (at < dump.length) {
    if (take(blank) !== null) continue;
    if (tokens.length === 0) {
      [offset, depth, isCounted] = [at, 0, false];
      if (take(message) !== null) continue;
      const other = take(delimiter)?.[1];
      if (other !== undefined && other !== ';') skipPast(/^DELIMITER[ \t]+;(?!;)/gim);
      if (other !== undefined) continue;
    }
    const sign = dump.charAt(at);
    const type = quoteTypes[sign];
    if (dump.startsWith('/*', at)) skipPast(/\*\//g);
    else if (type !== undefined) {
      const end = endOfQuoted(dump, at);
      add({ type, value: unquoted(dump.slice(at + 1, end - 1), sign) });
      at = end;
    } else if (sign === ';') {
      at += 1;
      if (tokens.length > 0) yield { tokens, offset };
      tokens = [];
    } else {
      const value = take(word)?.[0];
      add(value === undefined ? { type: 'sign', value: sign } : { type: 'word', value });
      if (value === undefined) at += 1;
    }
  }
  if (tokens.length > 0) yield { tokens, offset };
}

/** A loop, because a regular expression would overflow the stack on a text of some megabytes. */
function endOfQuoted(dump: string, start: number): number {
  const quote = dump[start];
  for (let at = start + 1; at < dump.length; at += 1) {
    if (dump[at] === '\\' && quote !== '`') at += 1;
    else if (dump[at] === quote) {
      if (dump[at + 1] !== quote) return at + 1;
      at += 1;
    }
  }
  throw new DamagedDump(start);
}

function unquoted(inner: string, quote: string): string {
  if (quote === '`') return inner.replaceAll('``', '`');
  return inner.replaceAll(quote === "'" ? /\\(.)|''/gs : /\\(.)|""/gs, (_, escaped?: string) =>
    escaped === undefined ? quote : (escapes[escaped] ?? escaped),
  );
}
