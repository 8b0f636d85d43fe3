// Tells what a person has set from what is preset.

import type { ConfigEntry } from '../gen/syncer/control/v1/control.ts';

const siteKey = /^(?:clusterName|gossip\.join|(?:registry|rules|peers)\..*)$/;

/** Returns whether nobody has set a key. Some defaults depend on the machine or on other keys. */
export function isPreset({ source }: Pick<ConfigEntry, 'source'>): boolean {
  return source === 'default' || source === 'derived';
}

export function isSetUp(entries: readonly Pick<ConfigEntry, 'key' | 'source'>[]): boolean {
  return entries.some((entry) => !isPreset(entry) && siteKey.test(entry.key));
}
