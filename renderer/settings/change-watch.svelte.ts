// Follows a change of the configuration after it was applied, on every page: whether it takes effect, whether
// the syncer stays healthy, and how to undo it.

import { restart as restartAction } from '../../proto/actions/restart.ts';
import type { BackTo } from '../../proto/actions/settings-plan.ts';
import { rollBack } from '../../proto/actions/undo.ts';
import type { RecordedChange, ValueChange } from '../../proto/gen/syncer/control/v1/changes.ts';
import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { fingerprint } from '../../proto/rules/pairing.ts';
import { reversed } from '../../proto/rules/undo.ts';
import { perform } from '../actions/sites.ts';
import { mayEndCalls } from '../calls/dialogs.svelte.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { daemonAt, shownMachine, type Host } from '../lib/host.ts';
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
  /** The version right after it. While the configuration has it, the previous file undoes just this change. */
  version: Promise<string | undefined> = Promise.resolve(undefined);
  /** Set if a restart is watched: the values that it has brought into force, as far as they are known. */
  restarted = $state.raw<ValueChange[] | undefined>();
  /** From the order to restart until the syncer is back. At any other time, a syncer that is away has failed. */
  isRestarting = $state(false);

  /** A change has come into force, or is about to. */
  begin(effects?: RuleEffects, version?: string): void {
    this.effects = effects;
    this.version =
      version === undefined ? versionNow(daemonAt(shownMachine())) : Promise.resolve(version);
    this.restarted = undefined;
    this.isRestarting = false;
    this.before = healthNow();
    this.left = watchedSeconds;
    this.made += 1;
  }

  end(): void {
    this.before = undefined;
    this.isRestarting = false;
    this.made += 1;
  }
}

export const changeWatch = new ChangeWatch();

/** Offers Undo for a change that has come into force. */
export function watchChange(effects?: RuleEffects, version?: string): void {
  changeWatch.begin(effects, version);
  // The note with Undo is at the top of the page.
  document.querySelector('main')?.scrollTo(0, 0);
}

/** Restarts the syncer through the program that started it. Returns whether that has worked. */
export async function restart({ daemon, desktop }: Host): Promise<boolean> {
  const { t } = language;
  const isOurs = desktop !== undefined && processState.process?.state !== 'attached';
  // Calls through the pool survive a restart within the daemon's process, but not one by the desktop program.
  if (isOurs && !(await mayEndCalls(t('ui.watch.restart')))) return false;
  const [waiting, last] = await Promise.all([
    valuesBack(daemon, 'running'),
    valuesBack(daemon, 'previous'),
  ]);
  changeWatch.begin(undefined, fingerprint(waiting) === fingerprint(last) ? undefined : '');
  changeWatch.restarted = reversed(waiting).map((value) => ({ ...value, wasDefault: false }));
  changeWatch.isRestarting = true;
  await changeWatch.version;
  const done = await (isOurs
    ? carryOut(desktop.restart({}), t, () => t('ui.watch.restarting'))
    : perform(restartAction(), daemon));
  if (!done) changeWatch.end();
  return done;
}

export interface EarlierChange {
  readonly change: RecordedChange;
  readonly node: string | undefined;
}

/** Undoes the watched change. If another one has followed, it returns the watched one, whose undo needs a plan. */
export async function undoWatched(host: Host): Promise<EarlierChange | undefined> {
  const { daemon } = host;
  const { restarted } = changeWatch;
  const [version = '', present = version] = [await changeWatch.version, await versionNow(daemon)];
  if (version !== '' && version === present) {
    if (!(await perform(rollBack(version), daemon))) return undefined;
    if (restarted !== undefined) await restart(host);
    changeWatch.end();
    return undefined;
  }
  if (restarted !== undefined) {
    const change = { id: '', source: 'request', values: restarted, valueCount: restarted.length };
    return { change: { ...change, version: '' }, node: undefined };
  }
  const filter = { cluster: '', service: '', instance: '', action: 'configured', limit: 100 };
  const { entries = [] } = (await daemon.activity(filter).catch(() => undefined)) ?? {};
  const { change, node } = entries.find((one) => version && one.change?.version === version) ?? {};
  if (change !== undefined) return { change, node };
  changeWatch.end();
  router.go('activity');
  toasts.failed(language.t('ui.watch.not-last'), language.t('ui.watch.not-last-remedy'));
  return undefined;
}

/** What a rollback would change. Empty if the daemon does not say. */
function valuesBack(daemon: DaemonClient, backTo: BackTo): Promise<ValueChange[]> {
  return daemon.validateConfig({ changes: [], backTo, withValues: true }).then(
    ({ values }) => values,
    () => [],
  );
}

/** `undefined` while the daemon does not answer. */
function versionNow(daemon: DaemonClient): Promise<string | undefined> {
  return daemon.config({}).then(
    ({ version }) => version,
    () => undefined,
  );
}
