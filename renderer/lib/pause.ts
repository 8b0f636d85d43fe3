// Pausing and resuming from wherever it is offered: one click, and one click undoes it.

import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { language } from './language.svelte.ts';
import { carryOut } from './order.ts';

type Pauser = Pick<DaemonClient, 'pause' | 'resume'>;

/** Pauses one cluster, or all (empty); `untilMs` by the daemon's clock: it goes on by itself then. */
export function pause(daemon: Pauser, cluster: string, untilMs?: number): void {
  const { t } = language;
  const order = daemon.pause({ cluster, ...(untilMs === undefined ? {} : { untilMs }) });
  void carryOut(order, t, () =>
    cluster === '' ? t('ui.pause.paused-all') : t('ui.pause.paused', { cluster }),
  );
}

/** Resumes one cluster, or all (empty). */
export function resume(daemon: Pauser, cluster: string): void {
  const { t } = language;
  void carryOut(daemon.resume({ cluster }), t, () =>
    cluster === '' ? t('ui.pause.resumed-all') : t('ui.pause.resumed', { cluster }),
  );
}
