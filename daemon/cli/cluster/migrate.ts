// `syncer replicas migrate`: the mapping from SQLite to etcd, or from etcd to SQLite. It needs no daemon,
// and may run beside one.

import { exitCodes } from '../../../proto/errors.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import type { CommandSpec } from '../command.ts';
import { configOptions } from '../config/flags.ts';
import { refused } from '../problem-list.ts';
import type { Session } from '../session.ts';

const barWidth = 30;
/** Lines of progress in all, if there is no terminal. */
const linesInAll = 10;

export const migrateCommand: CommandSpec = {
  name: 'migrate',
  arguments: '<target>',
  argumentChoices: ['etcd', 'sqlite'],
  about: 'cli.about.cluster-migrate',
  examples: [
    'syncer replicas migrate etcd --dry-run --etcd-addr http://10.0.0.5:2379',
    'syncer replicas migrate sqlite --data-dir /var/lib/syncer --json',
  ],
  options: [{ flags: '--dry-run', about: 'cli.option.migrate-plan' }, ...configOptions],
  ownDataDir: true,
  exits: ['config', 'notFound', 'temporary', 'io'],
  async run(session, [target = ''], options) {
    // Loaded here, so that `replicas status` starts without the schema, etcd and the stores.
    const { configInput, loadFrom, orOfService } = await import('../config-options.ts');
    const given = orOfService(options, session.io);
    const loaded = loadFrom(given, session.io);
    const { config, problems } = loaded;
    if (config === undefined) throw refused(session, problems);
    const { openMigrationStores: migrationPlaces } = await import('../../ha/migrate/stores.ts');
    const { migrateMapping } = await import('../../ha/migrate/migration.ts');
    const { t } = session;
    const planOnly = options.dryRun === true;
    const toEtcd = target === 'etcd';
    const places = migrationPlaces(config, toEtcd ? 'etcd' : 'sqlite', session.io.clock);
    const bar = progressBar(session);
    try {
      const { etcd, sqlite } = places;
      const single = toEtcd && !planOnly ? await findSingle(config.dataDir, session) : undefined;
      // Keeps replicas from taking the lead while the single syncer runs, even if they never saw it
      // in the pool.
      if (single !== undefined) await places.announceSingle(single);
      const [from, to] = toEtcd ? [sqlite, etcd] : [etcd, sqlite];
      const outcome = await migrateMapping(from, to, {
        planOnly,
        planned(plan, unreadable) {
          if (session.json) return;
          session.line(t('cli.say.migrate-plan', { ...plan }));
          if (unreadable > 0) {
            session.line(t('cli.say.migrate-unreadable', { count: unreadable }));
          }
        },
        progress: (done, total) => bar.show(done, total),
        signal: session.io.interrupt,
      });
      bar.end();
      if (!toEtcd && !planOnly) {
        await places.migrateRules({ input: configInput(given, session.io), loaded, config });
      }
      const isEqual = outcome.differing === 0;
      if (session.json) session.printJson({ target, planOnly, ...outcome });
      else if (!planOnly) {
        const { total, differing } = outcome;
        session.line(
          isEqual
            ? t('cli.say.migrate-done', { target, total })
            : t('cli.say.migrate-changing', { count: differing }),
        );
      }
      if (!session.json) {
        session.paragraph(t(toEtcd ? 'cli.say.migrate-next-etcd' : 'cli.say.migrate-next-sqlite'));
      }
      return planOnly || isEqual ? exitCodes.ok : exitCodes.temporary;
    } finally {
      bar.end();
      await places.close();
    }
  },
};

/** The single syncer running with this data directory, or `undefined` if none or a replica runs. */
async function findSingle(dataDir: string, { version }: Session): Promise<string | undefined> {
  try {
    const client = await connectControl(controlAddress(dataDir), { version });
    try {
      const { mode, node } = await client.call('getCluster', {});
      return mode === 'single' ? node : undefined;
    } finally {
      client.close();
    }
  } catch {
    return undefined;
  }
}

/** Writes to standard error, so that programs can read standard output. */
function progressBar({ io, t, json }: Session): {
  show(done: number, total: number): void;
  end(): void;
} {
  let shown = false;
  let lines = 0;
  return {
    show(done, total) {
      if (json) return;
      const text = t('cli.say.migrate-progress', { done, total });
      if (io.isTerminal) {
        shown = true;
        const full = Math.floor((barWidth * done) / total);
        io.error(`\r[${'█'.repeat(full)}${'·'.repeat(barWidth - full)}] ${text}`);
        return;
      }
      const part = Math.floor((linesInAll * done) / total);
      if (part > lines) io.error(`${text}\n`);
      lines = Math.max(part, lines % linesInAll);
    },
    end() {
      if (shown) io.error('\n');
      shown = false;
    },
  };
}
