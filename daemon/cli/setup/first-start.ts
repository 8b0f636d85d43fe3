// `syncer daemon` with SYNCER_INVITATION: a container sets itself up, if it starts with an empty data directory.
// `setup.pending` marks that directory until this is done, so a restart continues it, but never repeats it.

import { errorMessage } from '../../../proto/error-message.ts';
import { describeError, SyncerError } from '../../../proto/errors.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import type { LoadedConfig } from '../../config/load.ts';
import { isUnused } from '../../store/data-dir/files.ts';
import type { Config } from '../../config/schema.ts';
import { hasUnusedPool } from '../../mesh/closed-by-default.ts';
import { hasPool } from '../../mesh/trust/pool-file.ts';
import { hasDataFile, removeDataFile } from '../../store/data-dir/files.ts';
import { StoredFile } from '../../store/data-dir/stored-file.ts';
import { backoff } from '../../support/backoff.ts';
import { sleep } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { systemRandom } from '../../support/random.ts';
import { printNotices } from '../problem-list.ts';
import type { Session } from '../session.ts';
import { codeOf, readEnrolment, type Enrolment } from './answers.ts';
import { grant } from './enrol.ts';
import { hasCode, LocalDaemon } from './local-daemon.ts';
import { joinWithReplicas } from './replica-codes.ts';
import { makeDataDir } from './target.ts';

export interface FirstStart {
  /** With the defaults of a new site. */
  readonly environment: Environment;
  /** Call it after each start of the daemon. */
  ready(logger: Logger): void;
  stop(): void;
}

/** Returns `undefined` at every later start. Throws if the variables are wrong. */
export function beginFirstStart(
  session: Session,
  { config, entries }: LoadedConfig,
): FirstStart | undefined {
  if (config === undefined) return undefined;
  const { dataDir } = config;
  const { environment } = session.io;
  if (!isUnused(dataDir) && !hasDataFile(dataDir, 'setup.pending')) {
    if (!hasPool(dataDir) || hasUnusedPool(dataDir))
      printNotices(session, [{ key: 'cli.setup.not-first', parameters: {} }]);
    return undefined;
  }
  const { invitation, ...rest } = readEnrolment({}, environment);
  if (invitation === undefined) throw new SyncerError('setup.no-invitation');
  // A file may come later, as that of a Secret does.
  if (!invitation.startsWith('@')) codeOf(invitation);
  makeDataDir(dataDir);
  new StoredFile(dataDir, 'setup.pending').write('');

  const isOnLoopback = entries.some(
    ({ key, effective }) => key === 'rpc.bind' && effective !== undefined,
  );
  const stopped = new AbortController();
  let current: Logger | undefined;
  return {
    environment: {
      // Otherwise its ports would be open to everybody until it has joined.
      ...(!isOnLoopback && { SYNCER_POOL_CLOSED: 'true' }),
      ...environment,
    },
    ready(logger) {
      const isFirst = current === undefined;
      current = logger;
      if (!isFirst) return;
      const own = session.at(undefined, { interrupt: stopped.signal });
      void keepTrying(own, config, { invitation, ...rest }, () => current ?? logger);
    },
    stop: () => stopped.abort(),
  };
}

/** Never gives up, because the network may come later, and somebody may correct the file. */
async function keepTrying(
  session: Session,
  config: Config,
  { invitation, manager, role }: Enrolment & { readonly invitation: string },
  logger: () => Logger,
): Promise<void> {
  const { clock, interrupt } = session.io;
  const daemon = new LocalDaemon(session, config.dataDir);
  const delays = backoff({ initialMs: 2_000, maxMs: 30_000, factor: 2 }, systemRandom);
  const explained = (error: unknown): string =>
    error instanceof SyncerError
      ? Object.values(describeError(error, session.t)).join(' ')
      : errorMessage(error);
  const attempt = async (): Promise<void> => {
    const code = codeOf(invitation);
    const isFirstOfSite = await joinWithReplicas(daemon, config, code);
    if (manager === undefined || !isFirstOfSite) return;
    try {
      await grant(daemon, manager, role);
    } catch (error) {
      // Waiting would hand the site to whoever takes that name later.
      if (
        !hasCode(
          error,
          'manage.unknown-site',
          'manage.own-site',
          'manage.name-reused',
          'manage.other-key',
          'pool.renamed',
          'setup.manager-gone',
        )
      )
        throw error;
      logger().error(
        { manager },
        `SYNCER_MANAGED_BY was not granted, so run “syncer managers allow” here: ${explained(error)}`,
      );
    }
  };
  for (;;) {
    try {
      await attempt();
      removeDataFile(config.dataDir, 'setup.pending');
      logger().info({}, 'the setup is done');
      return;
    } catch (error) {
      if (interrupt.aborted) return;
      logger().warn({}, `the setup with SYNCER_INVITATION is tried again: ${explained(error)}`);
    }
    await sleep(clock, delays.nextMs(), interrupt).catch(() => undefined);
  }
}
