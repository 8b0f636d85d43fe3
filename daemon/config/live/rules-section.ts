// Takes the section `rules:` out of the configuration file as a text, and puts an edited one back. Comments go with it.

import { Document, isMap, isNode, isScalar, Pair, Scalar, YAMLMap } from 'yaml';
import { fingerprint } from '../../../proto/rules/pairing.ts';
import { sectionPath } from '../../../proto/rules/rules-text.ts';
import { expandAliases, parseYaml, patched, printYaml } from '../../../proto/rules/yaml-edit.ts';
import { defaultRuleValues } from '../rule-values.ts';
import { withPlainBlanks } from '../yaml-document.ts';

const prefix = 'rules.';

/**
 * Returns the section with these values, which differ from those in the file if another replica has changed them. Viewers
 * may read the result, so it has no unknown keys, and not the comment above `rules:`, which may be an old secret.
 */
export function rulesSection(
  file: string,
  values: readonly { readonly key: string; readonly value: unknown }[],
): string {
  const parsed = parseYaml(withPlainBlanks(file));
  const document = parsed.errors.length > 0 ? parseYaml('') : parsed;
  const { value: section } = takeSection(document);
  const known = values.filter(({ key }) => key.startsWith(prefix));
  section.items = section.items.filter(({ key }) =>
    known.some((each) => each.key === prefix + nameOf(key)),
  );
  for (const { key, value } of known) {
    const name = key.slice(prefix.length);
    const isDefault = fingerprint(value) === fingerprint(defaultRuleValues[key]);
    if (isDefault && !section.has(name) && !Array.isArray(value)) continue;
    const entry = section.items.find((each) => nameOf(each.key) === name);
    if (entry === undefined)
      section.add(new Pair(new Scalar(name), patched(document, undefined, value)));
    else entry.value = patched(document, entry.value, value);
  }
  return printYaml(new Document({ rules: section }, { merge: true }));
}

/** Replaces the section of `document` by a text that `loadRules` has accepted. */
export function replaceRules(document: Document, text: string): void {
  const typed = parseYaml(withPlainBlanks(text));
  if (sectionPath(typed).length === 0) typed.contents = typed.createNode({ rules: typed.contents });
  const { key, value } = takeSection(typed);
  value.commentBefore = joined(typed.commentBefore, key.commentBefore, value.commentBefore);
  value.comment = joined(value.comment, typed.comment);
  takeSection(document).value = value;
}

/** Returns the pair `rules:` of a document, made independent of the rest, with keys like `rules.export` moved into it. */
function takeSection(document: Document): { key: Scalar; value: YAMLMap } {
  const top = isMap(document.contents) ? document.contents : new YAMLMap(document.schema);
  document.contents = top;
  const isOurs = ({ key }: Pair): boolean => `${nameOf(key)}.`.startsWith(prefix);
  for (const { value } of top.items.filter(isOurs)) expandAliases(document, value);
  const dotted = top.items.filter(({ key }) => nameOf(key).startsWith(prefix));
  let pair = top.items.find(({ key }) => nameOf(key) === 'rules');
  if (pair === undefined) top.items.push((pair = new Pair(new Scalar('rules'))));
  top.items = top.items.filter((each) => !dotted.includes(each));
  const section = isMap(pair.value) ? pair.value : new YAMLMap(document.schema);
  if (isNode(pair.value) && pair.value !== section) {
    section.commentBefore = joined(pair.value.commentBefore, pair.value.comment);
  }
  for (const { key, value } of dotted) {
    const commentBefore = isNode(key) ? key.commentBefore : null;
    section.items.push(
      new Pair(
        Object.assign(new Scalar(nameOf(key).slice(prefix.length)), { commentBefore }),
        value,
      ),
    );
  }
  if (section.items.length === 0) section.flow = false;
  return Object.assign(pair, {
    key: isScalar(pair.key) ? pair.key : new Scalar('rules'),
    value: section,
  });
}

function nameOf(key: unknown): string {
  return String(isScalar(key) ? key.value : key);
}

function joined(...comments: readonly (string | null | undefined)[]): string | null {
  return comments.filter(Boolean).join('\n') || null;
}
