// `syncer support-bundle`: saves the support bundle, also while no daemon runs.

import { closeSync, openSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { readHolder } from '../../config/data-dir-lock.ts';
import type { CommandSpec } from '../command.ts';
import { loadFrom, orOfService } from '../config-options.ts';
import { connectIfRunning, doctorOptions, localResults } from './doctor.ts';
import { becomeDaemonUser, withRightsFor } from '../../config/service-user.ts';

export const supportBundleCommand: CommandSpec = {
  name: 'support-bundle',
  arguments: '[file]',
  about: 'cli.about.support-bundle',
  examples: ['syncer support-bundle', 'syncer support-bundle report.zip --json'],
  options: doctorOptions,
  ownDataDir: true,
  allowsAt: true,
  exits: ['io'],
  async run(session, [given], options) {
    const { collectBundle } = await import('../../../proto/support-bundle/collect.ts');
    const { bundleFileName, zipBundle } = await import('../../../proto/support-bundle/zip.ts');
    const { inventoryOf } = await import('../../store/data-dir/inventory.ts');
    const client = await connectIfRunning(session);
    const file = resolve(given ?? bundleFileName(session.nowMs()));
    // Opened first, because collecting gives up root.
    const output = writing(file, () => withRightsFor(file, () => openSync(file, 'w', 0o600)));
    if (client !== undefined) becomeDaemonUser();
    const stopped = (): Promise<never> => Promise.reject(new Error('no daemon is running'));
    const files =
      client === undefined
        ? await collectBundle(session.version, stopped, {
            // The entries have no secrets.
            'configuration.json'() {
              const { entries, problems } = loadFrom(orOfService(options, session.io), session.io);
              return { entries, problems };
            },
            'data-directory.json'() {
              const { entries } = loadFrom(orOfService(options, session.io), session.io);
              return inventoryOf(String(entries.find(({ key }) => key === 'dataDir')?.value));
            },
            'diagnostics.json': async () =>
              Array.fromAsync(await localResults(session, [], options)),
          })
        : await collectBundle(session.version, () => Promise.resolve(client), {
            'data-directory.json'() {
              const { dataDirectory, pid } = client.daemon;
              if (!session.isElsewhere && readHolder(dataDirectory)?.pid === pid)
                return inventoryOf(dataDirectory);
              throw new Error('the daemon runs as another user, or on another machine');
            },
          });
    writing(file, () => {
      writeFileSync(output, zipBundle(files));
      closeSync(output);
    });
    const names = files.map(({ name }) => name);
    if (session.json) session.printJson({ file, files: names, daemon: client !== undefined });
    else
      session.paragraph(
        session.t('cli.say.support-bundle', { file, daemon: client ? 'yes' : 'no' }),
      );
  },
};

function writing<Result>(file: string, step: () => Result): Result {
  try {
    return step();
  } catch (error) {
    throw new SyncerError('bundle.unwritable', { file, reason: errorMessage(error) }, error);
  }
}
