// Remembers outside the data directory that a site is in a closed pool, so that it does not open when it loses that
// directory. An operator opens the site by deleting the markers. They also have the former names of a renamed site, which
// no roster knows after such a loss, or in another pool.

import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { stateRoot } from '../../../proto/control/state-root.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import { homeDirectory } from '../../../proto/system/home-directory.ts';

export interface MarkerLocations {
  readonly dataDir: string;
  /** Empty without one. */
  readonly configFile: string;
  /** Where this user's daemons keep their state. */
  readonly stateRoot: string;
}

const namesHeading = 'The names of its site, the newest first:\n';

export function markerLocations(dataDir: string, configFile: string): MarkerLocations {
  return {
    dataDir,
    configFile,
    stateRoot: stateRoot(process.platform, homeDirectory(), process.env),
  };
}

/** Writes the markers. Returns whether any exists now. */
export function markClosed(places: MarkerLocations): boolean {
  const { usual, fallback } = markerFiles(places);
  const write = (file: string): boolean => {
    try {
      makeDirectory(dirname(file));
      if (!existsSync(file)) replaceFile(file, markerText(places));
      return true;
    } catch {
      // Most of these locations are read-only somewhere.
      return false;
    }
  };
  return usual.map(write).includes(true) || write(fallback);
}

/** Returns the markers that exist. */
export function findMarkers(places: MarkerLocations): readonly string[] {
  const { usual, fallback } = markerFiles(places);
  return [...usual, fallback].filter((file) => existsSync(file));
}

/** Returns the names that `site` had before, the nearest first. */
export function formerNames(places: MarkerLocations, site: string): readonly string[] {
  const former = findMarkers(places).flatMap((file) => {
    const text = ifAccessible(() => readFileSync(file, 'utf8')) ?? '';
    const names = text.split(namesHeading)[1]?.trimEnd().split(/\r?\n/) ?? [];
    // Another site may use this data directory by now.
    return names.includes(site) ? names.slice(names.indexOf(site) + 1) : [];
  });
  return [...new Set(former)];
}

/** Adds the names of a renamed site to its markers, the present one first. */
export function markNames(places: MarkerLocations, names: readonly string[]): void {
  if (names.length < 2) return;
  const text = `${markerText(places)}${namesHeading}${names.join('\n')}\n`;
  for (const file of findMarkers(places))
    ifAccessible(() => readFileSync(file, 'utf8') === text || replaceFile(file, text));
}

/** Returns the markers of those other data directories that `counts` selects, in the folders where ours would be. */
export function findOtherMarkers(
  places: MarkerLocations,
  counts: (dataDir: string) => boolean,
): readonly string[] {
  const { usual, fallback } = markerFiles(places);
  const folders = new Set([...usual, fallback].map((file) => dirname(file)));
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

/** The folders may be missing or read-only, or hold the files of other users. */
function ifAccessible<Content>(use: () => Content): Content | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}

function markerFiles(places: MarkerLocations): { usual: readonly string[]; fallback: string } {
  const dataDir = resolve(places.dataDir);
  const configFile = resolve(places.configFile);
  const isOutside = places.configFile !== '' && dirname(configFile) !== dataDir;
  // Several daemons may share a configuration file and a state root.
  const id = hash('sha256', dataDir, 'hex').slice(0, 8);
  return {
    usual: [`${dataDir}.closed`, ...(isOutside ? [`${configFile}.${id}.closed`] : [])],
    fallback: join(places.stateRoot, `${id}.closed`),
  };
}

function markerText({ dataDir }: MarkerLocations): string {
  return (
    `The syncer with the data directory ${resolve(dataDir)} belongs to a closed pool.\n` +
    'If it loses that directory, this file makes it wait for an invitation instead of opening.\n'
  );
}
