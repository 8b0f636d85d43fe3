// The file driver with its own loop and writer, as API 1 allows. It must keep compiling and running as it is.

import { watch, type FSWatcher } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import {
  createRoundLoop,
  createSnapshotFeed,
  defineDriver,
  type OptionValues,
  type PluginDriver,
  type PluginEnvironment,
  type ReadingTrouble,
  type Snapshot,
} from '@servicecenter-syncer/driver-kit';
import { Copies, systemCode } from '../../../daemon/driver-kit/examples/file-driver/copies.ts';
import { driver as example } from '../../../daemon/driver-kit/examples/file-driver/driver.ts';
import {
  FormatError,
  parseFile,
} from '../../../daemon/driver-kit/examples/file-driver/file-format.ts';
import { createWriter, type Registry } from './writer.ts';

export const driver = defineDriver({ ...example, create });

type Reading =
  | { readonly ok: true; readonly snapshot: Snapshot }
  | { readonly ok: false; readonly trouble: ReadingTrouble };

function create(options: OptionValues, environment: PluginEnvironment): PluginDriver {
  const { clock, logger, random } = environment;
  const file = resolve(String(options.file));
  const copiesFile = resolve(String(options.copies ?? `${file}.copies.json`));
  const copies = new Copies(copiesFile, () => clock.nowMs());
  let watching = false;
  let watcher: FSWatcher | undefined;

  const readNatives = async (): Promise<Reading> => {
    try {
      return { ok: true, snapshot: parseFile(await readFile(file, 'utf8')) };
    } catch (error) {
      return { ok: false, trouble: troubleOf(error) };
    }
  };
  const troubleOf = (error: unknown): ReadingTrouble => {
    const detail = error instanceof Error ? error.message : String(error);
    if (error instanceof FormatError) {
      const text = environment.errorText('format', detail);
      return { reason: 'bad-answer', detail: text, interrupts: false };
    }
    const code = systemCode(error) === 'ENOENT' ? 'missing' : 'unreadable';
    return { reason: 'unreachable', detail: environment.errorText(code, detail), interrupts: true };
  };

  const feed = createSnapshotFeed({
    clock,
    logger,
    address: () => file,
    ownersWaitMs: Number(options.ownersWaitMs),
    again: () => loop.wake(),
  });
  const loop = createRoundLoop({
    clock,
    random,
    logger,
    pollMinMs: Number(options.everyMs),
    maxShare: environment.registry.maxReadShare,
    async round() {
      const startedMs = clock.monotonicMs();
      const natives = await readNatives();
      if (!natives.ok) {
        loop.failed();
        feed.failed(natives.trouble);
        return;
      }
      await copies.refresh();
      if (copies.expire()) await copies.flush();
      loop.succeeded(clock.monotonicMs() - startedMs);
      feed.seen(merged(natives.snapshot, copies), startedMs);
    },
    broke: (detail) => feed.failed({ reason: 'bad-answer', detail, interrupts: false }),
  });
  const registry: Registry = {
    copies,
    async natives() {
      const natives = await readNatives();
      if (!natives.ok) return natives;
      await copies.refresh();
      return natives;
    },
    changed: () => loop.wake(),
  };

  /** If the system cannot watch the files, the regular readings find changes. */
  const beginWatching = (): void => {
    const names = new Set([basename(file), basename(copiesFile)]);
    try {
      watcher = watch(dirname(file), { persistent: false }, (_event, name) => {
        if (name === null || names.has(name)) loop.wake();
      });
      watching = true;
      watcher.on('error', (error) => {
        watching = false;
        logger.warn({ err: error }, 'the folder is no longer watched: looked at in rounds alone');
      });
    } catch (error) {
      logger.warn({ err: error }, 'the folder cannot be watched: looked at in rounds alone');
    }
  };

  return {
    facts: () => ({
      kind: 'file',
      address: file,
      version: file.endsWith('.json') ? 'json' : 'yaml',
      findings: { copies: copiesFile, watched: watching ? 'yes' : 'no' },
      roundMs: loop.roundMs,
      intervalMs: loop.intervalMs,
      readLoad: loop.readLoad,
    }),
    start(observer, memory) {
      feed.start(observer, memory);
      beginWatching();
      loop.start();
    },
    async stop() {
      feed.stop();
      watcher?.close();
      await loop.stop();
    },
    wake: () => loop.wake(),
    stopWaiting: () => feed.stopWaiting(),
    ...createWriter(registry),
  };
}

/** Combines both files. If both have a service, that of the site's own file counts. */
function merged(natives: Snapshot, copies: Copies): Snapshot {
  const own = new Set(natives.services.map(({ serviceId }) => serviceId));
  const services = [
    ...natives.services,
    ...[...copies.services.values()].filter(({ serviceId }) => !own.has(serviceId)),
  ];
  const ids = new Set(services.map(({ serviceId }) => serviceId));
  // Omit instances whose service no longer exists.
  const instances = [...natives.instances, ...copies.instances.values()].filter(({ serviceId }) =>
    ids.has(serviceId),
  );
  return { services, instances };
}
