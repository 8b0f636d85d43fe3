// How a command brings a change of the settings into force. The daemon may not be allowed to write its own file.

import type { SendSettings } from '../../../proto/actions/send-settings.ts';
import { thisAccount } from '../../../proto/control/caller.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  ApplyConfigRequest,
  ApplyConfigResponse,
  ConfigEntry,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { editsOf } from '../../api/control/config-view.ts';
import { loadChecked } from '../../app/load-checked.ts';
import { createConfigAccess } from '../../config/live/access.ts';
import type { ConfigAccess, ConfigEdit, ConfigValidation } from '../../config/live/types.ts';
import type { OptionValues } from '../command.ts';
import { configInput, loadFrom } from '../config-options.ts';
import { fetchChangeVerdict, runningConfig } from '../running-config.ts';
import type { Session } from '../session.ts';

type Edits = readonly ConfigEdit[];

/** Reads and writes the file. Without a judge, it is checked with the settings of this shell. */
export function accessTo(
  session: Session,
  options: OptionValues,
  validateRemotely?: (edits: Edits) => Promise<ConfigValidation>,
): ConfigAccess {
  return createConfigAccess({
    load: loadChecked,
    input: configInput(options, session.io),
    loaded: loadFrom(options, session.io),
    onApplied: () => undefined,
    author: thisAccount(session.io.environment).person,
    ...(validateRemotely === undefined ? {} : { validateRemotely }),
  });
}

/** For a change whose plan a person has seen, unless `more` says otherwise. */
export function sendConfirmed(
  session: Session,
  more: Partial<ApplyConfigRequest> = {},
): SendSettings {
  return async (daemon, given) => {
    const request = { ...given, ...more };
    const asked = daemon.applyConfig(request);
    if (session.isElsewhere) return asked;
    const client = await session.connect();
    return viaDaemon(client, asked, async () => {
      const running = await runningConfig(session, {});
      const access = accessTo(session, running.options, (each) =>
        fetchChangeVerdict(session, client, each),
      );
      await writeRules(access, running.daemon?.entries ?? new Map(), editsOf(request.changes));
      return request;
    });
  };
}

/** Writes the file so that going back restores the rules of the site, not those that this file had. */
async function writeRules(
  access: ConfigAccess,
  entries: ReadonlyMap<string, ConfigEntry>,
  edits: Edits,
): Promise<void> {
  const inForce = edits.flatMap(({ key }) => {
    const entry = entries.get(key);
    return entry?.source === 'site' ? { key, value: JSON.parse(entry.valueJson) as unknown } : [];
  });
  const before = await access.apply(access.view().version, inForce);
  await access.apply(before.version, edits);
}

/**
 * Only the daemon can tell whether etcd has a change of rules. If it may not write its file, `writeHere` does, and
 * returns the request that brings the change into force.
 */
export async function viaDaemon(
  client: ControlClient,
  asked: Promise<ApplyConfigResponse>,
  writeHere: () => Promise<Omit<ApplyConfigRequest, 'expectedVersion'>>,
): Promise<ApplyConfigResponse> {
  try {
    return await asked;
  } catch (error) {
    if (!(error instanceof SyncerError) || error.code !== 'settings.unwritable') throw error;
    const request = await writeHere();
    const { version } = await client.call('getConfig', {});
    return client.call('applyConfig', { ...request, expectedVersion: version });
  }
}
