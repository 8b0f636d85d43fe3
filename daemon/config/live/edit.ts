// Edits of the configuration file as text: comments and order stay.

import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { isCollection, isMap, isNode, isScalar, type Document } from 'yaml';
import { parseLimited } from '../../../proto/text/yaml-limits.ts';
import { withLastResults } from '../../support/memoised.ts';
import { findKey } from '../keys.ts';
import { sealed, type Sealing } from '../sealing.ts';
import { asTyped, withPlainBlanks } from '../yaml-document.ts';
import { errorOf } from './errors.ts';
import type { ApplyOptions, ConfigAccess, ConfigEdit } from './types.ts';
import { replaceRules } from './rules-section.ts';
import { expandAliases, parseYaml, patched, printYaml } from '../../../proto/rules/yaml-edit.ts';
import { aliasLimit, withTypedDigits } from '../../../proto/text/typed-yaml.ts';

/**
 * Returns the text with some keys changed; `undefined` removes a key. A text that is not YAML, or that has a plain
 * value where keys belong, is returned unchanged: loading it reports what is wrong.
 */
export function editedText(text: string, edits: readonly ConfigEdit[]): string {
  return edits.length === 0 ? text : lastEdited(text, edits);
}

/** A change is made to be checked, tried and applied. */
const lastEdited = withLastResults(2, withEdits, (text, edits) => [text, JSON.stringify(edits)]);

function withEdits(text: string, edits: readonly ConfigEdit[]): string {
  const document = parseYaml(withPlainBlanks(text));
  const contents: unknown = document.contents;
  if (document.errors.length > 0) return text;
  if (contents !== null && !isMap(contents)) return text;
  // `{}` stands for a file without settings, and should not grow into one long line.
  if (isMap(contents) && contents.items.length === 0) contents.flow = false;
  for (const { key, value, yaml } of edits) {
    const names = pathOf(document.contents, key.split('.'));
    if (yaml !== undefined) {
      replaceRules(document, yaml);
    } else if (value === undefined) {
      if (document.hasIn(names)) document.deleteIn(names);
    } else {
      if (!makeRoom(document, names)) return text;
      // A list of rules is patched, so that each rule keeps its comments wherever it moves.
      const isRuleList = key.startsWith('rules.') && Array.isArray(value);
      if (isRuleList) expandAliases(document, document.getIn(names, true));
      document.setIn(
        names,
        isRuleList ? patched(document, document.getIn(names, true), value) : value,
      );
    }
  }
  // A document without contents would be written as the word `null`.
  if (document.contents === null) return text;
  const isOfRules = edits.some(({ key }) => `${key}.`.startsWith('rules.'));
  return isOfRules ? printYaml(document) : document.toString();
}

/** Returns the text with the values of some keys sealed; the same text if none of them is plain. */
export function sealedText(text: string, secrets: readonly string[], sealing: Sealing): string {
  if (secrets.length === 0) return text;
  const document = withTypedDigits(parseLimited(withPlainBlanks(text)));
  if (document.errors.length > 0 || !isMap(document.contents)) return text;
  let changed = false;
  for (const key of secrets) {
    const names = pathOf(document.contents, key.split('.'));
    const node: unknown = document.getIn(names, true);
    if (!isNode(node)) continue;
    // A password of digits is a secret, too.
    if (isScalar(node)) asTyped(node);
    const plain: unknown = node.toJS(document, aliasLimit);
    // A list may be written with commas.
    const isList = findKey(key)?.kind === 'list' && typeof plain === 'string';
    const value = isList ? plain.split(/\s*,\s*/) : plain;
    const hidden = sealed(value, sealing);
    if (isDeepStrictEqual(hidden, value)) continue;
    document.setIn(names, hidden);
    changed = true;
  }
  return changed ? document.toString() : text;
}

/** Returns an identifier of a text: another text has another one. */
export function versionOf(text: string): string {
  return hash('sha1', text, 'hex').slice(0, 16);
}

/** Returns where a key is in the text: people also write `guard.count: 80` in one line. */
function pathOf(map: unknown, names: readonly string[]): readonly string[] {
  if (!isMap(map)) return names;
  for (let length = names.length; length > 0; length -= 1) {
    const name = names.slice(0, length).join('.');
    if (map.has(name)) return [name, ...pathOf(map.get(name, true), names.slice(length))];
  }
  return names;
}

/** Turns an empty `group:` on the way into a mapping; false if a plain value is in the way. */
function makeRoom(document: Document, names: readonly string[]): boolean {
  for (let length = 1; length < names.length; length += 1) {
    const path = names.slice(0, length);
    if (!document.hasIn(path)) return true;
    const node: unknown = document.getIn(path);
    if (node === null) document.setIn(path, document.createNode({}));
    else if (!isCollection(node)) return false;
  }
  return true;
}

/** Writes edits into the configuration file. Rejects with the first problem. */
export async function applyEdits(
  access: Pick<ConfigAccess, 'view' | 'apply'>,
  edits: readonly ConfigEdit[],
  how?: ApplyOptions,
): Promise<void> {
  // Without edits, `apply` would confirm rules that wait for a person.
  if (edits.length === 0) return;
  const [problem] = (await access.apply(access.view().version, edits, how)).problems;
  if (problem !== undefined) throw errorOf(problem);
}
