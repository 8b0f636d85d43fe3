// Derives the tray's icon, tooltip and menu from the state, as plain data.

import type { Peer, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderSentence } from '../../proto/health.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
import {
  nextUpdateStep,
  updateSentence,
  type UpdateState,
  type UpdateStep,
} from '../../proto/ipc/update.ts';
import type { MessageKey, Translate } from '../../proto/translate.ts';

/** One shape each (build/icons/tray). */
export type TrayIcon =
  | 'starting'
  | 'in-sync'
  | 'catching-up'
  | 'degraded'
  | 'holding'
  | 'paused'
  | 'unknown'
  | 'stopped'
  | 'cannot-start';

export type TrayAction =
  | { readonly do: 'open'; readonly page: string }
  | { readonly do: 'update'; readonly step: UpdateStep }
  | { readonly do: 'pause' | 'resume' | 'start' | 'stop' | 'restart' }
  | { readonly do: 'copy' | 'help' | 'about' | 'quit' };

export type TrayEntry =
  | { readonly kind: 'line'; readonly label: string }
  | { readonly kind: 'separator' }
  | { readonly kind: 'item'; readonly label: string; readonly action: TrayAction };

export interface TrayView {
  readonly icon: TrayIcon;
  readonly tooltip: string;
  readonly menu: readonly TrayEntry[];
}

/** What the shell knows. */
export interface Known {
  readonly process: DaemonProcess;
  /** `undefined`: the daemon does not answer. */
  readonly state: State | undefined;
  /** The syncer runs on when this program is quit. */
  readonly goesOn?: boolean;
  readonly update?: UpdateState;
  readonly hasPolicyProblem?: boolean;
}

/** The page with the desktop program's own settings, its update and the policy. */
export const desktopPage = 'settings?section=desktop';

/** Sites in the menu. If there are more, those that need attention come first, and the rest are counted. */
const largestPeerCount = 20;

export function trayView(known: Known, t: Translate, nowMs: number): TrayView {
  const sentence = wholeSentence(known, t, nowMs);
  return { icon: iconOf(known), tooltip: sentence, menu: menuOf(known, sentence, t) };
}

/** Returns the daemon's own sentence if it answers, otherwise the state of its process. */
export function wholeSentence({ process, state }: Known, t: Translate, nowMs: number): string {
  const clauses = state?.summary?.sentence ?? [];
  if (isUp(process) && process.state !== 'degraded' && clauses.length > 0) {
    return renderSentence(clauses, t, nowMs);
  }
  const isService = process.service !== undefined && process.state === 'attached';
  // That it does not answer is the state already.
  const known = process.reason === '' || process.state === 'degraded' ? 'no' : 'yes';
  const reason =
    known === 'yes'
      ? (exitErrorOf(process) ?? t(`desktop.reason.${process.reason}` as MessageKey))
      : '';
  return t('desktop.tray.process', {
    state: t(`desktop.process.${isService ? 'service' : process.state}`),
    known,
    reason,
  });
}

function iconOf({ process, state }: Known): TrayIcon {
  switch (process.state) {
    case 'stopped':
    case 'stopping':
      return 'stopped';
    case 'starting':
      return 'starting';
    case 'failed':
      return 'cannot-start';
    case 'degraded':
      return 'unknown';
    case 'running':
    case 'attached':
      return overallIcon(state?.summary?.overall);
  }
}

/** By the words of `Summary.overall` (control.proto); a word of a newer daemon is unknown. */
function overallIcon(overall: string | undefined): TrayIcon {
  switch (overall) {
    case 'starting':
    case 'in-sync':
    case 'catching-up':
    case 'degraded':
    case 'holding':
    case 'paused':
      return overall;
    default:
      return 'unknown';
  }
}

function menuOf(known: Known, sentence: string, t: Translate): readonly TrayEntry[] {
  const { process, state } = known;
  const item = (label: string, action: TrayAction): TrayEntry => ({ kind: 'item', label, action });
  const line = (label: string): TrayEntry => ({ kind: 'line', label });
  const separator: TrayEntry = { kind: 'separator' };
  const held = state?.figures?.held ?? 0;
  const all = state?.peers?.peers ?? [];
  const isGood = ({ link, paused: stopped }: Peer): number =>
    Number(link === 'connected' && !stopped);
  const peers =
    all.length <= largestPeerCount
      ? all
      : all.toSorted((a, b) => isGood(a) - isGood(b)).slice(0, largestPeerCount);
  const paused = state?.figures?.pausedAll === true;
  return [
    line(sentence),
    ...peers.map(({ cluster, link, paused: stopped }) =>
      line(t('desktop.tray.peer', { cluster, state: linkWord(stopped ? 'paused' : link, t) })),
    ),
    ...(all.length > peers.length
      ? [line(t('desktop.tray.more', { count: all.length - peers.length }))]
      : []),
    separator,
    item(t('desktop.tray.open'), { do: 'open', page: '' }),
    ...(held > 0
      ? [item(t('desktop.tray.held', { count: held }), { do: 'open', page: 'held' })]
      : []),
    ...(state === undefined
      ? []
      : [
          paused
            ? item(t('desktop.tray.resume'), { do: 'resume' })
            : item(t('desktop.tray.pause'), { do: 'pause' }),
        ]),
    separator,
    ...(isUp(process)
      ? [
          item(t('desktop.tray.stop'), { do: 'stop' }),
          item(t('desktop.tray.restart'), { do: 'restart' }),
        ]
      : [item(t('desktop.tray.start'), { do: 'start' })]),
    separator,
    ...(known.hasPolicyProblem === true
      ? [item(t('desktop.tray.policy'), { do: 'open', page: desktopPage })]
      : []),
    ...(known.update === undefined ? [] : updateEntries(known.update, t)),
    item(t('desktop.tray.copy'), { do: 'copy' }),
    item(t('desktop.tray.settings'), { do: 'open', page: 'settings' }),
    item(t('desktop.menu.help'), { do: 'help' }),
    item(t('desktop.menu.about'), { do: 'about' }),
    item(t(known.goesOn === true ? 'desktop.tray.quit-only' : 'desktop.tray.quit'), {
      do: 'quit',
    }),
  ];
}

/** Returns the state of the update if it is worth showing, and the next step. Also for the Help menu. */
export function updateEntries(update: UpdateState, t: Translate): readonly TrayEntry[] {
  const step = nextUpdateStep(update);
  const isNews = !['no-feed', 'policy', 'unchecked', 'current'].includes(update.state);
  const entries: TrayEntry[] = [];
  if (isNews) entries.push({ kind: 'line', label: updateSentence(update, t, 0) });
  if (step !== undefined) {
    const label = t(`desktop.update.menu.${step}`);
    entries.push({ kind: 'item', label, action: { do: 'update', step } });
  }
  return entries;
}

function isUp({ state }: DaemonProcess): boolean {
  return (
    state === 'running' || state === 'degraded' || state === 'attached' || state === 'starting'
  );
}

function linkWord(link: string, t: Translate): string {
  switch (link) {
    case 'connected':
    case 'connecting':
    case 'silent':
    case 'left':
    case 'paused':
      return t(`desktop.link.${link}`);
    default:
      return link;
  }
}
