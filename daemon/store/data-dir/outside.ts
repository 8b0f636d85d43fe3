// The files that have to survive a loss of the data directory. They lie beside it and beside the configuration file, or
// else in the user's state directory.

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { stateRoot } from '../../../proto/control/state-root.ts';
import { homeDirectory } from '../../../proto/system/home-directory.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';

/** `closed`: mesh/trust/closed-marker.ts. `rules`: config/live/rules-copy.ts. */
export const outsideEndings = ['closed', 'rules'] as const;
type Ending = (typeof outsideEndings)[number];

export interface OutsidePlaces {
  readonly dataDir: string;
  /** Empty without one. */
  readonly configFile: string;
  /** Where this user's daemons keep their state. */
  readonly stateRoot: string;
}

export function outsidePlaces(dataDir: string, configFile: string): OutsidePlaces {
  return {
    dataDir,
    configFile,
    stateRoot: stateRoot(process.platform, homeDirectory(), process.env),
  };
}

/** Returns where the file may be, the last resort last. */
export function outsideFiles(places: OutsidePlaces, ending: Ending): readonly string[] {
  const dataDir = resolve(places.dataDir);
  const configFile = resolve(places.configFile);
  const isOutside = places.configFile !== '' && dirname(configFile) !== dataDir;
  // Several daemons may share a configuration file and a state root.
  const id = hash('sha256', dataDir, 'hex').slice(0, 8);
  return [dataDir, ...(isOutside ? [`${configFile}.${id}`] : []), join(places.stateRoot, id)].map(
    (start) => `${start}.${ending}`,
  );
}

/** Returns the files that exist. */
export function findOutside(places: OutsidePlaces, ending: Ending): readonly string[] {
  return outsideFiles(places, ending).filter((file) => existsSync(file));
}

/** Calls `write` for each usual place, and for the last resort if all of them fail. Returns whether any has worked. */
export function writeOutside(
  places: OutsidePlaces,
  ending: Ending,
  write: (file: string) => void,
): boolean {
  const works = (file: string): boolean =>
    ifAccessible(() => {
      makeDirectory(dirname(file));
      write(file);
      return true;
    }) === true;
  const files = outsideFiles(places, ending);
  return files.slice(0, -1).map(works).includes(true) || files.slice(-1).some(works);
}

/** The folders may be missing or read-only, or hold the files of other users. */
export function ifAccessible<Content>(use: () => Content): Content | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}
