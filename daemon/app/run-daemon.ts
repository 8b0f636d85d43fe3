// What `syncer daemon` runs: logging first, then the syncer, until somebody ends it.

import { levelKey, type Level } from '../../proto/compatibility.ts';
import { asSyncerError, exitCodes, type SyncerError } from '../../proto/errors.ts';
import type { ConfigInput } from '../config/input.ts';
import type { LoadedConfig } from '../config/load.ts';
import { rememberNode } from '../config/node-name.ts';
import { differingKeys, rulesOf, withRules } from '../config/rule-values.ts';
import { readRulesRecord } from '../config/rules-record.ts';
import type { Config } from '../config/schema.ts';
import { createLogger, type LogSettings } from '../monitor/observability/logger.ts';
import { LogRing } from '../../proto/log/log-ring.ts';
import { RotatingFile } from '../../proto/log/rotating-file.ts';
import { dataPath } from '../store/data-dir/table.ts';
import type { SyncerDependencies } from './start-context.ts';
import { createSyncer, type Syncer, type SyncerAddresses } from './syncer.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { createConfigAccess } from '../config/live/access.ts';
import { dataDirGone } from './data-dir-watch.ts';
import { followConfig } from '../config/live/watcher.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { switchSiteIfDue } from './move/switch-site.ts';
import { secretsOf } from './log-secrets.ts';
import { countOf } from '../api/control/rules-change.ts';
import { openRules, type ActiveRules } from '../config/live/active-rules.ts';

export interface DaemonRun {
  readonly config: Config;
  readonly loaded: LoadedConfig;
  readonly input: ConfigInput;
  readonly version: string;
  readonly clock: Clock;
  /** Aborted by SIGINT and SIGTERM. */
  readonly interrupt: AbortSignal;
  readonly logOutput: LogSettings['output'];
  /** Called after each start. */
  readonly onReady?: (addresses: SyncerAddresses) => void;
  readonly demo?: SyncerDependencies['demo'];
}

/**
 * Runs a daemon until it ends, and returns the exit code. Rejects with a `SyncerError` if it cannot start. If a
 * person restarts it with a changed configuration that does not start, it continues with the previous one.
 */
export async function runDaemon(run: DaemonRun): Promise<number> {
  let present: OneRun = run;
  let before: DaemonRun | undefined;
  while (!run.interrupt.aborted) {
    if (await switchSiteIfDue(run.input, present.config.dataDir)) {
      const loaded = loadChecked(run.input);
      present = { ...run, loaded, config: configOf(loaded) };
      // The previous configuration is that of the old site.
      before = undefined;
    }
    try {
      const ended = await runOnce(present);
      if (ended !== 'restart') return ended;
      before = present;
      const loaded = loadChecked(run.input);
      present = loaded.config === undefined ? before : { ...run, loaded, config: loaded.config };
    } catch (error) {
      if (before === undefined) throw error;
      present = { ...before, failure: asSyncerError(error) };
      // oxlint-disable-next-line no-useless-assignment -- the next round reads it
      before = undefined;
    }
  }
  return exitCodes.ok;
}

interface OneRun extends DaemonRun {
  /** Why the previous start failed. */
  readonly failure?: SyncerError;
}

/** Returns the exit code, or `restart`. */
async function runOnce(given: OneRun): Promise<number | 'restart'> {
  const inForce = await openRules(given, (error) =>
    logger.warn({ error: String(error) }, 'the rules in force could not be stored'),
  );
  const run = atLevel(given, inForce.config.compatibility);
  const { clock, interrupt, failure } = run;
  const config = withRules(run.config, inForce.config);
  const ring = new LogRing();
  const logger = createLogger({
    level: config.log.level,
    format: config.log.format,
    output: run.logOutput,
    ring,
    ...(config.log.file ? { file: logFile(config) } : {}),
    secrets: secretsOf(config),
  });
  if (failure !== undefined) {
    logger.error(
      { failure: failure.message },
      `the daemon cannot start with the changed configuration, and uses the previous one: ${failure.message}`,
    );
  }
  const configAccess = createConfigAccess({
    load: loadChecked,
    input: run.input,
    loaded: run.loaded,
    rules: inForce,
    ...(failure === undefined ? {} : { failure }),
    onApplied(applied) {
      logger.setLevel(applied.log.level);
      syncer.setRules(rulesOf(applied), applied.guard);
      syncer.setMove(applied.move);
    },
    losses: (other) => syncer.lossesUnder(rulesOf(other)),
    knowsLosses: () => syncer.knowsLosses(),
    copiesAtStake(other) {
      const losses = syncer.lossesUnder(rulesOf(other));
      const copies = countOf(losses);
      if (copies === 0) return 0;
      logger.warn(
        { copies, services: losses.slice(0, 100) },
        `the changed rules remove ${copies} copies`,
      );
      return syncer.isMassLoss(losses, other.guard) ? copies : 0;
    },
  });
  const syncer = createSyncer(config, {
    version: run.version,
    clock,
    logger,
    logs: ring,
    configAccess,
    input: run.input,
    rules: inForce,
    demo: run.demo,
  });
  const starting = syncer.start();
  const addresses = await Promise.race([starting, aborted(interrupt)]);
  if (typeof addresses === 'string') {
    starting.catch((error: unknown) => logger.debug({ error: String(error) }, 'start interrupted'));
    await stop(syncer, logger);
    return exitCodes.ok;
  }
  keepNodeName(config.dataDir, run.loaded, logger);
  logger.info(
    {
      ...addresses,
      version: run.version,
      cluster: config.clusterName,
      node: config.node,
      compatibility: config.compatibility,
    },
    'ready',
  );
  inForce.started();
  run.onReady?.(addresses);
  if (inForce.isUnjudged) {
    const text =
      'the rules have changed since the last run: the old ones apply until all sites are heard';
    logger.info({}, text);
  }
  const unfollow = followConfig(configAccess, { clock, logger });
  const directory = dataDirGone(config.dataDir, clock);
  restartAtOtherLevel(syncer, inForce, config, logger);
  const reason = await Promise.race([syncer.exitRequested, aborted(interrupt), directory.gone]);
  if (reason === 'data-dir-gone') {
    logger.error({ directory: config.dataDir }, 'the data directory is gone: restart the daemon');
  }
  logger.info({ reason }, `stopping: ${reason}`);
  unfollow();
  directory.stop();
  if (reason === 'restart') {
    await syncer.stop();
    logger.info({}, 'stopped, and restarting');
    return 'restart';
  }
  await stop(syncer, logger);
  if (reason === 'data-dir-gone') return exitCodes.io;
  return reason === 'evicted' || reason === 'refused' ? exitCodes.config : exitCodes.ok;
}

/** Returns the run with the defaults of the level in force, which need not be that of the settings. */
function atLevel(run: OneRun, levelInForce: Level): OneRun {
  const input = { ...run.input, levelInForce };
  if (levelInForce === run.config.compatibility) return { ...run, input };
  const loaded = loadChecked(input);
  // After a failed start, the file is the one that failed.
  const config = run.failure === undefined ? loaded.config : undefined;
  return config === undefined ? { ...run, input } : { ...run, input, loaded, config };
}

/** All parts but the rules read the compatibility level at their start. */
function restartAtOtherLevel(
  syncer: Syncer,
  rules: ActiveRules,
  started: Config,
  logger: Logger,
): void {
  const check = (): void => {
    const { compatibility } = rules.config;
    if (compatibility === started.compatibility) return;
    // Otherwise the next run would begin with the old level again, and so on without end.
    const stored = readRulesRecord(started.dataDir)?.values;
    if (stored === undefined || differingKeys(stored, rules.values).includes(levelKey)) return;
    logger.info({ compatibility }, `the compatibility level is now ${compatibility}`);
    // After the answer to the request that changed it.
    setImmediate(() => syncer.requestRestart());
  };
  rules.onChange(check);
  check();
}

/** Only after a successful start: a second daemon that fails on the ports of the first must not claim a directory. */
function keepNodeName(dataDir: string, { nodeRecord }: LoadedConfig, logger: Logger): void {
  try {
    if (nodeRecord !== undefined) rememberNode(dataDir, nodeRecord);
  } catch (error) {
    logger.warn({ error: String(error) }, 'the name of this node could not be stored');
  }
}

async function stop(syncer: Syncer, logger: Logger): Promise<void> {
  await syncer.stop();
  logger.info({}, 'stopped');
}

function aborted(signal: AbortSignal): Promise<string> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve('interrupted');
    else signal.addEventListener('abort', () => resolve('interrupted'), { once: true });
  });
}

function logFile({ dataDir, log }: Config): RotatingFile {
  return new RotatingFile({
    file: dataPath(dataDir, 'syncer.log'),
    maxBytes: log.fileMaxMb * 1024 * 1024,
    kept: log.filesKept,
  });
}
