// Follows a change of the configuration after it was applied, on every page: whether it takes effect, whether
// the syncer stays healthy, and how to undo it.

import { restart as restartAction } from '../../proto/actions/restart.ts';
import type { SettingsResult } from '../../proto/actions/settings.ts';
import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import { perform } from '../actions/sites.ts';
import { mayEndCalls } from '../calls/dialogs.svelte.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import type { Host } from '../lib/host.ts';
import { language } from '../lib/language.svelte.ts';
import { carryOut } from '../lib/order.ts';
import { processState } from '../lib/process-state.svelte.ts';
import { router } from '../lib/router.svelte.ts';
import { toasts } from '../lib/toasts.svelte.ts';
import { healthOf, type Health } from './change-verdict.ts';

/** How long a change is watched. */
export const watchedSeconds = 30;

/** Reads reactive state. */
export function healthNow(): Health {
  return healthOf(daemonState.connection.state === 'connected' ? daemonState.state : undefined);
}

class ChangeWatch {
  /** Grows with each change, so that pages read the configuration again. */
  made = $state(0);
  /** The problems before the watched change; undefined if none is watched. */
  before = $state.raw<Health | undefined>();
  /** Seconds left to watch it, on whichever page. */
  left = $state(0);
  /** Its plan, if it is a change of rules. */
  effects = $state.raw<RuleEffects | undefined>();
  /** The version of the configuration right after it, once that has been read. */
  version: string | undefined;
  /** The last change from the page of settings, which further syncers of the site may have got. */
  applied: SettingsResult | undefined;

  /** A change has come into force, or is about to. */
  begin(effects?: RuleEffects): void {
    this.effects = effects;
    this.version = undefined;
    this.before = healthNow();
    this.left = watchedSeconds;
    this.made += 1;
  }

  end(): void {
    this.before = undefined;
    this.made += 1;
  }
}

export const changeWatch = new ChangeWatch();

/** Offers Undo for a change that has come into force. */
export function watchChange(effects?: RuleEffects): void {
  changeWatch.begin(effects);
  // The note with Undo is at the top of the page.
  document.querySelector('main')?.scrollTo(0, 0);
}

/** Restarts the syncer through the program that started it. Returns whether that has worked. */
export async function restart({ daemon, desktop }: Host): Promise<boolean> {
  const { t } = language;
  const isOurs = desktop !== undefined && processState.process?.state !== 'attached';
  // Calls through the pool survive a restart within the daemon's process, but not one by the desktop program.
  if (isOurs && !(await mayEndCalls(t('ui.watch.restart')))) return false;
  changeWatch.begin();
  const done = await (isOurs
    ? carryOut(desktop.restart({}), t, () => t('ui.watch.restarting'))
    : perform(restartAction(), daemon));
  if (!done) changeWatch.end();
  return done;
}

/** Undoes the last change, and restarts the syncer if necessary. */
export async function goBack(host: Host): Promise<void> {
  const { daemon } = host;
  const { t } = language;
  const outcome = { needsRestart: false };
  const order = daemon.config({}).then(async ({ version }) => {
    const { restartKeys } = await daemon.rollBackConfig({ expectedVersion: version });
    for (const one of changeWatch.applied?.version === version ? changeWatch.applied.replicas : [])
      await one.daemon.rollBackConfig({ expectedVersion: one.version });
    outcome.needsRestart = restartKeys.length > 0;
  });
  const done = await carryOut(order, t, () => t('ui.watch.rolled-back'));
  if (done && outcome.needsRestart) await restart(host);
  if (done) changeWatch.end();
}

/** The same for the watched change. If another one has followed, only the history can undo the right one. */
export async function undoWatched(host: Host): Promise<void> {
  const [watched, present] = [changeWatch.version, await versionNow(host)];
  if (watched === undefined || present === undefined || watched === present) {
    await goBack(host);
    return;
  }
  toasts.failed(language.t('ui.watch.not-last'), language.t('ui.watch.not-last-remedy'));
  changeWatch.end();
  router.go('activity');
}

/** `undefined` while the daemon does not answer. */
export function versionNow({ daemon }: Host): Promise<string | undefined> {
  return daemon.config({}).then(
    ({ version }) => version,
    () => undefined,
  );
}
