// `syncer config show`: each value with its source. Beside a running daemon, it needs only the answers of that.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { ConfigEntry } from '../../../proto/gen/syncer/control/v1/control.ts';
import { redacted } from '../../../proto/text/redact.ts';
import type { Translate } from '../../../proto/text/translate.ts';
import { describeSource, showValue } from '../../config/problems.ts';
import type { OptionValues } from '../command.ts';
import { printConfigProblems, problemsJson } from '../problem-list.ts';
import { rulesNotes } from '../rules-notes.ts';
import { checkedBy, runningDaemon } from '../running-config.ts';
import type { Session } from '../session.ts';

export async function showConfig(session: Session, given: OptionValues): Promise<number> {
  const { t } = session;
  const { state, problems, notices, notes } = await fetchConfig(session, given);
  const entries = state.entries.map((entry) => shownEntry(entry, t));
  const isLoopbackOnly = entries.some(
    ({ key, effective }) => effective !== undefined && key !== 'clusterName',
  );
  const all = [
    ...notices,
    ...(isLoopbackOnly ? [t('notices.config.loopback-only')] : []),
    ...notes,
  ];
  if (session.json) {
    session.printJson({
      ...state,
      previousVersion: state.previousVersion || undefined,
      entries,
      problems: problemsJson(session, problems),
      notices: all,
    });
  } else {
    session.table(entries, [
      { title: t('cli.column.setting'), cell: ({ key }) => key },
      {
        title: t('cli.column.value'),
        cell: ({ value, effective }) => effective ?? (showValue(value ?? undefined) || '–'),
      },
      {
        title: t('cli.column.source'),
        cell({ key, source, from, effective }) {
          if (effective === undefined) return from === 'site' ? t('config.source.site') : source;
          return t(
            key === 'clusterName' ? 'config.source.membership' : 'config.source.loopback-only',
          );
        },
      },
    ]);
    for (const notice of all) session.io.error(`! ${notice}\n`);
    printConfigProblems(session, problems);
  }
  return problems.length === 0 ? exitCodes.ok : exitCodes.config;
}

async function fetchConfig(session: Session, given: OptionValues) {
  const { client, state } = (await runningDaemon(session, given)) ?? {};
  if (client === undefined || state === undefined)
    return (await import('./local-config.ts')).localConfig(session, given);
  const [checked, notes] = await Promise.all([
    checkedBy(session, client).catch(hiddenFromViewers),
    rulesNotes(session, client),
  ]);
  return { state, ...checked, notes };
}

/** Viewers may see the configuration, but only administrators have it checked. */
function hiddenFromViewers(error: unknown) {
  if (error instanceof SyncerError && ['access.role', 'manage.role'].includes(error.code))
    return { problems: [], notices: [] };
  throw error;
}

function shownEntry(entry: ConfigEntry, t: Translate) {
  const { key, valueJson, effective, locked, live, about, field } = entry;
  return {
    key,
    value: valueJson === '"(hidden)"' ? redacted : (JSON.parse(valueJson) as unknown),
    ...sourceOf(entry, t),
    effective,
    locked,
    live,
    about: Object.keys(about).length === 0 ? undefined : about,
    field,
  };
}

function sourceOf({ source, derivedFrom = 'unknown' }: ConfigEntry, t: Translate) {
  if (source === 'default' || source === 'derived')
    return { source: describeSource({ kind: source, from: derivedFrom }, t), from: source };
  if (source === 'site') return { source, from: source };
  if (/:\d+$/.test(source)) return { source, from: 'file' };
  return { source, from: source.startsWith('--') ? 'flag' : 'environment' };
}
