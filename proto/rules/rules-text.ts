// Reads and edits the text `rules: …`. A rule keeps its comments when it is changed or moved.

import { isMap, isSeq, YAMLSeq, type Document } from 'yaml';
import { isRecord } from './pairing.ts';
import { aliasLimit, bindAliases } from '../text/typed-yaml.ts';
import { attachFirstComment, expandAliases, parseYaml, patched, printYaml } from './yaml-edit.ts';

export const directions = ['export', 'import'] as const;
export type Direction = (typeof directions)[number];

export type RuleEdit = { readonly direction: Direction; readonly index: number } & (
  | { readonly kind: 'insert' | 'replace'; readonly rule: object }
  | { readonly kind: 'remove' }
  | { readonly kind: 'move'; readonly to: number }
);

/** The rules as they were typed. Only the daemon checks them. */
export type TypedRules = Readonly<
  Record<Direction, readonly Readonly<Record<string, unknown>>[]>
> & {
  /** The other keys, such as `absence`. */
  readonly defaults: Readonly<Record<string, unknown>>;
};

/** Returns `undefined` unless the text is YAML with lists of rules. */
export function readRules(text: string): TypedRules | undefined {
  try {
    const document = parseYaml(text);
    if (document.errors.length > 0) return undefined;
    bindAliases(document);
    const tree: unknown = document.toJS(aliasLimit) ?? {};
    const section = isRecord(tree) && 'rules' in tree ? (tree.rules ?? {}) : tree;
    if (!isRecord(section)) return undefined;
    const { export: exported, import: imported, ...defaults } = section;
    const [one, other] = [exported ?? [], imported ?? []];
    // Throws for a rule that contains itself.
    JSON.stringify(section);
    return isList(one) && isList(other) ? { export: one, import: other, defaults } : undefined;
  } catch {
    // An alias has no anchor, or there are suspiciously many.
    return undefined;
  }
}

function isList(value: unknown): value is TypedRules[Direction] {
  return Array.isArray(value) && value.every(isRecord);
}

/** Returns the path of the section: `rules:` may be left out. */
export function sectionPath({ contents }: Document): readonly string[] {
  return isMap(contents) && contents.items.length > 0 && !contents.has('rules') ? [] : ['rules'];
}

/** Applies edits, one after the other, to a text that `readRules` accepts. */
export function editedRules(text: string, edits: readonly RuleEdit[]): string {
  if (edits.length === 0) return text;
  const document = parseYaml(text);
  expandAliases(document, document.contents);
  for (const edit of edits) {
    const { items } = listOf(document, edit.direction);
    const { index } = edit;
    if (edit.kind === 'move') items.splice(edit.to, 0, ...items.splice(index, 1));
    else if (edit.kind === 'remove') items.splice(index, 1);
    else if (edit.kind === 'replace') items[index] = patched(document, items[index], edit.rule, 1);
    else items.splice(index, 0, patched(document, undefined, edit.rule, 1));
  }
  return printYaml(document);
}

function listOf(document: Document, direction: Direction): YAMLSeq {
  const section = sectionPath(document);
  const path = [...section, direction];
  if (!isMap(document.contents)) document.contents = document.createNode({});
  else if (document.contents.items.length === 0) document.contents.flow = false;
  const group: unknown = document.getIn(section, true);
  if (!isMap(group)) document.setIn(section, patched(document, group, {}));
  // `{}` and `[]` should not grow into one long line.
  else if (group.items.length === 0) group.flow = false;
  const found: unknown = document.getIn(path, true);
  const list = isSeq(found) ? found : patched(document, found, []);
  if (!isSeq(list)) throw new TypeError('an empty list did not become a sequence');
  if (list.items.length === 0) list.flow = false;
  document.setIn(path, list);
  attachFirstComment(list);
  return list;
}
