// Remembers outside the data directory that a site is in a closed pool, so that it does not open when it loses that
// directory. An operator opens the site by deleting the markers. They also have the former names of a renamed site, which
// no roster knows after such a loss, or in another pool.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import {
  findOutside,
  ifAccessible,
  outsideFiles,
  writeOutside,
  type OutsidePlaces,
} from '../../store/data-dir/outside.ts';

const namesHeading = 'The names of its site, the newest first:\n';

/** Writes the markers. Returns whether any exists now. */
export function markClosed(places: OutsidePlaces): boolean {
  return writeOutside(places, 'closed', (file) => {
    if (!existsSync(file)) replaceFile(file, markerText(places));
  });
}

/** Returns the markers that exist. */
export function findMarkers(places: OutsidePlaces): readonly string[] {
  return findOutside(places, 'closed');
}

/** Returns the names that `site` had before, the nearest first. */
export function formerNames(places: OutsidePlaces, site: string): readonly string[] {
  const former = findMarkers(places).flatMap((file) => {
    const text = ifAccessible(() => readFileSync(file, 'utf8')) ?? '';
    const names = text.split(namesHeading)[1]?.trimEnd().split(/\r?\n/) ?? [];
    // Another site may use this data directory by now.
    return names.includes(site) ? names.slice(names.indexOf(site) + 1) : [];
  });
  return [...new Set(former)];
}

/** Adds the names of a renamed site to its markers, the present one first. */
export function markNames(places: OutsidePlaces, names: readonly string[]): void {
  if (names.length < 2) return;
  const text = `${markerText(places)}${namesHeading}${names.join('\n')}\n`;
  for (const file of findMarkers(places))
    ifAccessible(() => readFileSync(file, 'utf8') === text || replaceFile(file, text));
}

/** Returns the markers of those other data directories that `counts` selects, in the folders where ours would be. */
export function findOtherMarkers(
  places: OutsidePlaces,
  counts: (dataDir: string) => boolean,
): readonly string[] {
  const folders = new Set(outsideFiles(places, 'closed').map((file) => dirname(file)));
  return [...folders].flatMap(markersIn).filter((file) => {
    const text = ifAccessible(() => readFileSync(file, 'utf8')) ?? '';
    const [, dataDir] = /data directory (.+) belongs to/.exec(text) ?? [];
    return dataDir !== undefined && counts(dataDir);
  });
}

function markersIn(folder: string): readonly string[] {
  return (ifAccessible(() => readdirSync(folder, { withFileTypes: true })) ?? [])
    .filter((entry) => entry.isFile() && entry.name.endsWith('.closed'))
    .map(({ name }) => join(folder, name));
}

function markerText({ dataDir }: OutsidePlaces): string {
  return (
    `The syncer with the data directory ${resolve(dataDir)} belongs to a closed pool.\n` +
    'If it loses that directory, this file makes it wait for an invitation instead of opening.\n'
  );
}
