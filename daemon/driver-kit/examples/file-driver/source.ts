// Reads both files as one registry, and watches their folder to see changes early.

import { watch, type FSWatcher } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { DriverContext, Logger, Page, Source } from '@servicecenter-syncer/driver-kit';
import type { Copies } from './copies.ts';
import type { Files, Natives } from './files.ts';

export function createSource(
  files: Files,
  informer: DriverContext['informer'],
  logger: Logger,
): Source {
  const { paths, copies } = files;
  let watcher: FSWatcher | undefined;

  return {
    traits: { realServices: true },

    async list(_read, output) {
      const natives = await files.read((content) => content);
      if (!natives.ok) return natives;
      // No server ends the leases in a file.
      if (copies.expire()) await copies.flush();
      informer.answered();
      output.emit(merge(natives.value, copies));
      return { ok: true, coverage: 'all' };
    },

    start() {
      const names = new Set([basename(paths.own), basename(paths.copies)]);
      try {
        watcher = watch(dirname(paths.own), { persistent: false }, (_event, name) => {
          if (name === null || names.has(name)) informer.hint();
        });
        watcher.on('error', (error) => {
          watcher = undefined;
          logger.warn({ err: error }, 'the folder is no longer watched: looked at in rounds alone');
        });
      } catch (error) {
        logger.warn({ err: error }, 'the folder cannot be watched: looked at in rounds alone');
      }
    },
    stop: () => watcher?.close(),

    status: () => ({ address: paths.own }),
    facts: () => ({
      version: paths.own.endsWith('.json') ? 'json' : 'yaml',
      findings: { copies: paths.copies, watched: watcher === undefined ? 'no' : 'yes' },
    }),
  };
}

/** If both files have a service, that of the site's own file counts. Instances without a service are left out. */
function merge(natives: Natives, copies: Copies): Page {
  const services = new Map([...copies.services, ...natives.services]);
  const instances = new Map([...natives.instances, ...copies.instances]);
  return {
    services: [...services.values()],
    serviceIds: new Set(services.keys()),
    entries: [...instances.values()]
      .filter(({ serviceId }) => services.has(serviceId))
      .map((instance) => ({ instance })),
    complete: true,
  };
}
