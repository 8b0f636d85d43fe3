// `syncer activity`: the audit log, newest first.

import { wrongArgument } from '../../../proto/errors.ts';
import type { Activity, Incident } from '../../../proto/gen/syncer/control/v1/control.ts';
import { renderSentence } from '../../../proto/status/health.ts';
import { textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { printEmpty } from '../empty-list.ts';
import { numberOption } from '../paging.ts';
import type { Session } from '../session.ts';

export const activityCommand: CommandSpec = {
  name: 'activity',
  about: 'cli.about.activity',
  examples: [
    'syncer activity --incidents',
    'syncer activity',
    'syncer activity --cluster shanghai --action removed --limit 20',
  ],
  options: [
    { flags: '--incidents', about: 'cli.option.incidents' },
    { flags: '--cluster <name>', about: 'cli.option.cluster' },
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
    const client = await session.connect();
    const { entries } = await client.call('listActivity', {
      cluster: textOption(options, 'cluster') ?? '',
      service: textOption(options, 'service') ?? '',
      instance: textOption(options, 'instance') ?? '',
      action: textOption(options, 'action') ?? '',
      beforeMs: undefined,
      limit: numberOption(options, 'limit', 1_000) ?? 0,
    });
    if (session.json) session.printJson({ entries });
    else if (entries.length === 0) {
      await printEmpty(session, 'cli.empty.activity', options);
      if (options.action !== undefined) await printActions(session);
    } else printActivity(session, entries);
  },
};

async function showIncidents(session: Session, options: OptionValues): Promise<void> {
  const other = ['service', 'instance', 'action'].find((name) => options[name] !== undefined);
  if (other !== undefined) {
    throw wrongArgument(`--${other}`, textOption(options, other) ?? '', '--cluster, --limit');
  }
  const client = await session.connect();
  const { incidents } = await client.call('listIncidents', {
    cluster: textOption(options, 'cluster') ?? '',
    limit: numberOption(options, 'limit', 1_000) ?? 0,
    troubles: false,
  });
  const { t } = session;
  const renderText = ({ text }: Incident): string => renderSentence(text, t, session.nowMs());
  if (session.json) {
    session.printJson({
      incidents: incidents.map((each) => ({ ...each, text: renderText(each) })),
    });
    return;
  }
  if (incidents.length === 0) await printEmpty(session, 'cli.empty.incidents', options);
  // What is still going on is marked like a problem.
  for (const incident of incidents) {
    const mark = incident.toMs === undefined ? '● ' : '  ';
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
    { title: t('cli.column.action'), cell: (entry) => entry.action },
    { title: t('cli.column.cluster'), cell: (entry) => entry.cluster },
    { title: t('cli.column.service'), cell: (entry) => entry.service },
    { title: t('cli.column.instance-id'), wide: true, cell: (entry) => entry.instance },
    { title: t('cli.column.by'), cell: ({ by }) => by?.name ?? '' },
    { title: t('cli.column.reason'), cell: (entry) => session.renderText(entry.reason) },
  ]);
}
