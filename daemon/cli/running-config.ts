// The configuration of the running daemon. Only the daemon knows the flags and variables that it was started with, so
// it judges every change of the file that it reads.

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
import type { ConfigInput } from '../config/input.ts';
import { readEnvironment } from '../config/layers.ts';
import { configFileOf, isFileNamed, type LoadedConfig } from '../config/load.ts';
import { redacted } from '../../proto/text/redact.ts';
import type { ConfigEdit, ConfigError } from '../config/live/types.ts';
import type { OptionValues } from './command.ts';
import { configInput, orOfService } from './config-options.ts';
import type { Session } from './session.ts';
import { becomeDaemonUser } from '../config/service-user.ts';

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

/**
 * Returns the configuration that the options mean. Other flags or variables than the daemon's describe another
 * configuration, which is shown or checked without it. Rejects if a daemon runs that does not answer, or several do.
 */
export async function runningConfig(
  session: Session,
  options: OptionValues,
): Promise<RunningConfig> {
  const { io, target } = session;
  const input = configInput(options, io);
  const alone = { options: orOfService(options, io) };
  const hasFlags = Object.keys(input.flags).some((flag) => !['config', 'dataDir'].includes(flag));
  if (hasFlags && target === undefined) return alone;
  const daemon = await daemonOf(session, input, isFileNamed(input));
  if (daemon === undefined) return alone;
  if (isFileNamed(input) || session.isElsewhere) return { options, daemon };
  const sources = new Set(['SYNCER_DATA_DIR', ...daemon.state.entries.map(({ source }) => source)]);
  const typed = [...readEnvironment(io.environment).values.values()].map(({ source }) => source);
  if (typed.some((one) => one.kind === 'environment' && !sources.has(one.name))) return alone;
  becomeDaemonUser();
  const { file } = daemon.state;
  const dataDir = JSON.parse(daemon.entries.get('dataDir')?.valueJson ?? 'null') as unknown;
  const own = {
    ...(existsSync(file) && { config: file }),
    ...(typeof dataDir === 'string' && { dataDir }),
  };
  return { options: { ...options, ...own }, daemon };
}

/** Returns the daemon of the session, if one runs. With `isNamed`, it has to read the file of `input`. */
export async function daemonOf(
  session: Session,
  input: ConfigInput,
  isNamed: boolean,
): Promise<RunningConfig['daemon']> {
  const { target } = session;
  if (target !== undefined) refuseLocalFlags(input);
  const needsFile = isNamed && target === undefined;
  if (needsFile && session.isElsewhere) return undefined;
  try {
    const client = await session.connect();
    const state = await client.call('getConfig', {});
    if (needsFile && resolve(configFileOf(input) ?? '') !== resolve(state.file)) return undefined;
    return { client, state, entries: new Map(state.entries.map((entry) => [entry.key, entry])) };
  } catch (error) {
    const isNone = error instanceof SyncerError && error.code === 'control.not-running';
    if (needsFile || (isNone && target === undefined)) return undefined;
    throw error;
  }
}

/** For a command with `--at`. */
export function refuseLocalFlags({ flags }: ConfigInput): void {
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

/**
 * Returns the value that a daemon runs with, if it has another one than its file, or from elsewhere: flags and variables
 * take precedence.
 */
export function runningValue(
  entry: ConfigEntry | undefined,
  inFile: LoadedConfig['entries'][number],
): { key: string; value: unknown; source: string; from: string } | undefined {
  if (entry === undefined) return undefined;
  const { key, valueJson, source } = entry;
  const value: unknown = valueJson === hidden ? redacted : JSON.parse(valueJson);
  const from = kindOfSource(source);
  const isSame = JSON.stringify(value) === JSON.stringify(inFile.value ?? null);
  return isSame && from === inFile.source.kind ? undefined : { key, value, source, from };
}

/** How a daemon tells that a secret is set. */
const hidden = '"(hidden)"';

function kindOfSource(source: string): string {
  if (source.startsWith('--')) return 'flag';
  if (source.startsWith('SYNCER_')) return 'environment';
  return ['default', 'derived', 'site'].includes(source) ? source : 'file';
}
