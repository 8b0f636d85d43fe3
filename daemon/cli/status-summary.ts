// `syncer status` for a terminal that is too low for all of it: the verdict must not scroll away.

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { worstFirst, type Direction, type SiteState } from '../../proto/status/site-state.ts';
import type { Status } from '../../proto/status/status.ts';
import type { Session } from './session.ts';
import {
  incidentGroups,
  oldDelayCell,
  printFacts,
  printGroup,
  printSentence,
  printState,
  routeColumn,
  siteColumns,
} from './status-view.ts';

/** The command above the output, and the prompt below it. */
const shellLines = 2;
/** The blank line before the table, its head, and three sites. */
const leastTableLines = 5;

/** Prints the whole state where there is room for it, and otherwise what matters most. */
export function printFittedState(session: Session, state: State, status: Status): void {
  const { io, wide } = session;
  const whole = session.linesOf(() => printState(session, state, status));
  const room = io.rows - shellLines;
  const fits = !io.isTerminal || wide || whole.length <= room;
  for (const line of fits ? whole : summaryLines(session, state, status, room)) session.line(line);
}

function summaryLines(
  session: Session,
  state: State,
  status: Status,
  room: number,
): readonly string[] {
  const { t, style } = session;
  const lines = [
    ...session.linesOf(() => {
      printSentence(session, state, status);
      printFacts(session, state);
    }),
  ];
  const sites = worstFirst(status.sites);
  const conditions = incidentGroups(session, status);
  /** One line is kept for the note at the end. */
  const linesLeft = (): number => room - 1 - lines.length;

  let shownConditions = 0;
  for (const group of conditions) {
    const text = session.linesOf(() => printGroup(session, group, state.nowMs));
    const block = shownConditions === 0 ? ['', ...text] : text;
    if (block.length > linesLeft() - Math.min(leastTableLines, sites.length + 2)) break;
    lines.push(...block);
    shownConditions += 1;
  }
  const shownSites = sites.slice(0, Math.max(0, linesLeft() - 2));
  if (shownSites.length > 0) {
    lines.push('', ...session.linesOf(() => printSites(session, shownSites, state)));
  }
  const note = t('cli.status.shortened', {
    sites: sites.length - shownSites.length,
    conditions: conditions.length - shownConditions,
  });
  return [...lines, style.paint(note, 'quiet')];
}

/** One row for each site, with both of its streams. */
function printSites(session: Session, sites: readonly SiteState[], state: State): void {
  const { nowMs } = state;
  const { t, words } = session;
  const delay = ({ delayMs, lastDelay }: Direction) =>
    lastDelay ? oldDelayCell(session, lastDelay, nowMs) : words.duration(delayMs);
  session.table(sites, [
    ...siteColumns(session, state),
    {
      title: t('cli.column.held'),
      align: 'right',
      cell: ({ peer }) => (peer ? words.count(peer.held) : '–'),
    },
    {
      title: t('cli.column.delay-in'),
      align: 'right',
      cell: ({ inward }) => delay(inward),
    },
    {
      title: t('cli.column.delay-out'),
      align: 'right',
      spare: true,
      cell: ({ outward }) => delay(outward),
    },
    ...routeColumn(session, sites),
  ]);
}
