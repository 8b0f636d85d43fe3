// `syncer why`: explains why a service cannot be reached. It prints one sentence and one action,
// then the details.

import type { Text, WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { foundText } from '../../../proto/control/service-health.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { whyNotes } from '../../../proto/text/why-notes.ts';
import type { CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';
import { endpointCell, routeColumn, stateCell } from '../status-view.ts';
import { printActivity } from './activity.ts';

export const whyCommand: CommandSpec = {
  name: 'why',
  arguments: '<words...>',
  about: 'cli.about.why',
  examples: ['syncer why payments', 'syncer why 10.0.0.7:8080', 'syncer why payments 2.0.0 --json'],
  exits: ['notFound'],
  list: true,
  async run(session, words) {
    const client = await session.connect();
    const answer = await client.call('why', { subject: words.join(' ') });
    if (session.json) session.printJson(answer);
    else {
      printAnswer(session, [answer.sentence, ...whyNotes(answer)], answer.action);
      printFindings(session, answer);
    }
    return exitCodeOf(answer);
  },
};

function exitCodeOf({ code, reachable, total }: WhyAnswer): number {
  if (reachable) return exitCodes.ok;
  if (code.startsWith('registry-')) return exitCodes.unavailable;
  return total === 0 ? exitCodes.notFound : exitCodes.failure;
}

/** Prints the sentence, its notes, and the command that helps. */
export function printAnswer(
  session: Session,
  [sentence, ...notes]: readonly (Text | undefined)[],
  action: WhyAnswer['action'],
): void {
  session.paragraph(session.renderText(sentence));
  for (const note of notes) session.paragraph(session.renderText(note), '  ');
  if (action === undefined) return;
  const label = session.renderText(action.label);
  session.paragraph(session.t('cli.say.do', { label, command: action.command }), '  ');
}

function printFindings(
  session: Session,
  { state, sites, instances, total, history }: WhyAnswer,
): void {
  const { t, renderText } = session;
  if (sites.length === 0) return;
  session.line();
  if (state !== undefined)
    session.line(
      t('action.labelled', { label: t('ui.services.found-here'), text: foundText(state, t) }),
    );
  session.table(sites, [
    { title: t('cli.column.cluster'), cell: ({ cluster }) => cluster || '–' },
    { title: t('cli.column.status'), cell: ({ text }) => renderText(text) },
    ...routeColumn(session, sites),
  ]);
  if (instances.length > 0) {
    session.line();
    session.table(instances, [
      {
        title: t('cli.column.state'),
        cell: (row) => stateCell(session, row.view?.differences[0]?.kind ?? row.state),
      },
      { title: t('cli.column.service'), cell: ({ key }) => `${key?.name} ${key?.version}` },
      {
        title: t('cli.column.endpoint'),
        cell: (row) => endpointCell(session, row.endpoints[0] ?? row.hostName),
      },
      { title: t('cli.column.status'), cell: (row) => row.status },
      { title: t('cli.column.origin'), cell: (row) => row.originCluster },
    ]);
    const last = instances.length;
    if (total > last) session.line(t('cli.say.page', { first: 1, last, total }));
  }
  printHistory(session, history);
}

export function printHistory(session: Session, history: WhyAnswer['history']): void {
  if (history.length === 0) return;
  session.line();
  session.line(session.t('cli.say.history'));
  printActivity(session, history);
}
