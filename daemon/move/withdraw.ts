// Removes all copies from one of the two registries, and waits until they are gone.

import { isAway } from '../../proto/status/registry-away.ts';
import type { MoveRun } from './run.ts';
import type { SecondDaemon } from './second-daemon.ts';

/** Copies that cannot be removed must not hold up the rest. They expire with their leases. */
const progressTimeoutMs = 30_000;

export function ownRegistryReason({ parts }: MoveRun): string | undefined {
  const { condition } = parts.engine.status();
  return condition.state === 'unknown' ? condition.reason : undefined;
}

export function withdrawHere(run: MoveRun): Promise<void> {
  const { engine, closeSite } = run.parts;
  if (engine.status().withdrawn !== true) closeSite(undefined, false);
  return drain(run, () => leftOf(ownRegistryReason(run), engine.closing(undefined)));
}

export async function withdrawAtSecond(run: MoveRun, second: SecondDaemon): Promise<void> {
  let action = 'close';
  await drain(run, async () => {
    const state = await second.state();
    if (state === undefined) return second.health.problem === undefined ? Infinity : 0;
    try {
      const left = await second.ask((client) => client.call('closeSite', { cluster: '', action }));
      action = 'plan';
      return leftOf(state.registry?.reason, left.services);
    } catch {
      // It has ended meanwhile, which the next round finds out.
      return Infinity;
    }
  });
}

function leftOf(reason: string | undefined, services: readonly { copies: number }[]): number {
  if (isAway(reason)) return 0;
  if (reason === 'starting') return Infinity;
  return services.reduce((sum, { copies }) => sum + copies, services.length);
}

/** `leftNow` counts copies and services, and is infinite while that is not known. */
async function drain(run: MoveRun, leftNow: () => number | Promise<number>): Promise<void> {
  for (let left = await leftNow(); left > 0;) {
    const before = left;
    if (await run.until(async () => (left = await leftNow()) < before, progressTimeoutMs)) {
      if (left > 0) await run.wait();
    } else {
      run.logger.warn({ left }, 'some copies could not be removed, and expire with their leases');
      return;
    }
  }
}
