// Changes parts of a YAML document so that the comments and the style of the rest stay.

import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  visit,
  YAMLSeq,
  type Document,
  type Node,
} from 'yaml';
import { aliasLimit, withTypedDigits } from '../text/typed-yaml.ts';
import { parseLimited } from '../text/yaml-limits.ts';
import { fingerprint, isRecord, pairItems } from './pairing.ts';

export function parseYaml(text: string): Document {
  return withTypedDigits(parseLimited(text, { merge: true }));
}

/** Writes `{ app: bank }` and `[shanghai]`, as the manual does. */
export function printYaml(document: Document): string {
  visit(document, {
    Seq(_, node) {
      if (!node.items.every((item) => !isNode(item) || isScalar(item))) return;
      if (node.items.length === 0) node.flow = true;
      // The library has one option for the padding of both.
      node.toString = (context, ...rest) =>
        YAMLSeq.prototype.toString.call(
          node,
          context && { ...context, flowCollectionPadding: '' },
          ...rest,
        );
    },
  });
  return document.toString({ lineWidth: 0, singleQuote: true });
}

/** Limits what aliases of aliases can add. */
const maxExpansions = 10_000;

/**
 * Replaces each alias within `root`, or to an anchor within `root`, by a copy of its value. Afterwards the parts of
 * `root` can be changed, moved and removed without changing anything else.
 */
export function expandAliases(document: Document, root: unknown): void {
  if (!isNode(root)) return;
  const anchored = new Set<Node>();
  visit(root, {
    Value(_, node) {
      if (node.anchor !== undefined) anchored.add(node);
    },
  });
  const anchors = new Map<string, Node>();
  let left = maxExpansions;
  visit(document, {
    Node(_, node, ancestors) {
      if (!isAlias(node)) {
        if (node.anchor !== undefined) anchors.set(node.anchor, node);
        return undefined;
      }
      const target = anchors.get(node.source);
      if (target === undefined || ancestors.includes(target) || left === 0) return undefined;
      if (!anchored.has(target) && !ancestors.includes(root) && node !== root) return undefined;
      left -= 1;
      const copy = target.clone() as Node;
      visit(copy, {
        Value(_key, inner) {
          delete inner.anchor;
        },
      });
      return withComments(copy, node);
    },
  });
}

/** Makes the comment above the first item belong to that item, as those above the other items do. */
export function attachFirstComment(list: YAMLSeq): void {
  const [first] = list.items;
  if (!isNode(first) || !list.commentBefore) return;
  first.commentBefore = [list.commentBefore, first.commentBefore].filter(Boolean).join('\n');
  list.commentBefore = null;
}

/** Returns `node`, changed so that it has this value, or a new node. `depth` is 0 for a list of rules, and 1 for a rule. */
export function patched(document: Document, node: unknown, value: unknown, depth = 0): Node {
  const present: unknown = isNode(node) ? node.toJS(document, aliasLimit) : undefined;
  if (isNode(node) && fingerprint(present) === fingerprint(value)) return node;
  const inner = (item: unknown, next: unknown): Node => patched(document, item, next, depth + 1);
  if (isSeq(node) && Array.isArray(present) && Array.isArray(value)) {
    attachFirstComment(node);
    const { items } = node;
    const origins = pairItems(present, value);
    node.items = value.map((item, position) => inner(items[origins[position] ?? -1], item));
    if (items.length === 0) node.flow = depth > 0;
    return node;
  }
  if (isMap(node) && isRecord(value)) {
    const nameOf = (key: unknown): string => String(isScalar(key) ? key.value : key);
    const pairs = new Map(node.items.map((pair) => [nameOf(pair.key), pair]));
    node.items = node.items.filter(({ key }) => Object.hasOwn(value, nameOf(key)));
    for (const [key, next] of Object.entries(value)) {
      const pair = pairs.get(key);
      if (pair === undefined) node.items.push(document.createPair(key, inner(undefined, next)));
      else pair.value = inner(pair.value, next);
    }
    return node;
  }
  const created = createdNode(document, value, depth);
  return isNode(node) ? withComments(created, node) : created;
}

/** Rules and their lists take a line per entry, and anything within a rule takes one line. */
function createdNode(document: Document, value: unknown, depth: number): Node {
  const node = document.createNode(value, { aliasDuplicateObjects: false }) as Node;
  visit(node, {
    Collection(_, collection, ancestors) {
      const level = depth + ancestors.filter((each) => isMap(each) || isSeq(each)).length;
      collection.flow = level > 1 && !(isSeq(collection) && collection.items.some(isMap));
    },
  });
  return node;
}

function withComments(node: Node, { comment = null, commentBefore = null }: Node): Node {
  return Object.assign(node, { comment, commentBefore });
}
