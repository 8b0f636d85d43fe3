// Finds YAML or JSON that is too deep or too large before it is parsed, which would take many seconds and gigabytes, or
// overflow the stack.

import { CST, Lexer, parseDocument, YAMLParseError, type Document } from 'yaml';

export const maxDepth = 100;

export interface Limits {
  /** In one list or map. */
  readonly entries: number;
  /** Of one key or value, in characters. */
  readonly length?: number;
  /** Keys and values in all. Also the limit of lines. */
  readonly values: number;
  /** A lower limit of `values` for everything but these keys of the top level. */
  readonly outside?: { readonly keys: RegExp; readonly values: number };
}

export const usualLimits: Limits = { entries: 10_000, values: 600_000 };

/** A key, or an index of a list. */
export type Step = string | number;

export interface Excess {
  readonly kind: 'depth' | 'entries' | 'values' | 'lines' | 'length';
  readonly limit: number;
  /** Of the list, map or text at which the limit is exceeded. */
  readonly path: readonly Step[];
  readonly line: number;
}

/** A map or a list that has not ended yet. */
interface Collection {
  /** The column of its entries; `undefined` between brackets. */
  readonly indent: number | undefined;
  /** Of its current entry; `undefined` in a list. */
  key: string | undefined;
  line: number;
  entries: number;
  /** Of its current entry. */
  tokens: number;
}

/** A key and a value, each with anchor and tag, have fewer. */
const maxEntryTokens = 12;
/** From this many values on, the lexer is too slow to count them all. */
const manyValues = 50_000;

/** Returns the first limit that a text exceeds. `within` are the keys under which it will be put. */
export function findExcess(
  text: string,
  limits = usualLimits,
  within: readonly string[] = [],
): Excess | undefined {
  const { outside, length = Infinity } = limits;
  const nesting = new Nesting(within);
  let [values, valuesOutside] = [0, 0];
  for (const token of new Lexer().lex(text)) {
    if (nesting.line > limits.values) return nesting.excess('lines', limits.values);
    if (!nesting.read(token)) continue;
    if (token.length > length) return nesting.excess('length', length);
    if (nesting.depth > maxDepth) return nesting.excess('depth', maxDepth);
    if (nesting.entries > limits.entries) return nesting.excess('entries', limits.entries);
    if (!nesting.isAtValue) continue;
    values += 1;
    if (values > limits.values || (values === manyValues && hasMoreCommas(text, limits.values)))
      return nesting.excess('values', limits.values);
    if (outside?.keys.test(nesting.topKey) === false && ++valuesOutside > outside.values)
      return nesting.excess('values', outside.values);
  }
  return undefined;
}

/** Leaves out those in quotes and comments, so nearly each ends a value. */
export function hasMoreCommas(text: string, limit: number): boolean {
  const sign = /"[^"\n]*"|'[^'\n]*'|#.*\n?|,/g;
  let count = 0;
  while (count <= limit && sign.test(text)) if (text[sign.lastIndex - 1] === ',') count += 1;
  return count > limit;
}

/** `parseDocument`, except that a text past the usual limits is a document with that error. */
export function parseLimited(
  text: string,
  options?: Parameters<typeof parseDocument>[1],
): Document {
  const excess = findExcess(text);
  if (excess === undefined) return parseDocument(text, options);
  const { kind, limit, line } = excess;
  const document = parseDocument('\n'.repeat(line), options);
  const message = `more than ${limit} ${kind === 'depth' ? 'levels of nesting' : kind}`;
  document.errors.push(new YAMLParseError([line - 1, line], 'RESOURCE_EXHAUSTION', message));
  return document;
}

/** `parse` within the usual limits. Throws the first error. */
export function parseLimitedValue(...given: Parameters<typeof parseLimited>): unknown {
  const document = parseLimited(...given);
  if (document.errors[0] !== undefined) throw document.errors[0];
  return document.toJS();
}

type TokenType = CST.TokenType | null;

/** Follows the tokens of the lexer, which unlike the parser keeps nothing. */
class Nesting {
  /** Whether the last token adds a key or a value. */
  isAtValue = false;
  /** Its entries are the documents. */
  readonly #root: Collection = { indent: -1, key: '', line: 1, entries: 0, tokens: 0 };
  readonly #open: Collection[];
  #line = 1;
  #column = 0;
  #isScalarNext = false;
  readonly #previous = { type: null as TokenType, source: '', line: 0, column: 0 };

  constructor(within: readonly string[]) {
    this.#open = within.slice(0, maxDepth + 1).map((key) => ({ ...this.#root, key }));
  }

  get depth(): number {
    // The parser reads `[a: b: c]` as one map within another.
    const isAtColon = this.#previous.type === 'map-value-ind';
    return this.#open.length + (isAtColon ? Math.max(0, this.#inner.tokens - maxEntryTokens) : 0);
  }
  get line(): number {
    return this.#line;
  }
  get entries(): number {
    return this.#inner.entries;
  }
  get topKey(): string {
    return this.#open[0]?.key ?? '';
  }

  excess(kind: Excess['kind'], limit: number): Excess {
    const parents = kind === 'length' ? this.#open : this.#open.slice(0, -1);
    const path = parents.map(({ key, entries }) => key ?? entries - 1);
    return { kind, limit, path, line: parents.at(-1)?.line ?? this.#line };
  }

  /** Returns false for blanks, comments and the lexer's own marks. */
  read(source: string): boolean {
    const type = this.#isScalarNext ? 'scalar' : CST.tokenType(source);
    this.#isScalarNext = !this.#isScalarNext && type === 'scalar';
    if (type === 'flow-error-end') while (this.#isInBrackets) this.#open.pop();
    if (this.#isScalarNext || type === 'doc-mode' || type === 'flow-error-end') return false;
    const isBlank = type === 'space' || type === 'newline' || type === 'comment' || source === '';
    if (!isBlank) {
      this.#follow(type);
      const previous = this.#previous;
      // A key begins at its anchor or tag.
      const isPrefixed = previous.type === 'anchor' || previous.type === 'tag';
      if (!isPrefixed || previous.line !== this.#line) previous.column = this.#column;
      previous.type = type;
      previous.source = source;
      previous.line = this.#line;
    }
    this.#column += source.length;
    for (let at = source.indexOf('\n'); at !== -1; at = source.indexOf('\n', at + 1)) {
      this.#line += 1;
      this.#column = source.length - at - 1;
    }
    return !isBlank;
  }

  get #inner(): Collection {
    return this.#open.at(-1) ?? this.#root;
  }
  get #isInBrackets(): boolean {
    return this.#inner.indent === undefined;
  }

  #follow(type: TokenType): void {
    const before = this.#previous.type;
    if (isClosing(type) && this.#isInBrackets) {
      this.isAtValue = false;
      this.#open.pop();
      return;
    }
    // A separator after another stands for an empty value.
    this.isAtValue = !isSeparator(type) || isSeparator(before);
    const inner = this.#inner;
    const isEntry = before === 'comma' || isOpening(before);
    inner.tokens = isEntry ? 1 : inner.tokens + 1;
    // Stray tokens count as entries, because the parser would make an error of each.
    if (isEntry || inner.tokens > maxEntryTokens) inner.entries += 1;
    if (isOpening(type)) {
      const key = type === 'flow-map-start' ? '' : undefined;
      this.#open.push({ indent: undefined, key, line: this.#line, entries: 0, tokens: 0 });
    } else if (type === 'seq-item-ind') this.#enterBlock(this.#column, undefined);
    else if (type === 'explicit-key-ind' && !this.#isInBrackets) this.#enterBlock(this.#column, '');
    else if (type === 'map-value-ind') this.#enterValue();
    else if (type === 'doc-start' || type === 'doc-end') {
      this.#closeFrom(0);
      this.#inner.entries += 1;
      this.#inner.tokens = 0;
    }
  }

  #enterValue(): void {
    const { source, line, column } = this.#previous;
    const key = source.startsWith('"') || source.startsWith("'") ? source.slice(1, -1) : source;
    const inner = this.#inner;
    if (!this.#isInBrackets) this.#enterBlock(line === this.#line ? column : this.#column, key);
    else if (inner.key !== undefined) [inner.key, inner.line] = [key, line];
  }

  #enterBlock(indent: number, key: string | undefined): void {
    this.#closeFrom(indent + 1);
    // A list need not be indented more than its key, so the next key ends it.
    if (key !== undefined && this.#inner.indent === indent && this.#inner.key === undefined)
      this.#open.pop();
    const inner = this.#inner;
    if (inner.indent === indent && typeof inner.key === typeof key) {
      [inner.key, inner.line] = [key, this.#line];
      inner.entries += 1;
      inner.tokens = 0;
    } else this.#open.push({ indent, key, line: this.#line, entries: 1, tokens: 0 });
  }

  #closeFrom(column: number): void {
    while ((this.#inner.indent ?? -1) >= column) this.#open.pop();
  }
}

function isOpening(type: TokenType): boolean {
  return type === 'flow-seq-start' || type === 'flow-map-start';
}

function isClosing(type: TokenType): boolean {
  return type === 'flow-seq-end' || type === 'flow-map-end';
}

function isSeparator(type: TokenType): boolean {
  return type === 'comma' || type === 'map-value-ind' || type === 'seq-item-ind';
}
