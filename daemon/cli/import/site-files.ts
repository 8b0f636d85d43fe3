// The configuration files of an import: their names, their check, and writing them.

import { lstatSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { loadConfig, type LoadedConfig } from '../../config/load.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import type { Session } from '../session.ts';
import { configText } from './config-text.ts';
import type { Setup, Site } from '../../import/setup.ts';
import { withRightsFor } from '../../config/service-user.ts';

export interface SiteFile {
  readonly site: Site;
  readonly file: string;
  /** For the daemon's `--data-dir`. The import does not create it. */
  readonly dataDir: string;
  /** May contain a password. */
  readonly text: string;
}

export function siteFiles(
  setup: Setup,
  directory: string,
  language: Pick<Session, 't' | 'locale'>,
): readonly SiteFile[] {
  return setup.sites.map((site) => ({
    site,
    // The prefix keeps the file apart from the input, which is often called `consul.yaml`.
    file: path.join(directory, `syncer-${site.name}.yaml`),
    dataDir: path.join(directory, `syncer-${site.name}-data`),
    text: configText(site, setup, language),
  }));
}

/** Loads a file that is not written yet, without the variables and the state of this machine. */
export function loadSiteFile({ file, text }: SiteFile): LoadedConfig {
  const machine = { hostname: 'import', stateRoot: path.dirname(file) };
  return loadConfig({ flags: { config: file }, environment: {}, readFile: () => text, machine });
}

/** A link counts even if it leads nowhere, because writing would follow it. */
export function isTaken({ file }: SiteFile): boolean {
  try {
    lstatSync(file);
    return true;
  } catch {
    // Writing reports any other reason.
    return false;
  }
}

/** Only the owner can read the files. Throws `import.unwritable`. */
export function writeSiteFiles(files: readonly SiteFile[]): void {
  for (const { file, text } of files) {
    try {
      withRightsFor(file, () => {
        makeDirectory(path.dirname(file));
        replaceFile(file, text);
      });
    } catch (thrown) {
      throw new SyncerError('import.unwritable', { file, reason: errorMessage(thrown) });
    }
  }
}
