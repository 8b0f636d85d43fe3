// What all readers of YAML that people typed have in common.

import { visit, type Document } from 'yaml';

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
