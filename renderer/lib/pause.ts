// Pausing and resuming from wherever it is offered.

import type { pauseChoices, PauseDirection } from '../../proto/control/pause-choices.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { daemonState } from './daemon-state.svelte.ts';
import { language } from './language.svelte.ts';
import { carryOut } from './order.ts';

type Pauser = Pick<DaemonClient, 'pause' | 'resume'>;

/** Pauses one cluster, or all (empty); `untilMs` by the daemon's clock: it goes on by itself then. */
export function pause(
  daemon: Pauser,
  site: string,
  untilMs?: number,
  direction?: PauseDirection,
): void {
  const { t } = language;
  const order = daemon.pause({
    cluster: site,
    ...(untilMs === undefined ? {} : { untilMs }),
    ...(direction && { direction }),
  });
  void carryOut(order, t, ({ exportPaused }) =>
    t('health.pause.effect', { direction: exportPaused === true ? 'both' : 'import' }),
  );
}

/** Resumes one cluster, or all (empty). */
export function resume(daemon: Pauser, site: string): void {
  const { t } = language;
  void carryOut(daemon.resume({ cluster: site }), t, () =>
    site === '' ? t('ui.pause.resumed-all') : t('ui.pause.resumed', { cluster: site }),
  );
}

/** Begins one of `pauseChoices`, whose ends are by this machine's clock. */
export function pauseAsChosen(
  daemon: Pauser,
  site: string,
  { direction, untilMs }: Omit<(typeof pauseChoices)[number], 'end'>,
): void {
  const endMs = untilMs();
  pause(daemon, site, endMs === undefined ? undefined : endMs + daemonState.offsetMs, direction);
}
