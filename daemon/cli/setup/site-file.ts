// The settings of the site that is set up. A running daemon reads and writes them, because only it knows its flags.

import { chmodSync, existsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isPreset } from '../../../proto/setup/presets.ts';
import { withoutSettings } from '../../move/second-settings.ts';
import { applyEdits } from '../../config/live/edit.ts';
import { errorOf } from '../../config/live/errors.ts';
import type { ConfigEdit, ConfigError, ConfigView } from '../../config/live/types.ts';
import type { Config } from '../../config/schema.ts';
import { hasUnusedPool } from '../../mesh/closed-by-default.ts';
import { snapshotName } from '../../mesh/loopback-only.ts';
import { hasPool } from '../../mesh/trust/pool-file.ts';
import { hasDataFile } from '../../store/data-dir/files.ts';
import { accessTo } from '../config/settings-site.ts';
import { changesOf, errorsFrom } from '../running-config.ts';
import type { Session } from '../session.ts';
import type { LocalDaemon } from './local-daemon.ts';
import type { Target } from './target.ts';

type Edits = readonly ConfigEdit[];
type Entry = Pick<ConfigView['values'][number], 'key' | 'value' | 'source' | 'locked'>;

export interface SiteFile {
  readonly path: string;
  readonly entries: readonly Entry[];
  /** Whether other sites may know this one. */
  readonly wasInPool: boolean;
  /** Returns the configuration that the edits lead to, as far as the file decides it. */
  withEdits(edits: Edits): Config | undefined;
  /** Whether the edits have any effect. Rejects with their first problem. */
  differs(edits: Edits): Promise<boolean>;
  /** Also restarts a running daemon, if the edits need that. */
  apply(edits: Edits): Promise<void>;
}

/** `daemon` is `undefined` if none runs. */
export async function openSiteFile(
  session: Session,
  { dataDir, config }: Target,
  daemon: LocalDaemon | undefined,
): Promise<SiteFile> {
  const environment = withoutSettings(session.io.environment);
  const access = accessTo(session.at(undefined, { environment }), { dataDir, config });
  const withEdits: SiteFile['withEdits'] = (edits) => access.withEdits(edits);
  if (daemon === undefined) {
    const { file: path, values: entries } = access.view();
    return {
      path,
      entries,
      wasInPool:
        !hasUnusedPool(dataDir) && (hasPool(dataDir) || hasDataFile(dataDir, snapshotName)),
      withEdits,
      async differs(edits) {
        const { problems, values = [] } = access.validate(edits, { withValues: true });
        refuse(problems);
        return values.length > 0 || setsPreset(entries, edits);
      },
      async apply(edits) {
        closeToOthers(path);
        await applyEdits(access, edits);
      },
    };
  }
  const state = await daemon.call('getConfig', {});
  const { peers } = await daemon.call('getState', {});
  const entries = state.entries.map((one): Entry => ({ ...one, value: JSON.parse(one.valueJson) }));
  return {
    path: state.file,
    entries,
    wasInPool: (hasPool(dataDir) && !hasUnusedPool(dataDir)) || (peers?.peers.length ?? 0) > 0,
    withEdits,
    async differs(edits) {
      if (edits.length === 0) return false;
      const request = { changes: changesOf(edits), withValues: true };
      const { problems, values, restartKeys } = await daemon.call('validateConfig', request);
      refuse(errorsFrom(session, problems));
      // An earlier run may have ended between the write and the restart.
      const isPending = edits.some(({ key }) => restartKeys.some((one) => key.startsWith(one)));
      return values.length > 0 || isPending || setsPreset(entries, edits);
    },
    async apply(edits) {
      const { problems, restartKeys } = await daemon.call('applyConfig', {
        expectedVersion: state.version,
        changes: changesOf(edits),
      });
      refuse(errorsFrom(session, problems));
      if (restartKeys.length === 0) return;
      await daemon.call('restart', {});
      daemon.expectRestart();
    },
  };
}

/** A name that equals the default is stored all the same, because the default may change. */
function setsPreset(entries: readonly Entry[], edits: Edits): boolean {
  const isSet = (key: string) => edits.some((one) => one.key === key && one.value !== undefined);
  return entries.some(
    (entry) => entry.key === 'clusterName' && isPreset(entry) && isSet(entry.key),
  );
}

function refuse([problem]: readonly ConfigError[]): void {
  if (problem !== undefined) throw errorOf(problem);
}

/** The file may get a password, and root keeps its mode. Root's own file may be one that a service reads as another user. */
function closeToOthers(file: string): void {
  if (process.getuid?.() !== 0 || !existsSync(file)) return;
  const { mode, uid } = statSync(file);
  if (uid === statSync(dirname(file)).uid) chmodSync(file, mode & 0o770);
}

/** Leaves out what a flag or a variable of the running daemon says already. It would refuse the edit. */
export function withoutLocked({ entries }: SiteFile, edits: Edits): Edits {
  return edits.filter(({ key, value }) => {
    const entry = entries.find((one) => one.key === key);
    return (
      entry?.locked !== true ||
      !(entry.value === '(hidden)' || isDeepStrictEqual(entry.value, value))
    );
  });
}
