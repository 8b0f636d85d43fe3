// What the wizard and `syncer setup` write beyond the answers.

import { levelKey, type Level } from '../compatibility.ts';
import type { ConfigEntry } from '../gen/syncer/control/v1/control.ts';
import { isSetUp } from './presets.ts';

/** Whether this is the first configuration of a site, and nobody has chosen its level. */
export function isNewSite(
  entries: readonly Pick<ConfigEntry, 'key' | 'source'>[],
  hasPeers: boolean,
): boolean {
  const level = entries.find(({ key }) => key === levelKey);
  return level?.source === 'default' && !isSetUp(entries) && !hasPeers;
}

/** Returns the level and the options of the driver, by their keys. */
export function siteSettings(site: {
  readonly isNew: boolean;
  /** For a new site. */
  readonly level: Level;
  readonly kind: string;
  readonly kindInForce: string;
}): readonly (readonly [string, unknown])[] {
  const level = site.isNew ? [[levelKey, site.level] as const] : [];
  return [...level, ...safeOptions(site.kind, site.kindInForce)];
}

/** Options that a new site should have, and that are not the default because they would change an existing one. */
const byKind: Readonly<Record<string, readonly (readonly [string, unknown])[]>> = {
  kubernetes: [['registry.options.isolate', true]],
  nacos: [['registry.options.copyType', 'per-service']],
};

/**
 * Returns those options by their keys. A site that has this kind already keeps its options. Those of the former kind become
 * `undefined`, because the new driver would refuse them.
 */
export function safeOptions(
  kind: string,
  kindInForce: string,
): readonly (readonly [string, unknown])[] {
  if (kind === kindInForce) return [];
  const former = (byKind[kindInForce] ?? []).map(([key]) => [key, undefined] as const);
  return [...former, ...(byKind[kind] ?? [])];
}
