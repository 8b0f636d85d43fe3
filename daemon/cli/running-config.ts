// The configuration of the running daemon. Only the daemon knows the flags and variables that it was started with, so
// it judges every change of the file that it reads. The schema is only loaded if it is needed to find that daemon.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isErrorCode, SyncerError } from '../../proto/errors.ts';
import type { ControlClient } from '../../proto/control/client.ts';
import type {
  ConfigChange,
  ConfigEntry,
  ConfigProblem as RenderedProblem,
  ConfigState,
} from '../../proto/gen/syncer/control/v1/control.ts';
import { parametersOf } from '../../proto/status/health.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { isFileNamed, otherVariables, type ConfigInput } from '../config/input.ts';
import type { ConfigEdit, ConfigError } from '../config/live/types.ts';
import type { OptionValues } from './command.ts';
import { configFlags } from './config/flags.ts';
import type { Session } from './session.ts';
import { becomeDaemonUser, noteDataDir } from '../config/service-user.ts';

export interface RunningConfig {
  /** The given options, with the file that the daemon reads. This avoids changes to a file that no daemon reads. */
  readonly options: OptionValues;
  /** The daemon with its values by key; `undefined` if none reads this configuration. */
  readonly daemon?: {
    readonly client: ControlClient;
    readonly state: ConfigState;
    readonly entries: ReadonlyMap<string, ConfigEntry>;
  };
}

/** Returns the configuration that the options mean. Rejects like `runningDaemon`. */
export async function runningConfig(
  session: Session,
  options: OptionValues,
): Promise<RunningConfig> {
  const { io } = session;
  const alone = { options: (await import('./config-options.ts')).orOfService(options, io) };
  const daemon = await runningDaemon(session, options);
  if (daemon === undefined) return alone;
  const isNamed = isFileNamed({ flags: configFlags(options), environment: io.environment });
  if (isNamed || session.isElsewhere) return { options, daemon };
  becomeDaemonUser();
  const { file } = daemon.state;
  const dataDir = JSON.parse(daemon.entries.get('dataDir')?.valueJson ?? 'null') as unknown;
  const own = {
    ...(existsSync(file) && { config: file }),
    ...(typeof dataDir === 'string' && { dataDir }),
  };
  return { options: { ...options, ...own }, daemon };
}

/**
 * Returns the daemon whose configuration the options mean. Other flags or variables than the daemon's describe another
 * configuration, which is shown or checked without it. Rejects if a daemon runs that does not answer, or several do.
 */
export async function runningDaemon(
  session: Session,
  options: OptionValues,
): Promise<RunningConfig['daemon']> {
  const { io, target } = session;
  const [flags, { environment }] = [configFlags(options), io];
  const hasFlags = Object.keys(flags).some((flag) => !['config', 'dataDir'].includes(flag));
  if (hasFlags && target === undefined) return undefined;
  if (isFileNamed({ flags, environment })) {
    const { configFileOf } = await import('../config/load.ts');
    const input = (await import('./config-options.ts')).configInput(options, io);
    return daemonOf(session, input, () => configFileOf(input));
  }
  const dataDir = flags.dataDir ?? environment.SYNCER_DATA_DIR;
  if (dataDir !== undefined) noteDataDir(dataDir);
  const daemon = await daemonOf(session, { flags });
  if (daemon === undefined || session.isElsewhere) return daemon;
  const sources = new Set(['SYNCER_DATA_DIR', ...daemon.state.entries.map(({ source }) => source)]);
  const others = Object.entries(environment).filter(
    ([name]) => name.startsWith('SYNCER_') && !sources.has(name) && !otherVariables.has(name),
  );
  if (others.length === 0) return daemon;
  const { readEnvironment } = await import('../config/layers.ts');
  return readEnvironment(Object.fromEntries(others)).values.size === 0 ? daemon : undefined;
}

/** Returns the daemon of the session, if one runs. With `namedFile`, it has to read that file. */
export async function daemonOf(
  session: Session,
  input: Pick<ConfigInput, 'flags'>,
  namedFile?: () => string | undefined,
): Promise<RunningConfig['daemon']> {
  const { target } = session;
  if (target !== undefined) refuseLocalFlags(input);
  const needsFile = namedFile !== undefined && target === undefined;
  if (needsFile && session.isElsewhere) return undefined;
  try {
    const client = await session.connect();
    const state = await client.call('getConfig', {});
    if (needsFile && resolve(namedFile() ?? '') !== resolve(state.file)) return undefined;
    return { client, state, entries: new Map(state.entries.map((entry) => [entry.key, entry])) };
  } catch (error) {
    const isNone = error instanceof SyncerError && error.code === 'control.not-running';
    if (needsFile || (isNone && target === undefined)) return undefined;
    throw error;
  }
}

/** For a command with `--at`. */
export function refuseLocalFlags({ flags }: Pick<ConfigInput, 'flags'>): void {
  const flag = Object.keys(flags).find((name) => name !== 'dataDir');
  if (flag === undefined) return;
  throw new SyncerError('manage.local-flag', {
    flag: flag.replaceAll(/[A-Z]/g, '-$&').toLowerCase(),
  });
}

/** Returns edits as they travel. */
export function changesOf(edits: readonly ConfigEdit[]): ConfigChange[] {
  return edits.map(({ key, value }) => ({
    key,
    valueJson: value === undefined ? undefined : JSON.stringify(value),
  }));
}

/** Returns the errors that a daemon reports. */
export function errorsFrom(
  session: Session,
  problems: readonly RenderedProblem[],
): readonly ConfigError[] {
  const { t } = session;
  const nowMs = session.nowMs();
  return problems.map(({ code, key, arguments: list, expects }) => ({
    // A newer daemon may know more codes.
    ...(isErrorCode(code)
      ? { code, parameters: parametersOf(list, t, nowMs) }
      : { code: 'config.invalid' as const, parameters: { count: problems.length } }),
    key,
    ...(expects && {
      expects: {
        key: expects.key as MessageKey,
        parameters: parametersOf(expects.arguments, t, nowMs),
      },
    }),
  }));
}

/** Has the daemon check its configuration, because it knows best. */
export async function checkedBy(session: Session, client: ControlClient) {
  const { problems, notices } = await client.call('validateConfig', { changes: [] });
  return {
    problems: errorsFrom(session, problems),
    notices: (notices?.texts ?? []).map(session.renderText),
  };
}
