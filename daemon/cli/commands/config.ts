// `syncer config`: checks the configuration, and shows where each value comes from. That of the running daemon, unless
// another one is named.

import { existsSync } from 'node:fs';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { Translate } from '../../../proto/text/translate.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { driverOptionsOf } from '../../api/control/config-view.ts';
import { fieldOfKey } from '../../config/fields.ts';
import { converted } from '../../config/go-syncer/convert.ts';
import { configFileOf, namedFileOf, type LoadedConfig } from '../../config/load.ts';
import {
  describeSource,
  showValue,
  type ConfigProblem,
  type Message,
} from '../../config/problems.ts';
import type { ConfigView } from '../../config/live/types.ts';
import type { CommandSpec } from '../command.ts';
import { configInput, loadFrom } from '../config-options.ts';
import { configOptions } from '../config/flags.ts';
import { problemsJson, printNotices, printConfigProblems, refused } from '../problem-list.ts';
import { runningConfig, runningValue, errorsFrom, type RunningConfig } from '../running-config.ts';
import { rulesNotes } from '../rules-notes.ts';
import type { Session } from '../session.ts';
import { applyCommand, backCommand, setCommand } from '../config/config-change.ts';
import { accessTo } from '../config/settings-site.ts';

const checkCommand: CommandSpec = {
  name: 'check',
  about: 'cli.about.config-check',
  examples: ['syncer config check --config syncer.yaml'],
  options: configOptions,
  ownDataDir: true,
  allowsAt: true,
  exits: ['config'],
  async run(session, _args, given) {
    const running = await runningConfig(session, given);
    const loaded = loadedOf(session, running);
    const problems = await fetchProblems(session, running, loaded);
    const code = problems.length === 0 ? exitCodes.ok : exitCodes.config;
    // First, because `idleRules` closes the connection.
    const ofSite = await fetchNotes(session, running);
    const notes = [...(await idleRules(session, running, loaded)), ...ofSite];
    if (session.json) {
      session.printJson({
        ok: code === exitCodes.ok,
        problems: problemsJson(session, problems),
        notices: [...noticesJson(session, loaded.notices), ...notes],
      });
      return code;
    }
    printConfigProblems(session, problems);
    printNotices(session, loaded.notices);
    for (const notice of notes) session.io.error(`! ${notice}\n`);
    const file = fileOf(session, running);
    if (code === exitCodes.ok) session.line(session.t('cli.say.config-ok', { file }));
    return code;
  },
};

async function fetchNotes(session: Session, { daemon }: RunningConfig): Promise<readonly string[]> {
  return daemon === undefined ? [] : rulesNotes(session, daemon.client);
}

/** Returns the file that was checked, if there is one. */
function fileOf({ io, isElsewhere }: Session, { options, daemon }: RunningConfig): string {
  const input = configInput(options, io);
  const file = daemon?.state.file ?? namedFileOf(input) ?? configFileOf(input) ?? '';
  return file !== '' && (isElsewhere || existsSync(file)) ? file : 'none';
}

/**
 * Returns notices about rules that match nothing. Only a running daemon can find them, so without
 * one there are none.
 */
async function idleRules(
  session: Session,
  { daemon }: RunningConfig,
  { config, entries }: LoadedConfig,
): Promise<readonly string[]> {
  if (config === undefined || config.rules.export.length + config.rules.import.length === 0) {
    return [];
  }
  const written = (key: string): unknown => entries.find((entry) => entry.key === key)?.value;
  const rules = JSON.stringify({
    export: written('rules.export'),
    import: written('rules.import'),
  });
  try {
    const address = controlAddress(config.dataDir);
    const client = daemon?.client ?? (await connectControl(address, { version: session.version }));
    try {
      const plan = await client.call('plan', { rules });
      return plan.idleRules.map((rule) => session.t('cli.say.idle-rule', { rule }));
    } finally {
      client.close();
    }
  } catch {
    // No daemon is running.
    return [];
  }
}

const loopbackOnlyNotice: Message = { key: 'notices.config.loopback-only', parameters: {} };

const showCommand: CommandSpec = {
  name: 'show',
  about: 'cli.about.config-show',
  examples: ['syncer config show', 'syncer config show --config syncer.yaml --json'],
  options: configOptions,
  list: true,
  ownDataDir: true,
  allowsAt: true,
  exits: ['config'],
  async run(session, _args, given) {
    const running = await runningConfig(session, given);
    const loaded = loadedOf(session, running);
    const problems = await fetchProblems(session, running, loaded).catch(hiddenFromViewers);
    const code = problems.length === 0 ? exitCodes.ok : exitCodes.config;
    const entries = loaded.entries.map((entry) => {
      const ofDaemon = running.daemon?.entries.get(entry.key);
      const shown = runningValue(ofDaemon, entry) ?? {
        key: entry.key,
        value: entry.value,
        source: describeSource(entry.source, session.t),
        from: entry.source.kind,
      };
      return { ...shown, effective: (ofDaemon ?? entry).effective };
    });
    const notices = entries.some(
      ({ key, effective }) => effective !== undefined && key !== 'clusterName',
    )
      ? [...loaded.notices, loopbackOnlyNotice]
      : loaded.notices;
    const notes = await fetchNotes(session, running);
    if (session.json) {
      const { values, ...view } = viewOf(session, running);
      const known = new Map(values.map((value) => [value.key, value]));
      session.printJson({
        ...view,
        entries: entries.map((entry) => {
          const { key, value = null } = entry;
          const own = known.get(key);
          const { locked, live, about } = own ?? {};
          return { ...entry, value, locked, live, about, field: fieldOfKey(key) };
        }),
        driverOptions: running.daemon?.state.driverOptions ?? driverOptionsOf(values),
        problems: problemsJson(session, problems),
        notices: [...noticesJson(session, notices), ...notes],
      });
      return code;
    }
    const { t } = session;
    session.table(entries, [
      { title: t('cli.column.setting'), cell: ({ key }) => key },
      {
        title: t('cli.column.value'),
        cell: ({ value, effective }) => effective ?? (showValue(value) || '–'),
      },
      {
        title: t('cli.column.source'),
        cell: ({ key, source, effective }) =>
          effective === undefined
            ? sourceLabel(source, t)
            : t(key === 'clusterName' ? 'config.source.membership' : 'config.source.loopback-only'),
      },
    ]);
    printNotices(session, notices);
    for (const note of notes) session.io.error(`! ${note}\n`);
    printConfigProblems(session, problems);
    return code;
  },
};

/** A daemon only sends a word for its defaults. */
function sourceLabel(source: string, t: Translate): string {
  if (source === 'derived') return t('config.source.derived', { from: 'unknown' });
  if (source === 'site') return t('config.source.site');
  return source === 'default' ? t('config.source.default') : source;
}

/** Prints the flags and the file of a Go syncer as one file of ours. */
const convertCommand: CommandSpec = {
  name: 'convert',
  about: 'cli.about.config-convert',
  examples: ['syncer config convert --config conf/syncer.yaml --join 10.0.0.10:30190 > ours.yaml'],
  options: configOptions,
  ownDataDir: true,
  exits: ['config'],
  run(session, _args, options) {
    const loaded = loadFrom(options, session.io);
    if (loaded.config === undefined) throw refused(session, loaded.problems);
    const { text, secrets } = converted(loaded.entries, process.cwd());
    const notices: Message[] = [
      ...loaded.notices.filter(({ key }) => key !== 'notices.go-syncer.file'),
      ...secrets.map((key) => ({ key: 'notices.go-syncer.secret', parameters: { key } }) as const),
    ];
    if (session.json) {
      const texts = notices.map(({ key, parameters }) => session.t(key, parameters));
      session.printJson({ yaml: text, notices: texts });
    } else {
      printNotices(session, notices);
      session.io.out(text);
    }
    return Promise.resolve();
  },
};

export const configCommand: CommandSpec = {
  name: 'config',
  about: 'cli.about.config',
  examples: [],
  subcommands: [checkCommand, showCommand, setCommand, backCommand, applyCommand, convertCommand],
};

/** Loads the file that the options mean. That of a daemon elsewhere is only known by its values. */
function loadedOf(session: Session, { options, daemon }: RunningConfig): LoadedConfig {
  if (daemon === undefined || !session.isElsewhere) return loadFrom(options, session.io);
  const entries = daemon.state.entries.map(
    ({ key }) => ({ key, value: undefined, source: { kind: 'default' } }) as const,
  );
  return { config: undefined, entries, notices: [], problems: [] };
}

/** Viewers may see the configuration, but only administrators have it checked. */
function hiddenFromViewers(error: unknown): readonly ConfigProblem[] {
  if (error instanceof SyncerError && ['access.role', 'manage.role'].includes(error.code))
    return [];
  throw error;
}

/** The daemon knows best whether its configuration is right. */
async function fetchProblems(
  session: Session,
  { daemon }: RunningConfig,
  { problems }: LoadedConfig,
): Promise<readonly ConfigProblem[]> {
  if (daemon === undefined) return problems;
  return errorsFrom(
    session,
    (await daemon.client.call('validateConfig', { changes: [] })).problems,
  );
}

function viewOf(session: Session, { options, daemon }: RunningConfig): ConfigView {
  if (daemon === undefined) return accessTo(session, options).view();
  const { entries, previousVersion, ...view } = daemon.state;
  return {
    ...view,
    previousVersion: previousVersion === '' ? undefined : previousVersion,
    values: entries.map(({ about, ...entry }) => ({
      ...entry,
      value: undefined,
      ...(Object.keys(about).length === 0 ? {} : { about }),
    })),
  };
}

function noticesJson(session: Session, notices: readonly Message[]): readonly string[] {
  return notices.map(({ key, parameters }) => session.t(key, parameters));
}
