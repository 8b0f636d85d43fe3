// What the search can do, as far as the role of its user and the state of the site allow.

import { pauseChoices } from '../../proto/control/pause-choices.ts';
import type { ControlMethod } from '../../proto/control/requests.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { topologyRoute } from '../../proto/status/actions.ts';
import { isLimited } from '../../proto/status/limited.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { callDialogs } from '../calls/dialogs.svelte.ts';
import { callsActions } from '../calls/view.ts';
import { access } from '../lib/access.svelte.ts';
import { canSend } from '../lib/can-send.ts';
import { openHelp } from '../lib/help.ts';
import type { Host } from '../lib/host.ts';
import { language } from '../lib/language.svelte.ts';
import { pause, resume } from '../actions/pause.ts';
import { preferences, themes } from '../lib/preferences.svelte.ts';
import { router, type Page, type Route } from '../lib/router.svelte.ts';
import { machineDialogs, machineMethods, machineVerbs } from '../machines/dialogs.svelte.ts';
import { english } from '../settings/search.ts';
import type { Result } from './ranking.ts';
import { target } from '../lib/target.ts';
import { hasAllSites, isOffered } from '../shell/navigation.ts';

/** Actions that begin on a page, each with the request that it needs. */
const onPages: readonly (readonly [string, ControlMethod | undefined, Page, Route['query']?])[] = [
  ['invite', 'invite', 'clusters', { do: 'invite' }],
  ['add-machine', 'invite', 'clusters', { do: 'add-machine' }],
  ['diagnose', 'runDiagnostics', 'diagnostics'],
  ['bundle', undefined, 'diagnostics', { do: 'bundle' }],
  ['rules', 'applyRules', 'rules'],
  ['removals', 'approve', 'held'],
  ['move', 'startMove', 'move'],
  ['replicas', 'transferLeader', 'replicas'],
  ['token', 'createToken', 'settings', { section: 'people' }],
];

export function actionsOf(host: Host, state: State | undefined): readonly Result[] {
  const opening = onPages
    .filter(([, method, page]) => isOffered(page) && (method === undefined || isPossible(method)))
    .filter(([, method]) => method !== 'invite' || state?.pool?.standing !== 'own')
    .filter(([name]) => name !== 'invite' || !isLimited(state))
    .map(([name, , page, query]) =>
      action(name, language.t(`ui.search.do.${name}` as MessageKey), () => router.go(page, query)),
    );
  return [
    ...opening,
    ...machines(state),
    action('topology', language.t('ui.search.do.topology'), () => {
      location.hash = `#/${topologyRoute(target === undefined && hasAllSites())}`;
    }),
    action('help', language.t('desktop.menu.help'), () => openHelp(host)),
    ...appearance(),
    ...(isOffered('services') ? [...pauses(host, state), ...calls(state)] : []),
  ];
}

function machines(state: State | undefined): readonly Result[] {
  if (state?.pool?.standing !== 'closed') return [];
  return machineVerbs
    .filter((verb) => isPossible(machineMethods[verb]))
    .map((verb) =>
      action(`${verb}-machine`, `${language.t(`action.${verb}.title`)} …`, () => {
        machineDialogs.open = { verb };
      }),
    );
}

function appearance(): readonly Result[] {
  const { t, locale } = language;
  const other = locale === 'en' ? 'zh-CN' : 'en';
  const ofThemes = themes.map((theme) =>
    action(theme, t('ui.search.do.theme', { theme }), () => preferences.setTheme(theme)),
  );
  const label = t('ui.search.do.language', { language: t(`ui.language.${other}`) });
  const ofLanguage = action(other, label, () => preferences.setLanguage(other));
  return [
    ...(preferences.locked.theme === undefined ? ofThemes : []),
    ...(preferences.locked.language === undefined ? [ofLanguage] : []),
  ];
}

function pauses({ daemon }: Host, state: State | undefined): readonly Result[] {
  if (state === undefined || !isPossible('pause')) return [];
  const { t } = language;
  const all = { cluster: '', paused: state.figures?.pausedAll === true };
  // A pause of all sites only ends for all.
  const peers = all.paused
    ? []
    : (state.peers?.peers.filter(({ unheard }) => unheard !== true) ?? []);
  return [all, ...peers]
    .flatMap(({ cluster: site, paused }) => {
      const values = { site, all: site === '' };
      if (paused)
        return action('resume', t('ui.search.do.resume', values), () => resume(daemon, site));
      return pauseChoices.map(({ direction, end, untilMs }) => {
        const choice = t('health.pause.choice', { direction, end });
        const start = (): void => pause(daemon, { name: site, direction, untilMs: untilMs() });
        const hint = t('health.pause.hint', { direction });
        return { ...action('pause', t('ui.search.do.pause', { ...values, choice }), start), hint };
      });
    })
    .map((result) => Object.assign(result, { needsWholeWord: true }));
}

function calls(state: State | undefined): readonly Result[] {
  if (!isPossible('changeCalls')) return [];
  return (state?.peers?.peers ?? []).flatMap(({ cluster: site }) =>
    callsActions(state, site).map((verb) => {
      const change = { action: verb, site };
      const label = `${language.t('ui.calls.change', change)} …`;
      const result = action('calls', label, () => (callDialogs.change = change));
      return Object.assign(result, { needsWholeWord: true });
    }),
  );
}

function isPossible(method: ControlMethod): boolean {
  return access.may(method) && canSend(method);
}

function action(name: string, label: string, choose: () => void): Result {
  const key = `ui.search.words.${name}` as MessageKey;
  const names = [language.t(key), english(key)].flatMap((words) => words.split(/, |、/));
  return { kind: 'action', label, names, choose };
}
