// What `syncer daemon` runs: logging first, then the syncer, until somebody ends it.

import { asSyncerError, exitCodes, type SyncerError } from '../../proto/errors.ts';
import type { ConfigInput } from '../config/input.ts';
import type { LoadedConfig } from '../config/load.ts';
import { rememberNode } from '../config/node-name.ts';
import { rulesOf, withRules } from '../config/rule-values.ts';
import type { Config } from '../config/schema.ts';
import { createLogger, type LogSettings } from '../monitor/observability/logger.ts';
import { LogRing, parseLogLine } from '../../proto/log/log-ring.ts';
import { RotatingFile } from '../../proto/log/rotating-file.ts';
import { refuseIfDismissed } from '../store/data-dir/dismissed.ts';
import { dataPath } from '../store/data-dir/table.ts';
import type { SyncerDependencies } from './start-context.ts';
import { createSyncer, type Syncer, type SyncerAddresses } from './syncer.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { createConfigAccess } from '../config/live/access.ts';
import { dataDirGone } from './data-dir-watch.ts';
import { followConfig } from '../config/live/watcher.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { switchSiteIfDue } from '../move/switch-site.ts';
import { secretsOf } from './log-secrets.ts';
import { countOf } from '../../proto/rules/losses.ts';
import { openRules } from '../config/live/active-rules.ts';
import { renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { changedKeys } from '../config/live/diff.ts';
import type { Trials } from '../config/live/trials.ts';
import { openTrial, watchTrial } from './watch-trial.ts';
import type { SystemdNotifier } from './systemd-notifier.ts';
import { readAddress } from '../support/address.ts';
import { isOwnAddress } from '../support/host-addresses.ts';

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
  readonly onReady?: (addresses: SyncerAddresses, logger: Logger) => void;
  /** Set if the daemon is a service of systemd. */
  readonly systemd?: Pick<SystemdNotifier, 'enter'> | undefined;
  readonly demo?: SyncerDependencies['demo'];
}

interface OneRun extends DaemonRun {
  readonly trials: Trials;
  readonly ring: LogRing;
}

export const retryMs = 10_000;
/** About 500 lines of the log file. */
const previousLogBytes = 128 * 1024;

/**
 * Runs a daemon until it ends, and returns the exit code. Rejects with a `SyncerError` if its first start fails. A restart
 * never ends it, because nobody may be there to start it again: it continues with the previous configuration, or keeps trying.
 * A service also waits for its address at the first start, because the network may come late.
 */
export async function runDaemon(run: DaemonRun): Promise<number> {
  const { input, clock, interrupt, systemd } = run;
  let { loaded, config } = run;
  let trials = openTrial(input, loaded, clock);
  let isRestart = false;
  const ring = ringWithPreviousRun(config);
  while (!interrupt.aborted) {
    refuseIfDismissed(config.dataDir);
    systemd?.enter('starting');
    try {
      if (await switchSiteIfDue(input, config.dataDir)) {
        loaded = loadChecked(input);
        // The previous configuration is that of the old site.
        trials.working = trials.failure = undefined;
      }
      loaded = trials.start(loaded);
      if (configOf(loaded).dataDir !== config.dataDir) {
        const { working, failure } = trials;
        trials = Object.assign(openTrial(input, loaded, clock), { working, failure });
      }
      config = configOf(loaded);
      const ended = await runOnce({ ...run, loaded, config, trials, ring });
      if (ended !== 'restart') return ended;
      [isRestart, trials.working, trials.failure] = [true, loaded, undefined];
    } catch (thrown) {
      const error = asSyncerError(thrown);
      const isReplaced =
        error.code === 'data-dir.held' && error.parameters.pid !== String(process.pid);
      if (isReplaced && !trials.isChanged(loaded)) throw thrown;
      await trials.adoptEdit(error, loaded);
      if (!trials.failStart(error, loaded)) {
        if (!isRestart && !(systemd !== undefined && error.code === 'listen.not-ours'))
          throw thrown;
        await waitToRetry({ ...run, config }, ring, error);
      }
    }
    loaded = loadChecked(input);
  }
  return exitCodes.ok;
}

function ringWithPreviousRun(config: Config): LogRing {
  const ring = new LogRing();
  const lines = config.log.file ? logFile(config).lastLines(previousLogBytes) : [];
  for (const entry of lines.flatMap((line) => parseLogLine(line) ?? [])) ring.push(entry);
  return ring;
}

async function waitToRetry(run: DaemonRun, ring: LogRing, error: SyncerError): Promise<void> {
  const { input, clock, interrupt } = run;
  const { code, message, parameters } = error;
  const text = `the daemon cannot start, and keeps trying: ${message}`;
  loggerOf(run, ring).error({ failure: message }, text);
  run.systemd?.enter('waiting', message);
  const settings = loadChecked(input);
  // Each start writes to the disk, and an address may be missing for weeks.
  const wouldFailAgain = (): boolean =>
    code === 'listen.not-ours' &&
    !isOwnAddress(readAddress(String(parameters.address)).host) &&
    changedKeys(settings, loadChecked(input)).length === 0;
  do await sleep(clock, retryMs, interrupt).catch(() => undefined);
  while (!interrupt.aborted && wouldFailAgain());
}

function loggerOf({ config, logOutput }: DaemonRun, ring: LogRing) {
  return createLogger({
    level: config.log.level,
    format: config.log.format,
    output: logOutput,
    ring,
    ...(config.log.file ? { file: logFile(config) } : {}),
    secrets: secretsOf(config),
  });
}

/** Returns the exit code, or `restart`. */
async function runOnce(run: OneRun): Promise<number | 'restart'> {
  const inForce = await openRules(run, (error) =>
    logger.warn({ error: String(error) }, 'the rules in force could not be stored'),
  );
  const { clock, interrupt, trials, ring } = run;
  const config = withRules(run.config, inForce.config);
  ring.beginRun();
  const logger = loggerOf(run, ring);
  if (trials.failure !== undefined) {
    const { message: failure } = trials.failure;
    const text =
      'the daemon cannot start with the changed configuration, and uses the previous one';
    logger.error({ failure }, `${text}: ${failure}`);
  }
  const configAccess = createConfigAccess({
    load: loadChecked,
    input: run.input,
    loaded: run.loaded,
    rules: inForce,
    trials,
    onApplied(applied) {
      logger.setLevel(applied.log.level);
      logger.hide(secretsOf(applied));
      syncer.setWebhooks(applied.notify);
      syncer.setRules(rulesOf(applied), applied.guard);
      syncer.setMove(applied.move);
    },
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
    trials,
    input: run.input,
    rules: inForce,
    retired: run.loaded.retired,
    demo: run.demo,
  });
  trials.runningSites = () => syncer.onTrial()?.reach?.running() ?? [];
  const watch = watchTrial(trials.change, () => syncer.onTrial(), clock);
  void watch.failed.then(() => syncer.requestRestart());
  const starting = syncer.start();
  starting.catch(() => watch.stop());
  const addresses = await Promise.race([starting, aborted(interrupt), watch.failed]);
  if (typeof addresses === 'string') {
    starting.catch((error: unknown) => logger.debug({ error: String(error) }, 'start interrupted'));
    watch.stop();
    await stop(syncer, logger);
    return addresses === 'restart' ? addresses : exitCodes.ok;
  }
  recordStart(run, logger);
  const { undone } = configAccess.status();
  if (undone) logger.warn({}, renderText(undone, createTranslator('en'), clock.nowMs()));
  logger.info(
    {
      ...addresses,
      version: run.version,
      cluster: config.clusterName,
      node: config.node,
    },
    'ready',
  );
  inForce.started();
  run.onReady?.(addresses, logger);
  run.systemd?.enter('ready');
  if (inForce.isUnjudged) {
    const text =
      'the rules have changed since the last run: the old ones apply until all sites are heard';
    logger.info({}, text);
  }
  const unfollow = followConfig(configAccess, { clock, logger });
  const directory = dataDirGone(config.dataDir, clock);
  const reason = await Promise.race([syncer.exitRequested, aborted(interrupt), directory.gone]);
  const isRefused = reason === 'evicted' || reason === 'refused';
  const isUndone = isRefused && trials.change.failRefused();
  watch.stop();
  await watch.noteHealth();
  if (reason === 'data-dir-gone') {
    logger.error({ directory: config.dataDir }, 'the data directory is gone: restart the daemon');
  }
  logger.info({ reason }, `stopping: ${reason}`);
  unfollow();
  directory.stop();
  if (reason === 'restart' || isUndone) {
    run.systemd?.enter('restarting');
    await syncer.stop();
    logger.info({}, 'stopped, and restarting');
    return 'restart';
  }
  run.systemd?.enter('stopping', reason);
  await stop(syncer, logger);
  if (reason === 'data-dir-gone') return exitCodes.io;
  // systemd only starts a service again that has ended with an error.
  if (reason === 'upgrade') return exitCodes.temporary;
  return isRefused ? exitCodes.config : exitCodes.ok;
}

/** Only after a successful start: a second daemon that fails on the ports of the first must not claim a directory. */
function recordStart({ config, loaded, trials }: OneRun, logger: Logger): void {
  try {
    if (loaded.nodeRecord !== undefined) rememberNode(config.dataDir, loaded.nodeRecord);
    trials.started(loaded);
  } catch (error) {
    logger.warn(
      { error: String(error) },
      'the name or the addresses of this node could not be stored',
    );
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
