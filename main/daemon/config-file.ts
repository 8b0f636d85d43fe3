// Reads and writes the daemon's configuration while no daemon is running, through its own command line (`syncer
// config …`). So there is only one implementation.

import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type {
  ApplyConfigResponse,
  ConfigEntry,
  ConfigProblem,
  ConfigState,
  ValidateConfigResponse,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { ConfigField } from '../../proto/gen/syncer/control/v1/settings.ts';
import { textArguments } from '../../proto/status/health.ts';
import type { DaemonHandlers, DaemonProcess } from '../../proto/ipc/contract.ts';
import { redacted } from '../../proto/text/redact.ts';
import { renameWithRetry } from '../../proto/system/replace-file.ts';
import * as z from 'zod';
import type { EndedRun } from './launcher.ts';
import { ensureConfigFile } from './paths.ts';
import { answerOf, parametersSchema, withPrivateFile } from './run-command.ts';

type ConfigHandlers = Pick<
  DaemonHandlers,
  'config' | 'validateConfig' | 'applyConfig' | 'rollBackConfig'
>;

export interface ConfigFileOptions {
  readonly file: string;
  readonly dataDirectory: string;
  /** Runs the daemon's command line to its end. */
  readonly run: (args: readonly string[]) => Promise<EndedRun>;
}

/** What `syncer config show --json` prints, as far as it is used here. */
const shown = z.object({
  file: z.string(),
  version: z.string(),
  previousVersion: z.string().default(''),
  secretsSealed: z.boolean(),
  entries: z.array(
    z.object({
      key: z.string(),
      value: z.unknown(),
      source: z.string(),
      from: z.string(),
      locked: z.boolean(),
      live: z.boolean(),
      about: z.record(z.string(), z.string()).default({}),
      field: z.custom<ConfigField>().optional(),
    }),
  ),
  driverOptions: z.array(z.custom<ConfigEntry>()).default([]),
});

/** What `syncer config set --json` and `config rollback --json` print. */
const changed = z.object({
  version: z.string(),
  restartKeys: z.array(z.string()),
  problems: z.array(
    z.object({
      code: z.string(),
      key: z.string(),
      parameters: parametersSchema,
      expects: z
        .object({
          key: z.string(),
          parameters: parametersSchema,
        })
        .optional(),
    }),
  ),
});

/** Returns the handlers of the contract that need no daemon. */
export function configFileHandlers(parts: ConfigFileOptions): ConfigHandlers {
  const pathFlags = ['--config', parts.file, '--data-dir', parts.dataDirectory, '--json'];
  const ask = async <Answer>(
    schema: z.ZodType<Answer>,
    name: string,
    more: readonly string[] = [],
  ): Promise<Answer> => answerOf(schema, await parts.run(['config', name, ...pathFlags, ...more]));
  const set = async (
    changes: readonly { readonly key: string; readonly valueJson?: string | undefined }[],
    more: readonly string[],
  ): Promise<ApplyConfigResponse> => {
    const values = changes.map(({ key, valueJson = 'null' }): [string, unknown] => [
      key,
      JSON.parse(valueJson),
    ]);
    const text = JSON.stringify(Object.fromEntries(values));
    return withPrivateFile(path.dirname(parts.file), text, async (file) =>
      outcomeOf(await ask(changed, 'set', ['--changes', file, ...more])),
    );
  };
  const rollBack = async (backTo: string | undefined, more: readonly string[]) => {
    // Without a daemon, no change waits for a restart.
    if (backTo === 'running') throw new SyncerError('config.no-undo', { why: 'undone', name: '' });
    return outcomeOf(await ask(changed, 'rollback', more));
  };
  return {
    async config(): Promise<ConfigState> {
      const { entries, ...rest } = await ask(shown, 'show');
      return {
        ...rest,
        entries: entries.map(({ key, value, source, from, locked, live, about, field }) => ({
          key,
          valueJson: JSON.stringify(value === redacted ? '(hidden)' : value),
          source: from === 'default' || from === 'derived' ? from : source,
          locked,
          live,
          about,
          field,
        })),
      };
    },
    async validateConfig({ changes, backTo }): Promise<ValidateConfigResponse> {
      const { problems, restartKeys } = backTo
        ? await rollBack(backTo, ['--dry-run'])
        : await set(changes, ['--dry-run']);
      return { problems, restartKeys, losses: [], values: [] };
    },
    applyConfig: ({ changes, expectedVersion }) => set(changes, ['--expect', expectedVersion]),
    rollBackConfig: ({ expectedVersion, backTo }) =>
      rollBack(backTo, ['--expect', expectedVersion]),
  };
}

/** Returns handlers that use the daemon if it is running, and otherwise its configuration file. */
export function configWithOrWithoutDaemon(
  daemon: DaemonHandlers,
  file: ConfigHandlers,
  process: () => Pick<DaemonProcess, 'state' | 'reason' | 'service'>,
): DaemonHandlers {
  const isThere = (): boolean => {
    const { state, reason, service } = process();
    // A daemon that is not ours does not use this program's file, even while it is stopped.
    if (service !== undefined) return true;
    return ['running', 'degraded', 'attached'].includes(state) || reason === 'attached-ended';
  };
  const one = (): ConfigHandlers => (isThere() ? daemon : file);
  return {
    ...daemon,
    config: (request) => one().config(request),
    validateConfig: (request) => one().validateConfig(request),
    applyConfig: (request) => one().applyConfig(request),
    rollBackConfig: (request) => one().rollBackConfig(request),
  };
}

/** Renames a file that nobody can read, and begins a new one. Returns where the old one is now. */
export function setConfigAside(file: string, nowMs: number): string {
  const aside = `${file}.unreadable-${new Date(nowMs).toISOString().replaceAll(':', '-')}`;
  try {
    renameWithRetry(file, aside);
    ensureConfigFile(file);
    return aside;
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new SyncerError('settings.unwritable', { file, reason }, cause);
  }
}

function outcomeOf({ version, restartKeys, problems }: z.output<typeof changed>) {
  const configProblems = problems.map(({ code, key, parameters, expects }): ConfigProblem => ({
    code,
    key,
    arguments: textArguments(parameters),
    expects: expects && { key: expects.key, arguments: textArguments(expects.parameters) },
  }));
  return { version, restartKeys, problems: configProblems };
}
