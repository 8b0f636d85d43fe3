// `syncer activity`: the audit log, newest first.

import { isOpen } from '../../../proto/status/incidents.ts';
import { shownAction } from '../../../proto/text/shown-action.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import type { Activity, Incident } from '../../../proto/gen/syncer/control/v1/control.ts';
import { changeClauses } from '../../../proto/rules/change-text.ts';
import { renderSentence } from '../../../proto/status/health.ts';
import { textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { printEmpty } from '../empty-list.ts';
import { numberOption } from '../paging.ts';
import { printChange, warnOfMissing } from '../recorded-change.ts';
import type { Session } from '../session.ts';

export const activityCommand: CommandSpec = {
  name: 'activity',
  about: 'cli.about.activity',
  examples: [
    'syncer activity --incidents',
    'syncer activity --changes --service payments',
    'syncer activity',
    'syncer activity --site shanghai --action removed --limit 20',
  ],
  options: [
    { flags: '--incidents', about: 'cli.option.incidents' },
    { flags: '--changes', about: 'cli.option.recorded-changes' },
    { flags: '--site <name>', about: 'cli.option.cluster' },
    { flags: '--service <name>', about: 'cli.option.service' },
    { flags: '--instance <id>', about: 'cli.option.instance' },
    { flags: '--action <word>', about: 'cli.option.action' },
    { flags: '--limit <rows>', about: 'cli.option.limit' },
  ],
  list: true,
  async run(session, _args, options) {
    if (options.incidents === true) {
      await showIncidents(session, options);
      return;
    }
    const onlyChanges = options.changes === true;
    if (onlyChanges) refuseOptions(options, ['site', 'instance', 'action'], '--service, --limit');
    const client = await session.connect();
    const { entries: all, missingReplicas } = await client.call('listActivity', {
      cluster: textOption(options, 'site') ?? '',
      service: textOption(options, 'service') ?? '',
      instance: textOption(options, 'instance') ?? '',
      action: onlyChanges ? 'configured' : (textOption(options, 'action') ?? ''),
      beforeMs: undefined,
      limit: numberOption(options, 'limit', 1_000) ?? 0,
    });
    const entries = all.filter(({ change }) => !onlyChanges || change !== undefined);
    warnOfMissing(session, missingReplicas);
    if (session.json) session.printJson({ entries, ...missingJson(missingReplicas) });
    else if (entries.length === 0) {
      await printEmpty(session, 'cli.empty.activity', options);
      if (options.action !== undefined) await printActions(session);
    } else if (onlyChanges) {
      for (const entry of entries) printChange(session, entry);
      session.paragraph(session.t('cli.say.undo-how'));
    } else printActivity(session, entries);
  },
};

function refuseOptions(options: OptionValues, names: readonly string[], allowed: string): void {
  const other = names.find((name) => options[name] !== undefined);
  if (other !== undefined)
    throw wrongArgument(`--${other}`, textOption(options, other) ?? '', allowed);
}

function missingJson(missingReplicas: readonly string[]) {
  return missingReplicas.length === 0 ? {} : { missingReplicas };
}

async function showIncidents(session: Session, options: OptionValues): Promise<void> {
  refuseOptions(options, ['service', 'instance', 'action', 'changes'], '--site, --limit');
  const client = await session.connect();
  const { incidents, missingReplicas } = await client.call('listIncidents', {
    cluster: textOption(options, 'site') ?? '',
    limit: numberOption(options, 'limit', 1_000) ?? 0,
    troubles: false,
    // A script may take every entry for a problem. It has `--changes`.
    allKinds: !session.json,
  });
  warnOfMissing(session, missingReplicas);
  const { t } = session;
  const renderText = ({ text }: Incident): string => renderSentence(text, t, session.nowMs());
  if (session.json) {
    session.printJson({
      incidents: incidents.map((each) => ({ ...each, text: renderText(each) })),
      ...missingJson(missingReplicas),
    });
    return;
  }
  if (incidents.length === 0) await printEmpty(session, 'cli.empty.incidents', options);
  // What is still going on is marked like a problem.
  for (const incident of incidents) {
    const mark = isOpen(incident) ? '● ' : '  ';
    session.paragraph(renderText(incident), '  ', mark);
  }
}

/** Prints the words that `--action` can find. */
async function printActions(session: Session): Promise<void> {
  const all = { cluster: '', service: '', instance: '', action: '', beforeMs: undefined };
  const client = await session.connect();
  const { entries } = await client.call('listActivity', { ...all, limit: 1_000 });
  const names = [...new Set(entries.map(({ action }) => action))].sort().join(', ');
  if (names !== '') session.paragraph(session.t('cli.say.actions', { names }));
}

/** Prints entries of the audit log as a table. */
export function printActivity(session: Session, entries: readonly Activity[]): void {
  const { t, words } = session;
  session.table(entries, [
    { title: t('cli.column.time'), cell: (entry) => words.time(entry.timeMs) },
    { title: t('cli.column.action'), cell: shownAction },
    { title: t('cli.column.cluster'), cell: (entry) => entry.cluster },
    { title: t('cli.column.service'), cell: (entry) => entry.service },
    { title: t('cli.column.instance-id'), wide: true, cell: (entry) => entry.instance },
    ...(entries.some(({ node }) => node !== undefined)
      ? [{ title: t('cli.column.replica'), wide: true, cell: ({ node }: Activity) => node ?? '' }]
      : []),
    { title: t('cli.column.by'), cell: ({ by }) => by?.name ?? '' },
    {
      title: t('cli.column.reason'),
      cell: ({ reason, change }) =>
        change === undefined
          ? session.renderText(reason)
          : renderSentence(changeClauses(change), t, session.nowMs()),
    },
  ]);
}
