// `syncer status` for a terminal that is too low for all of it: the verdict must not scroll away.

import type { Peer, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { formatMeasured } from '../../proto/health.ts';
import { stateOfPeer } from '../../proto/topology.ts';
import type { Session } from './session.ts';
import { printCondition, printFacts, printSentence, printState, stateCell } from './status-view.ts';
import { markOf } from './style.ts';

/** The command above the output, and the prompt below it. */
const shellLines = 2;
/** The blank line before the table, its head, and three sites. */
const leastTableLines = 5;

/** Prints the whole state where there is room for it, and otherwise what matters most. */
export function printFittedState(session: Session, state: State): void {
  const { io, wide } = session;
  const whole = session.linesOf(() => printState(session, state));
  const room = io.rows - shellLines;
  const fits = !io.isTerminal || wide || whole.length <= room;
  for (const line of fits ? whole : summaryLines(session, state, room)) session.line(line);
}

function summaryLines(session: Session, state: State, room: number): readonly string[] {
  const { t, style } = session;
  const lines = [
    ...session.linesOf(() => {
      printSentence(session, state);
      printFacts(session, state);
    }),
  ];
  const peers = troubleFirst(state);
  const conditions = state.summary?.conditions ?? [];
  /** One line is kept for the note at the end. */
  const linesLeft = (): number => room - 1 - lines.length;

  let shownConditions = 0;
  for (const condition of conditions) {
    const text = session.linesOf(() => printCondition(session, condition, state.nowMs));
    const block = shownConditions === 0 ? ['', ...text] : text;
    if (block.length > linesLeft() - Math.min(leastTableLines, peers.length + 2)) break;
    lines.push(...block);
    shownConditions += 1;
  }
  const shownPeers = peers.slice(0, Math.max(0, linesLeft() - 2));
  if (shownPeers.length > 0) {
    lines.push('', ...session.linesOf(() => printSites(session, shownPeers, state)));
  }
  const note = t('cli.status.shortened', {
    sites: peers.length - shownPeers.length,
    conditions: conditions.length - shownConditions,
  });
  return [...lines, style.paint(note, 'quiet')];
}

function troubleFirst(state: State): readonly Peer[] {
  const isWell = (peer: Peer): boolean => markOf(stateOfPeer(peer, state)).tone === 'good';
  return (state.peers?.peers ?? []).toSorted((a, b) => Number(isWell(a)) - Number(isWell(b)));
}

/** One row for each site, with both of its links. */
function printSites(session: Session, peers: readonly Peer[], state: State): void {
  const { t, words } = session;
  const delay = (end: 'from' | 'to', { cluster }: Peer): string => {
    const own = state.identity?.cluster;
    const link = state.links?.links.find(
      (each) => each[end] === cluster && (each.from === own || each.to === own),
    );
    const ms = link?.state === 'connected' ? link.lag?.p50Ms : undefined;
    return ms === undefined ? '–' : formatMeasured(ms, link?.lag?.p50ErrorMs, words.duration);
  };
  session.table(peers, [
    { title: t('cli.column.cluster'), cell: (peer) => peer.cluster },
    { title: t('cli.column.state'), cell: (peer) => stateCell(session, stateOfPeer(peer, state)) },
    { title: t('cli.column.copies'), align: 'right', cell: (peer) => words.count(peer.copies) },
    { title: t('cli.column.held'), align: 'right', cell: (peer) => words.count(peer.held) },
    { title: t('cli.column.delay-in'), align: 'right', cell: (peer) => delay('from', peer) },
    {
      title: t('cli.column.delay-out'),
      align: 'right',
      spare: true,
      cell: (peer) => delay('to', peer),
    },
  ]);
}
