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
  ValidateConfigRequest,
  ValidateConfigResponse,
} from '../../proto/gen/syncer/control/v1/control.ts';
import { parametersOf } from '../../proto/status/health.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { readEnvironment } from '../config/layers.ts';
import { configFileOf, isFileNamed, type LoadedConfig } from '../config/load.ts';
import { redacted } from '../../proto/text/redact.ts';
import type { ConfigEdit, ConfigError, ConfigValidation } from '../config/live/types.ts';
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

/** Returns the configuration that the options mean. Rejects if a daemon runs that does not answer, or several do. */
export async function runningConfig(
  session: Session,
  options: OptionValues,
): Promise<RunningConfig> {
  const { io } = session;
  const input = configInput(options, io);
  const alone = { options: orOfService(options, io) };
  const isNamed = session.target === undefined && isFileNamed(input);
  const flag = Object.keys(input.flags).find((name) => name !== 'dataDir');
  if (session.target !== undefined && flag !== undefined) {
    throw new SyncerError('manage.local-flag', {
      flag: flag.replaceAll(/[A-Z]/g, '-$&').toLowerCase(),
    });
  }
  // Other settings, or a file here while the daemon is elsewhere.
  const isOther = Object.keys(input.flags).some((flag) => !['config', 'dataDir'].includes(flag));
  if (isOther || (isNamed && session.isElsewhere)) return alone;
  try {
    const client = await session.connect();
    const state = await client.call('getConfig', {});
    const entries = new Map(state.entries.map((entry) => [entry.key, entry]));
    const daemon = { client, state, entries };
    if (isNamed) {
      const isSame = resolve(configFileOf(input) ?? '') === resolve(state.file);
      return isSame ? { options, daemon } : alone;
    }
    if (session.isElsewhere) return { options, daemon };
    const sources = new Set(state.entries.map(({ source }) => source));
    const typed = [...readEnvironment(io.environment).values.values()].map(({ source }) => source);
    const isOfShell = typed.some(
      (source) =>
        source.kind === 'environment' &&
        source.name !== 'SYNCER_DATA_DIR' &&
        !sources.has(source.name),
    );
    if (isOfShell) return alone;
    becomeDaemonUser();
    // Without a file yet, a change creates one in the daemon's data directory.
    const dataDir = JSON.parse(entries.get('dataDir')?.valueJson ?? 'null') as unknown;
    const target = {
      ...(existsSync(state.file) ? { config: state.file } : {}),
      ...(typeof dataDir === 'string' ? { dataDir } : {}),
    };
    return { options: { ...options, ...target }, daemon };
  } catch (error) {
    const isNone = error instanceof SyncerError && error.code === 'control.not-running';
    if (isNamed || (isNone && session.target === undefined)) return alone;
    throw error;
  }
}

/** Returns what the daemon says of a change of its file. */
export async function fetchChangeVerdict(
  session: Session,
  client: ControlClient,
  edits: readonly ConfigEdit[],
  extras: Omit<ValidateConfigRequest, 'changes'> = {},
): Promise<ConfigValidation & Pick<ValidateConfigResponse, 'trial'>> {
  const changes = changesOf(edits);
  const { problems, ...rest } = await client.call('validateConfig', { changes, ...extras });
  return { ...rest, problems: errorsFrom(session, problems) };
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
