// Refuses a list that is far too long before its text is parsed, which would take seconds and hundreds of megabytes.

import { CST, Lexer } from 'yaml';
import { findKey } from './keys.ts';
import { sourceName, type ConfigProblem } from './problems.ts';
import { maxRules } from './schema.ts';

type Step = string | number;

/** A map or a list that has not ended yet. */
interface Collection {
  /** The column of its entries; `undefined` between brackets. */
  readonly indent?: number;
  /** The key or the index of its current entry. */
  step: Step;
  /** Where that key is. */
  line: number;
}

interface Token {
  readonly type: CST.TokenType | null;
  readonly source: string;
  readonly line: number;
  readonly column: number;
}

/** Returns the problem of the first list that has more entries than even rules may have, if the schema limits it. */
export function longListProblem(text: string, file: string): ConfigProblem | undefined {
  if (text.length < 2 * maxRules) return undefined;
  for (const parents of longLists(text)) {
    const written = parents.map(({ step }) => step);
    // A file of rules needs no `rules:`.
    const path = ['export', 'import'].includes(String(written[0]))
      ? ['rules', ...written]
      : written;
    const maximum = limitAt(path);
    if (maximum === undefined) continue;
    const key = path.join('.').replaceAll(/\.(\d+)/g, '[$1]');
    const source = sourceName({ kind: 'file', file, line: parents.at(-1)?.line ?? 1 });
    return {
      code: 'config.wrong-value',
      parameters: { key, value: '[…]', source, nearest: 'none' },
      expects: { key: 'config.expects.not-longer', parameters: { maximum } },
    };
  }
  return undefined;
}

/** Shows the schema a long list at this path, and returns the limit that it names. */
function limitAt(path: readonly Step[]): number | undefined {
  let value: unknown = Array.from({ length: maxRules + 1 });
  for (const [depth, step] of path.toReversed().entries()) {
    const key = findKey(path.slice(0, path.length - depth).join('.'));
    const issue = key?.schema.safeParse(value).error?.issues.find(({ code }) => code === 'too_big');
    if (issue?.code === 'too_big') return Number(issue.maximum);
    value = typeof step === 'number' ? [value] : { [step]: value };
  }
  return undefined;
}

/** Yields the collections around a list as soon as it has more than `maxRules` entries. */
function* longLists(text: string): Generator<readonly Collection[]> {
  const open: Collection[] = [];
  let previous: Token | undefined;
  for (const token of tokensOf(text)) {
    const { type, line } = token;
    const isAfterSeparator = previous?.type === 'comma' || previous?.type === 'flow-seq-start';
    if (type === 'seq-item-ind') enterBlockList(open, token);
    const inner = open.at(-1);
    const isEntry = type === 'seq-item-ind' || (isAfterSeparator && type !== 'flow-seq-end');
    if (isEntry && typeof inner?.step === 'number') {
      inner.step += 1;
      if (inner.step === maxRules) yield open.slice(0, -1);
    }
    if (type === 'flow-seq-start') open.push({ step: -1, line });
    else if (type === 'flow-map-start') open.push({ step: '', line });
    else if (type === 'flow-seq-end' || type === 'flow-map-end') open.pop();
    else if (type === 'map-value-ind' && previous !== undefined) enterKey(open, previous);
    previous = token;
  }
}

function enterBlockList(open: Collection[], { column, line }: Token): void {
  // A list need not be indented more than its key.
  closeFrom(open, column + 1);
  const inner = open.at(-1);
  const isOpen = inner?.indent === column && typeof inner.step === 'number';
  if (!isOpen) open.push({ indent: column, step: -1, line });
}

function enterKey(open: Collection[], { source, column, line }: Token): void {
  const step = /^["']/.test(source) ? source.slice(1, -1) : source;
  const inner = open.at(-1);
  if (inner === undefined || inner.indent !== undefined) {
    closeFrom(open, column);
    open.push({ indent: column, step, line });
  } else if (typeof inner.step === 'string') Object.assign(inner, { step, line });
}

function closeFrom(open: Collection[], column: number): void {
  while ((open.at(-1)?.indent ?? -1) >= column) open.pop();
}

/** Yields the tokens without blanks and comments. */
function* tokensOf(text: string): Generator<Token> {
  let [line, column, isScalar] = [1, 0, false];
  for (const source of new Lexer().lex(text)) {
    const type: Token['type'] = isScalar ? 'scalar' : CST.tokenType(source);
    // These are the lexer's own marks, which take no room in the text.
    isScalar = source === CST.SCALAR;
    if (isScalar || source === CST.DOCUMENT || source === CST.FLOW_END) continue;
    if (type !== 'space' && type !== 'newline' && type !== 'comment')
      yield { type, source, line, column };
    column += source.length;
    for (let at = source.indexOf('\n'); at !== -1; at = source.indexOf('\n', at + 1)) {
      line += 1;
      column = source.length - at - 1;
    }
  }
}
