// Reads YAML that people wrote, and reports every error with its line and its cause. Numbers and words such as `yes`
// stay as typed, because the schema decides what they are.

import {
  isAlias,
  isCollection,
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
} from 'yaml';
import type { Alias, Document, Node as YamlNode, Pair, YAMLError } from 'yaml';
import { SyncerError } from '../../proto/errors.ts';
import { aliasLimit, bindAliases, maxAliasUses } from '../../proto/text/typed-yaml.ts';
import { maxDepth, usualLimits, type Excess } from '../../proto/text/yaml-limits.ts';
import { yamlCause } from '../support/yaml-cause.ts';
import { excessProblem, fileLimitProblem } from './input-limits.ts';
import {
  capped,
  maxProblems,
  showValue,
  type ConfigProblem,
  type ValueSource,
} from './problems.ts';

export interface YamlText {
  readonly document: Document;
  readonly lineOf: (node: unknown) => ValueSource;
  /** The line of the deepest existing node along `inner`, beginning at `start`. */
  readonly innermostLine: (
    start: readonly PropertyKey[],
    inner: readonly PropertyKey[],
  ) => ValueSource;
  /** A value as plain data. Throws `config.too-many-aliases`. */
  readonly toPlain: (node: unknown) => unknown;
}

export type YamlReading =
  | ({ readonly ok: true } & YamlText)
  | { readonly ok: false; readonly problems: readonly ConfigProblem[] };

/** Reads the text of `file`. Never throws. */
export function readYamlText(text: string, file: string): YamlReading {
  const lines = new LineCounter();
  const plain = withPlainBlanks(text);
  const excess = fileLimitProblem(plain, file);
  if (excess !== undefined) return { ok: false, problems: [excess] };
  let document: Document;
  try {
    document = parseDocument(plain, {
      lineCounter: lines,
      prettyErrors: false,
      uniqueKeys: false,
    });
  } catch (thrown) {
    // Wrong syntax can nest in ways that the limits do not see, until the parser's stack overflows.
    return { ok: false, problems: [syntaxProblem(thrown, file)] };
  }
  // Later errors only follow from the first one.
  const [error] = document.errors;
  const problems =
    error === undefined
      ? nodeProblems(document, lines, file)
      : [colonProblem(plain, file) ?? errorProblem(error, document, lines, file)];
  if (problems.length > 0) return { ok: false, problems: capped(problems) };
  try {
    checkAliases(document, lines, file);
    mergeKeys(document, lines, file);
  } catch (thrown) {
    return { ok: false, problems: [syntaxProblem(thrown, file)] };
  }
  asTyped(document);

  const lineOf = (node: unknown): ValueSource => {
    const offset = (node as YamlNode | null | undefined)?.range?.[0] ?? 0;
    return { kind: 'file', file, line: lines.linePos(offset).line };
  };
  return {
    ok: true,
    document,
    lineOf,
    innermostLine(start, inner) {
      for (let length = inner.length; length > 0; length -= 1) {
        const node = document.getIn([...start, ...inner.slice(0, length)], true);
        if (node !== undefined && node !== null) return lineOf(node);
      }
      return lineOf(document.getIn([...start], true));
    },
    toPlain: (node) => toPlainData(node as YamlNode | null, document, lines, file),
  };
}

/** Returns a node as plain data. Throws `config.too-many-aliases`. */
export function toPlainData(
  node: YamlNode | null,
  document: Document,
  lines: LineCounter,
  file: string,
): unknown {
  if (node === null) return null;
  try {
    return node.toJS(document, aliasLimit) ?? null;
  } catch (thrown) {
    // The library names neither the alias nor its line.
    const alias = yamlCause(thrown).startsWith('Excessive alias') ? mostUsedAlias(node) : undefined;
    if (alias === undefined) throw thrown;
    const { line } = lines.linePos(alias.range?.[0] ?? 0);
    const parameters = {
      file,
      line: String(line),
      alias: showValue(alias.source),
      limit: maxAliasUses,
    };
    throw new SyncerError('config.too-many-aliases', parameters);
  }
}

/** Returns the first use past the limit. If aliases exceed it only by nesting, returns the last use of the commonest. */
function mostUsedAlias(root: YamlNode): Alias | undefined {
  const uses = new Map<string, number>();
  let most: { readonly alias?: Alias; readonly count: number } = { count: 0 };
  visit(root, {
    Alias(_, alias) {
      const count = (uses.get(alias.source) ?? 0) + 1;
      uses.set(alias.source, count);
      if (count >= most.count) most = { alias, count };
      return count > maxAliasUses ? visit.BREAK : undefined;
    },
  });
  return most.alias;
}

/** Returns the problem for an error of the parser, or for an exceeded limit. */
export function syntaxProblem(thrown: unknown, file: string, line = 1, column = 1): ConfigProblem {
  if (thrown instanceof SyncerError) return { code: thrown.code, parameters: thrown.parameters };
  const reason = yamlCause(thrown);
  const parameters = { file, line: String(line), column: String(column), reason };
  return { code: 'config.file-syntax', parameters };
}

/** Finds a line like `key：value` or `key:value`, which YAML reads as a text. */
export function colonProblem(text: string, file: string, firstLine = 1): ConfigProblem | undefined {
  const lines = text.split('\n');
  const at = lines.findIndex((line) => /^\s*[a-z][\w.-]*(：|:(?=[^\s/:]))/i.test(line));
  if (at === -1) return undefined;
  const [, key = '', colon = ''] = /^\s*([\w.-]+)(.)/.exec(lines[at] ?? '') ?? [];
  const parameters = { file, line: String(firstLine + at), key, wide: String(colon === '：') };
  return { code: 'config.colon', parameters };
}

/**
 * Replaces special spaces with ordinary ones, and turns Markdown fences and `//` comments into YAML
 * comments. All positions stay the same.
 */
export function withPlainBlanks(text: string): string {
  return (
    text
      .replaceAll(/^`(?=``)/gm, '#')
      // Comments of JSON with comments.
      .replaceAll(/^([^\S\n]*)\/\/(?=\s)/gm, '$1# ')
      .replaceAll(/[\u00A0\u2000-\u200A\u202F\u3000]/g, ' ')
      .replaceAll('\u200B', ' ')
  );
}

function errorProblem(
  error: YAMLError,
  document: Document,
  lines: LineCounter,
  file: string,
): ConfigProblem {
  const { line, col } = lines.linePos(startOf(error, document));
  // The library would call the `*` of a rule an empty alias, and show the first character of a password.
  if (error.code === 'BAD_ALIAS' || error.code === 'BAD_SCALAR_START')
    return slipProblem('quotes', file, line);
  return syntaxProblem(error, file, line, col);
}

/** The library reports an open quote or bracket where the value ends, which may be the end of the file. */
function startOf({ message, pos: [end] }: YAMLError, document: Document): number {
  let start = end;
  visit(document, {
    Value(_, node) {
      const isOpen = isCollection(node)
        ? node.flow === true && message.includes('end with a')
        : message.startsWith('Missing closing');
      if (isOpen && node.range?.[1] === end) [start] = node.range;
    },
  });
  return start;
}

/** Mistakes that are valid YAML with another meaning. */
type Slip = 'quotes' | 'equals' | 'noColon';

export function slipProblem(slip: Slip, file: string, line: number): ConfigProblem {
  return { code: 'config.yaml-slip', parameters: { file, line: String(line), slip } };
}

/** Finds duplicate keys, tags, and `*name` without an anchor of that name. */
function nodeProblems(
  document: Document,
  lines: LineCounter,
  file: string,
): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const lineAt = (node: unknown): number =>
    lines.linePos((node as YamlNode | null)?.range?.[0] ?? 0).line;
  const anchors = new Set<string>();
  visit(document, {
    Node(_, node) {
      if (problems.length > maxProblems) return visit.BREAK;
      // YAML reads `*lab` as an alias, and `!lab` as a tag.
      const needsQuotes = isAlias(node) ? !anchors.has(node.source) : node.tag?.startsWith('!');
      if (needsQuotes === true) problems.push(slipProblem('quotes', file, lineAt(node)));
      if (!isAlias(node) && node.anchor !== undefined) anchors.add(node.anchor);
      if (!isMap(node)) return undefined;
      const seen = new Map<string, number>();
      for (const { key } of node.items) {
        if (!isScalar(key)) continue;
        const name = String(key.value);
        const line = lineAt(key);
        const first = seen.get(name);
        if (first === undefined) seen.set(name, line);
        else if (name !== '<<') {
          const parameters = {
            file,
            key: showValue(name),
            first: String(first),
            line: String(line),
          };
          problems.push({ code: 'config.duplicate-key', parameters });
        }
      }
      return undefined;
    },
  });
  return problems;
}

/** The library does not count the uses of an anchor that has only empty lists. Merges have their own limit. */
const maxRepeatedValues = usualLimits.values * maxAliasUses;

/** Binds the aliases. Throws `config.too-complex` if they repeat too much, or nest a value too deeply or within itself. */
export function checkAliases(document: Document, lines: LineCounter, file: string): void {
  const heights = new Map<string, number>();
  const sizes = new Map<string, number>();
  let [values, repeated] = [0, 0];
  const refuse = (alias: Alias, kind: Excess['kind'], limit: number): never => {
    const source = `${file}:${lines.linePos(alias.range?.[0] ?? 0).line}`;
    const { code, parameters } = excessProblem({ kind, limit, path: [] }, source);
    throw new SyncerError(code, parameters);
  };
  const heightOf = (node: unknown, depth: number, isMerged = false): number => {
    if (isPair(node))
      return Math.max(heightOf(node.key, depth), heightOf(node.value, depth, isMerge(node.key)));
    const before = values++;
    if (isAlias(node)) {
      if (!isMerged) repeated += sizes.get(node.source) ?? 0;
      if (repeated > maxRepeatedValues) refuse(node, 'values', maxRepeatedValues);
      const height = heights.get(node.source) ?? 0;
      return depth + height > maxDepth ? refuse(node, 'depth', maxDepth) : height;
    }
    const anchor = (node as YamlNode | null)?.anchor;
    if (anchor !== undefined) heights.set(anchor, Infinity);
    let height = 0;
    for (const item of isCollection(node) ? node.items : [])
      height = Math.max(height, 1 + heightOf(item, depth + 1, isMerged));
    if (anchor === undefined) return height;
    heights.set(anchor, height);
    sizes.set(anchor, values - before);
    return height;
  };
  heightOf(document.contents, 0);
  bindAliases(document);
}

/** Merges of merges can multiply a few lines without end. */
const maxMergedKeys = 200_000;

/**
 * Replaces `<<: *name` by its contents. Keys that are written out take precedence. Throws if they are too many. The
 * library's own merging would count each merge as a use of the anchor, and lose the lines of the merged keys.
 */
function mergeKeys(document: Document, lines: LineCounter, file: string): void {
  let keysLeft = maxMergedKeys;
  visit(document, {
    Map(_, node) {
      keysLeft += node.items.length;
    },
  });
  visit(document, {
    Map(_, node) {
      keysLeft -= node.items.length;
      if (keysLeft < 0) {
        const line = String(lines.linePos(node.range?.[0] ?? 0).line);
        throw new SyncerError('config.too-many-merges', { file, line, limit: maxMergedKeys });
      }
      const merged = node.items.filter(({ key }) => isMerge(key));
      if (merged.length === 0) return;
      node.items = node.items.filter(({ key }) => !isMerge(key));
      const parts = merged.flatMap(({ value }) => (isSeq(value) ? value.items : [value]));
      const nameOf = ({ key }: Pair): unknown => (isScalar(key) ? key.value : key);
      const present = new Set(node.items.map(nameOf));
      for (const part of parts) {
        const map = isAlias(part) ? part.resolve(document) : part;
        if (!isMap(map)) continue;
        for (const pair of map.items) {
          if (!present.has(nameOf(pair))) node.items.push(pair);
          present.add(nameOf(pair));
        }
      }
    },
  });
}

function isMerge(key: unknown): boolean {
  return isScalar(key) && key.value === '<<';
}

/** Keeps `2024`, `1.10` and `no` as typed, and empty values empty. */
export function asTyped(typed: Document | YamlNode): void {
  visit(typed, {
    Scalar(place, node) {
      if (place === 'key' || node.source === undefined) return;
      if (['number', 'bigint', 'boolean'].includes(typeof node.value)) node.value = node.source;
    },
  });
}
