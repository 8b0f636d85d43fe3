// The managed site that this page shows. It never changes: the router loads the page again for another site, so that no
// state, draft or late answer of one site can show or act at another.

import type { Target } from '../../proto/control/transport.ts';

export function targetOf(fragment: string): Target | undefined {
  const query = new URLSearchParams(fragment.split('?')[1]);
  const [site, node] = [query.get('at'), query.get('node')];
  return site ? { site, ...(node && { node }) } : undefined;
}

// Unit tests load this module without a page.
const { location } = globalThis as { location?: { readonly hash: string } };

/** Undefined for the site of the page's own daemon. */
export const target = location && targetOf(location.hash);

export function isShown(other: Target | undefined): boolean {
  return other?.site === target?.site && other?.node === target?.node;
}
