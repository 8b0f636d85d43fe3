// Prints which copies a command removes at once, before a person confirms it.

import type { RuleLoss } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Session } from '../session.ts';

/** Services that the table names; the others are counted. */
const shownServices = 20;

export function printLosses(session: Session, losses: readonly RuleLoss[]): void {
  const { t, words } = session;
  if (losses.length === 0) return;
  session.line(t('ui.settings.loses-title'));
  session.table(losses.slice(0, shownServices), [
    { title: t('cli.column.service'), cell: ({ service }) => service },
    {
      title: t('cli.column.cluster'),
      cell: ({ cluster }) => (cluster === '' ? t('ui.settings.loses-elsewhere') : cluster),
    },
    { title: t('cli.column.copies'), align: 'right', cell: ({ count }) => words.count(count) },
  ]);
  const more = losses.length - shownServices;
  if (more > 0) session.line(`… + ${words.count(more)}`);
}
