// Derives the tray's icon, tooltip and menu from the state, as plain data.

import type { ManagedSite, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { fleetSites, judgeFleet } from '../../proto/status/fleet.ts';
import { renderSentence, renderText, timeOfDay } from '../../proto/status/health.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
import { nextUpdateStep, updateSentence, type UpdateState } from '../../proto/ipc/update.ts';
import { statusOf } from '../../proto/status/status.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import type { StatusVerdict } from '../../proto/status/verdict.ts';
import { routeOfAction, topologyRoute, type Action } from '../../proto/status/actions.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import { managedEntries } from './managed-entries.ts';
import { pauseMenu } from './pause-menu.ts';
import { midSentence, siteEntries } from './site-entries.ts';
import { item, line, separator, submenu, type TrayEntry, type TrayIcon } from './tray-entry.ts';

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
  /** The last state that the daemon has sent, also after it has stopped. */
  readonly lastState?: State | undefined;
  readonly managed?: readonly ManagedSite[];
  /** The syncer runs on when this program is quit. */
  readonly goesOn?: boolean;
  readonly update?: UpdateState;
  readonly hasPolicyProblem?: boolean;
}

/** The page with the desktop program's own settings, its update and the policy. */
export const desktopPage = 'settings?section=desktop';

/** Returns the daemon's own sentence if it answers, otherwise the state of its process. */
export function wholeSentence({ process, state }: Known, t: Translate, nowMs: number): string {
  const clauses = state?.summary?.sentence ?? [];
  if (answers(process) && clauses.length > 0) {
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

function iconOf({ process, state }: Known, verdict: StatusVerdict | undefined): TrayIcon {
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
      if (state?.summary?.overall === 'starting') return 'starting';
      return iconsByTone[verdict?.tone ?? 'unknown'];
  }
}

const iconsByTone = {
  good: 'in-sync',
  busy: 'catching-up',
  held: 'holding',
  paused: 'paused',
  warn: 'degraded',
  silent: 'degraded',
  bad: 'degraded',
  unknown: 'unknown',
  off: 'unknown',
} as const;

export function trayView(known: Known, t: Translate, nowMs: number): TrayView {
  const { process, managed = [] } = known;
  const state = answers(process) ? known.state : undefined;
  const all = state === undefined ? [] : fleetSites(managed, state);
  const fleet = managed.length === 0 ? [] : all;
  const status = state?.summary && statusOf(state, all);
  const unmanaged = status?.sites.filter(({ name }) => !managed.some((one) => one.name === name));
  const isSite = !isWorkstation(state);
  const verdict = status?.own;
  const title =
    state === undefined || verdict === undefined
      ? processLine(known, t, nowMs)
      : t(process.isSample === true ? 'desktop.tray.sample-verdict' : 'desktop.tray.verdict', {
          site: state.identity?.cluster ?? '',
          verdict: midSentence(verdict.headline, t, nowMs),
        });
  const action = verdict?.action;
  const own = { ...item(title, { do: 'open', page: '' }), icon: iconOf(known, verdict) };
  const whole = judgeFleet(fleet);
  const ofAll = {
    ...item(renderText(whole.headline, t, nowMs), { do: 'open', page: 'all-sites' }),
    icon: iconsByTone[whole.tone],
  };
  const leading = status?.verdict === verdict || process.state === 'starting' ? own : ofAll;
  const page = topologyRoute(fleet.length > 0 || !isSite);
  const topology = item(t('ui.topology.title'), { do: 'open', page });
  const groups: readonly (readonly TrayEntry[])[] = [
    [
      ...(isSite || leading === own ? [own] : []),
      ...(action === undefined ? [] : [actionEntry(action, t)]),
      ...(isUp(process) ? [] : [item(t('desktop.tray.start'), { do: 'start' })]),
      ...(isSite ? [item(t('desktop.tray.overview'), { do: 'open', page: 'overview' })] : []),
      ...(state === undefined ? [] : [topology]),
    ],
    fleet.length === 0 ? [] : [ofAll, ...managedEntries(fleet, t, nowMs)],
    state === undefined ? lastKnownEntries(known, t) : siteEntries(unmanaged ?? [], t, nowMs),
    [
      ...(state === undefined || !isSite ? [] : pauseEntries(state, action, t)),
      ...(isUp(process) ? [stopMenu(known, t)] : []),
    ],
    programEntries(known, t),
  ];
  const menu = groups
    .filter((group) => group.length > 0)
    .flatMap((group, index) => (index === 0 ? group : [separator, ...group]));
  return { icon: leading.icon, tooltip: leading.label, menu };
}

function processLine(known: Known, t: Translate, nowMs: number): string {
  const { state, reason, sinceMs } = known.process;
  const site = known.lastState?.identity?.cluster;
  if (state !== 'stopped' || reason !== '' || site === undefined) {
    return wholeSentence(known, t, nowMs);
  }
  const verdict = t('desktop.tray.stopped-by-you', { time: timeOfDay(sinceMs, t, nowMs) });
  return t('desktop.tray.verdict', { site, verdict });
}

function actionEntry(action: Action, t: Translate): TrayEntry {
  const { site } = action;
  if (action.do === 'resume') {
    const label = site === '' ? t('desktop.tray.resume') : t('desktop.tray.resume-site', { site });
    return item(label, { do: 'resume', site });
  }
  const label = t(`health.action.${action.do}`, { short: false });
  return item(`${label} …`, { do: 'open', page: routeOfAction(action) });
}

function pauseEntries(state: State, first: Action | undefined, t: Translate): readonly TrayEntry[] {
  if (state.figures?.pausedAll === true) {
    return first?.do === 'resume' ? [] : [actionEntry({ do: 'resume', site: '' }, t)];
  }
  return [pauseMenu(t)];
}

/** The submenu states the consequence before the click that causes it. */
function stopMenu({ process, state, lastState }: Known, t: Translate): TrayEntry {
  if (process.isSample === true) return item(t('desktop.tray.end-samples'), { do: 'stop' });
  const count = state?.peers?.calls?.openHere ?? 0;
  return submenu(t('desktop.tray.stop'), [
    ...consequencesOfStop(lastState, t),
    ...(count === 0 ? [] : [{ ...line(t('desktop.tray.calls-end', { count })), isMeasured: true }]),
    separator,
    item(t('desktop.stop.stop'), { do: 'stop' }),
    item(t('desktop.tray.restart'), { do: 'restart' }),
  ]);
}

function consequencesOfStop(state: State | undefined, t: Translate): readonly TrayEntry[] {
  if (isWorkstation(state)) return [line(t('desktop.tray.sites-go-on'))];
  if (state?.identity?.oneMayFail === true) return [line(t('desktop.tray.replicas-go-on'))];
  const count = state?.figures?.foreignInstances ?? 0;
  return [
    line(t('desktop.tray.no-changes')),
    ...(count === 0 ? [] : [line(t('desktop.tray.copies-stay', { count }))]),
  ];
}

/** What remains of the last state while no daemon answers. */
function lastKnownEntries(
  { process, lastState, managed = [] }: Known,
  t: Translate,
): readonly TrayEntry[] {
  const count = Math.max(managed.length, lastState?.peers?.peers.length ?? 0);
  if (count === 0) return [];
  return [
    ...(isUp(process) ? [] : consequencesOfStop(lastState, t)),
    { ...line(t('desktop.tray.unknown-sites', { count })), icon: 'sign-unknown' },
  ];
}

function programEntries(
  { update, hasPolicyProblem, goesOn }: Known,
  t: Translate,
): readonly TrayEntry[] {
  const updates = update === undefined ? [] : updateEntries(update, t);
  const isNews = updates[0]?.kind === 'line';
  return [
    ...(hasPolicyProblem === true
      ? [item(t('desktop.tray.policy'), { do: 'open', page: desktopPage })]
      : []),
    ...(isNews ? updates : []),
    item(t('desktop.tray.settings'), { do: 'open', page: 'settings' }),
    submenu(t('desktop.tray.more-menu'), [
      item(t('desktop.menu.help'), { do: 'help' }),
      item(t('desktop.tray.copy'), { do: 'copy' }),
      ...(isNews ? [] : updates),
      item(t('desktop.menu.about'), { do: 'about' }),
    ]),
    item(t(goesOn === true ? 'desktop.tray.quit-only' : 'desktop.tray.quit'), { do: 'quit' }),
  ];
}

/** Returns the state of the update if it is worth showing, and the next step. Also for the Help menu. */
export function updateEntries(update: UpdateState, t: Translate): readonly TrayEntry[] {
  const step = nextUpdateStep(update);
  const isNews = !['no-feed', 'policy', 'unchecked', 'current'].includes(update.state);
  return [
    ...(isNews ? [line(updateSentence(update, t, 0))] : []),
    ...(step === undefined ? [] : [item(t(`desktop.update.menu.${step}`), { do: 'update', step })]),
  ];
}

function isUp({ state }: DaemonProcess): boolean {
  return (
    state === 'running' || state === 'degraded' || state === 'attached' || state === 'starting'
  );
}

function answers(process: DaemonProcess): boolean {
  return isUp(process) && process.state !== 'degraded';
}
