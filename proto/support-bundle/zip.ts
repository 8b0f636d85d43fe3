// Packs the support bundle. This also runs in a browser.

import { strToU8, zipSync } from 'fflate';
import type { BundleFile } from '../ipc/contract.ts';

export function zipBundle(files: readonly BundleFile[]): Uint8Array<ArrayBuffer> {
  const entries = files.map(({ name, text }) => [name, strToU8(text)] as const);
  return new Uint8Array(zipSync(Object.fromEntries(entries)));
}

/** `site` tells the bundles of managed sites apart. */
export function bundleFileName(nowMs: number, site?: string): string {
  const name = site === undefined ? '' : `${site.replaceAll(/[^\p{L}\p{N}-]/gu, '_')}-`;
  return `syncer-${name}${new Date(nowMs).toISOString().slice(0, 10)}.zip`;
}
