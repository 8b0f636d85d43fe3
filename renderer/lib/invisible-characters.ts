// Shows invisible characters in all text of the page. Names come from other machines, and such characters can reverse
// them or make two look alike. Only the text nodes change: the data keeps the real names, which requests need.

import { showInvisible } from '../../proto/text/harmless.ts';

/** Watches everything below `root`. Observers run before the browser paints. */
export function showInvisibleCharacters(root: Element): void {
  new MutationObserver((changes) => {
    for (const { type, target, addedNodes } of changes) {
      if (type === 'characterData') replaceIn(target);
      for (const node of addedNodes) replaceBelow(node);
    }
  }).observe(root, { subtree: true, childList: true, characterData: true });
}

function replaceBelow(node: Node): void {
  if (node.nodeType === Node.TEXT_NODE) replaceIn(node);
  const texts = document.createTreeWalker(node, NodeFilter.SHOW_TEXT);
  while (texts.nextNode() !== null) replaceIn(texts.currentNode);
}

function replaceIn(node: Node): void {
  const text = node.nodeValue ?? '';
  // The page itself isolates right-to-left names with these two (isolated.ts).
  const shown = text.replaceAll(/[^\u2068\u2069]+/g, showInvisible);
  if (shown !== text) node.nodeValue = shown;
}
