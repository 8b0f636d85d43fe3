// What all readers of YAML that people typed have in common.

import { isAlias, visit, type Alias, type Document } from 'yaml';

export const maxAliasUses = 100;
/** The options for `toJS`, which counts the anchor itself as a use. */
export const aliasLimit = { maxAliasCount: maxAliasUses + 1 };

/**
 * Turns numbers that would be written with other digits into texts, and returns the document. `007` may be a name,
 * `1.10` a version, and `0123` a password.
 */
export function withTypedDigits<Typed extends Document>(document: Typed): Typed {
  visit(document, {
    Scalar(place, node) {
      if (place === 'key' || typeof node.value !== 'number' || node.source === undefined) return;
      if (String(node.value) !== node.source) node.value = node.source;
    },
  });
  return document;
}

/** Tells each alias its anchor, for which the library would search all other aliases. Not for a document that is edited. */
export function bindAliases(document: Document): void {
  const anchors = new Map<string, NonNullable<ReturnType<Alias['resolve']>>>();
  visit(document, {
    Node(_, node) {
      if (!isAlias(node)) {
        if (node.anchor !== undefined) anchors.set(node.anchor, node);
        return;
      }
      const [target, resolve] = [anchors.get(node.source), node.resolve.bind(node)];
      // With a context, it also counts the uses.
      node.resolve = (within, context) =>
        target && context ? resolve(within, { ...context, aliasResolveCache: [target] }) : target;
    },
  });
}
