// The commands that load a configuration themselves.

import { existsSync } from 'node:fs';
import { exitCodes } from '../../../proto/errors.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { viewConfig } from '../../api/control/config-view.ts';
import { converted } from '../../config/go-syncer/convert.ts';
import { configFileOf, namedFileOf, type LoadedConfig } from '../../config/load.ts';
import type { Message } from '../../config/problems.ts';
import type { OptionValues } from '../command.ts';
import { configInput, loadFrom, orOfService } from '../config-options.ts';
import { problemsJson, printNotices, printConfigProblems, refused } from '../problem-list.ts';
import { checkedBy, runningConfig, type RunningConfig } from '../running-config.ts';
import { rulesNotes } from '../rules-notes.ts';
import type { Session } from '../session.ts';
import { accessTo } from './settings-site.ts';

/** Returns what a daemon would answer that was started with the flags and variables of this shell. */
export function localConfig(session: Session, given: OptionValues) {
  const options = orOfService(given, session.io);
  const { problems, notices } = loadFrom(options, session.io);
  const state = viewConfig(accessTo(session, options).view());
  return { state, problems, notices: textsOf(session, notices), notes: [] };
}

export async function checkConfig(session: Session, given: OptionValues): Promise<number> {
  const running = await runningConfig(session, given);
  const { daemon, options } = running;
  // The file of a daemon elsewhere is out of reach.
  const loaded = daemon && session.isElsewhere ? undefined : loadFrom(options, session.io);
  const checked = daemon && (await checkedBy(session, daemon.client));
  const problems = checked?.problems ?? loaded?.problems ?? [];
  const notices = loaded ? textsOf(session, loaded.notices) : (checked?.notices ?? []);
  const code = problems.length === 0 ? exitCodes.ok : exitCodes.config;
  // First, because `idleRules` closes the connection.
  const ofSite = daemon ? await rulesNotes(session, daemon.client) : [];
  const idle = loaded ? await idleRules(session, running, loaded) : [];
  const notes = [...notices, ...idle, ...ofSite];
  if (session.json) {
    const ok = code === exitCodes.ok;
    session.printJson({ ok, problems: problemsJson(session, problems), notices: notes });
    return code;
  }
  printConfigProblems(session, problems);
  for (const notice of notes) session.io.error(`! ${notice}\n`);
  const file = fileOf(session, running);
  if (code === exitCodes.ok) session.line(session.t('cli.say.config-ok', { file }));
  return code;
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

/** Prints the flags and the file of a Go syncer as one file of ours. */
export function convertConfig(session: Session, options: OptionValues): void {
  const loaded = loadFrom(options, session.io);
  if (loaded.config === undefined) throw refused(session, loaded.problems);
  const { text, secrets } = converted(loaded.entries, process.cwd());
  const notices: Message[] = [
    ...loaded.notices.filter(({ key }) => key !== 'notices.go-syncer.file'),
    ...secrets.map((key) => ({ key: 'notices.go-syncer.secret', parameters: { key } }) as const),
  ];
  if (session.json) {
    const texts = textsOf(session, notices);
    session.printJson({ yaml: text, notices: texts });
  } else {
    printNotices(session, notices);
    session.io.out(text);
  }
}

function textsOf(session: Session, notices: readonly Message[]): readonly string[] {
  return notices.map(({ key, parameters }) => session.t(key, parameters));
}
