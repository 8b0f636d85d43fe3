// Stops a syncer for good once it learns that it was dismissed (mesh/trust/dismissal.ts). Otherwise it would keep writing
// to a registry that its successor, or nobody, now looks after.

import { errorMessage } from '../../proto/error-message.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { ReplicaGuide } from '../ha/guide/guide.ts';
import type { ClosedPool } from '../mesh/trust/closed-pool.ts';
import { markDismissed } from '../store/data-dir/dismissed.ts';
import { every, type Timer } from '../support/clock.ts';
import type { ReplicaEngine } from '../sync/engine.ts';
import type { StartContext } from './start-context.ts';

/** Also the time that a hub has to pass on its own replacement. */
const checkMs = 500;
/** The registry of a removed site may be gone too. Its copies then end with their leases. */
const patienceMs = 300_000;

export function followDismissal(
  { config, clock, logger, onStop, requestExit }: StartContext,
  pool: ClosedPool,
  engine: Pick<ReplicaEngine, 'status' | 'viewed' | 'close' | 'closing'>,
  guide: Pick<ReplicaGuide, 'leaveSite'>,
): void {
  // Expelled replicas do not trust each other, so none of them leads.
  const canWithdraw = config.mode === 'single' && !isWorkstation(config);
  let progress = { left: -1, atMs: 0 };
  let timer: Timer | undefined;

  /** Returns whether nothing more can be done. */
  const withdraw = (): boolean => {
    if (engine.status().withdrawn !== true) engine.close(undefined);
    const left = engine.closing(undefined).reduce((sum, { copies }) => sum + copies + 1, 0);
    if (left !== progress.left) progress = { left, atMs: clock.monotonicMs() };
    return (engine.viewed && left === 0) || clock.monotonicMs() - progress.atMs > patienceMs;
  };

  const check = async (): Promise<void> => {
    const { dismissal: why, by = '', atMs = 0 } = pool.expulsion ?? {};
    if (why === undefined || (why === 'removed' && canWithdraw && !withdraw())) return;
    timer?.cancel();
    logger.warn({ why, by }, `${by} has taken this machine out of the pool: stopping for good`);
    try {
      markDismissed(config.dataDir, { why, by, atMs });
      if (why === 'replica') await guide.leaveSite();
    } catch (error) {
      // The next start finds the expulsion again.
      logger.error({ error: errorMessage(error) }, 'the dismissal could not be stored');
    }
    requestExit('dismissed');
  };
  const follow = (): void => {
    if (pool.expulsion?.dismissal !== undefined)
      timer ??= every(clock, checkMs, () => void check());
  };
  follow();
  const stopListening = pool.onChange(follow);
  onStop('dismissal', () => {
    stopListening();
    timer?.cancel();
  });
}
