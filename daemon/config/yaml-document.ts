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
import { isSecretName } from '../../proto/text/redact.ts';
import { aliasLimit, bindAliases, maxAliasUses } from '../../proto/text/typed-yaml.ts';
import { maxDepth, usualLimits, type Excess } from '../../proto/text/yaml-limits.ts';
import { yamlCause } from '../support/yaml-cause.ts';
import { excessProblem, fileLimitProblem } from './input-limits.ts';
import { findKey } from './keys.ts';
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
  const plain = withoutExcessKeys(withPlainBlanks(text));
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
  const colon = document.errors.length > 0 ? colonProblem(plain, file) : undefined;
  const problems =
    colon === undefined
      ? [
          // Later errors only follow from the first one.
          ...document.errors.slice(0, 1).map((error) => errorProblem(error, plain, lines, file)),
          ...(document.errors.length > 0 ? [] : nodeProblems(document, lines, file)),
        ]
      : [colon];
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

/** Far more keys than the top level of a configuration can have, so their errors are enough to refuse it. */
const maxTopLevelKeys = 500;

/** Cuts off the rest of a file that is of another kind, because parsing it would take seconds. */
function withoutExcessKeys(text: string): string {
  // The lines of JSON need not be indented.
  if (/^(?:--- +)?[[{]/m.test(text)) return text;
  let count = 0;
  for (const { index } of text.matchAll(/^(?!x-)\w[\w.-]*:\s/gm)) {
    count += 1;
    if (count > maxTopLevelKeys) return text.slice(0, index);
  }
  return text;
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
  text: string,
  lines: LineCounter,
  file: string,
): ConfigProblem {
  const { line, col } = lines.linePos(error.pos[0]);
  const typed = text.split('\n');
  const star = /[:-]\s+(\*\S*)/.exec(typed[line - 1] ?? '')?.[1];
  if (error.code === 'BAD_ALIAS' && star === '*') return starProblem(star, file, line);
  if (error.code === 'BAD_ALIAS') return slipProblem('quotes', file, line);
  const slip = slipAt(error, typed, line);
  return slip === undefined
    ? syntaxProblem(error, file, line, col)
    : slipProblem(slip.kind, file, slip.line);
}

/** Common errors in YAML. The parser would only report their consequences. */
type Slip =
  | 'tab'
  | 'dash'
  | 'documents'
  | 'quotes'
  | 'openQuote'
  | 'indentation'
  | 'equals'
  | 'backslash'
  | 'comma'
  | 'bracket'
  | 'noColon';

export function slipProblem(slip: Slip, file: string, line: number): ConfigProblem {
  return { code: 'config.yaml-slip', parameters: { file, line: String(line), slip } };
}

function slipAt(
  { code, message }: YAMLError,
  typed: readonly string[],
  line: number,
): { readonly kind: Slip; readonly line: number } | undefined {
  const first = (pattern: RegExp): number => typed.findIndex((one) => pattern.test(one)) + 1;
  const tab = first(/^ *\t\s*[^\s#]/);
  if (tab > 0) return { kind: 'tab', line: tab };
  const dash = first(/^\s*[–—−•]\s/);
  if (dash > 0) return { kind: 'dash', line: dash };
  if (code === 'MULTIPLE_DOCS') return { kind: 'documents', line };
  if (code === 'BAD_DQ_ESCAPE') return { kind: 'backslash', line };
  if (code === 'BAD_SCALAR_START') return { kind: 'quotes', line };
  if (code === 'MISSING_CHAR' && message.includes('quote')) {
    const sign = message.includes('"') ? '"' : "'";
    const open = typed.findIndex((one) => one.split(sign).length % 2 === 0) + 1;
    return { kind: 'openQuote', line: open > 0 ? open : line };
  }
  if (message.includes('must be sufficiently indented and end with')) {
    const open = typed.slice(0, line).findLastIndex((one) => /[[{][^\]}]*$/.test(one)) + 1;
    return { kind: 'bracket', line: open > 0 ? open : line };
  }
  if (code === 'UNEXPECTED_TOKEN') {
    // The lines look like JSON without its braces.
    if (/["'\]}],\s*$/.test(typed[line - 1] ?? '')) return { kind: 'comma', line };
    const start = first(/^\s*[^\s#]/);
    if (/^\s/.test(typed[start - 1] ?? '')) return { kind: 'indentation', line: start };
  }
  const isInLine = /:\s+\S.*:(\s|$)/.test(typed[line - 1] ?? '');
  if (code === 'BLOCK_AS_IMPLICIT_KEY') {
    return isInLine ? { kind: 'quotes', line } : { kind: 'indentation', line: line + 1 };
  }
  const isIndented = code === 'BAD_INDENT' || code === 'MULTILINE_IMPLICIT_KEY';
  return isIndented ? { kind: 'indentation', line } : undefined;
}

function starProblem(value: string, file: string, line: number): ConfigProblem {
  const parameters = { file, line: String(line), value: showValue(value) };
  return { code: 'config.unquoted-star', parameters };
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
    Node(_, node, ancestors) {
      if (problems.length > maxProblems) return visit.BREAK;
      if (isAlias(node)) {
        if (!anchors.has(node.source)) {
          problems.push(
            holdsSecret(ancestors)
              ? slipProblem('quotes', file, lineAt(node))
              : starProblem(`*${node.source}`, file, lineAt(node)),
          );
        }
      } else if (node.anchor !== undefined) anchors.add(node.anchor);
      // `!lab` is not a text but a tag, which says what kind of value follows.
      if (!isAlias(node) && node.tag?.startsWith('!') === true) {
        problems.push(slipProblem('quotes', file, lineAt(node)));
      }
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

/** Whether the value below these nodes may be a secret. Any option of a driver may be one. */
function holdsSecret(ancestors: readonly unknown[]): boolean {
  const names = ancestors.filter(isPair).map(({ key }) => String(key));
  const isSecretKey = (_: string, at: number): boolean => {
    const path = names.slice(0, at + 1).join('.');
    return path === 'registry.options' || findKey(path)?.secret === true;
  };
  return names.some(isSecretName) || names.some(isSecretKey);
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

/** Replaces `<<: *name` by its contents. Keys that are written out take precedence. Throws if they are too many. */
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
