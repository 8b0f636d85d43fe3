// Waits for a daemon that may be restarting.

import type { VersionResponse } from '../gen/syncer/control/v1/control.ts';

export interface Waiting {
  readonly interrupt?: AbortSignal;
  readonly clock?: { monotonicMs(): number };
}

const restartTimeoutMs = 60_000;
const intervalMs = 250;

/** Asks until there is an answer. Returns `undefined` after the time, or after an interrupt. */
export async function waitForDaemon<Answer>(
  { interrupt, clock = { monotonicMs: () => performance.now() } }: Waiting,
  ask: () => Promise<Answer | undefined>,
  withinMs = restartTimeoutMs,
): Promise<Answer | undefined> {
  const untilMs = clock.monotonicMs() + withinMs;
  while (interrupt?.aborted !== true && clock.monotonicMs() < untilMs) {
    // Requests fail while the daemon is away.
    const answer = await ask().catch(() => undefined);
    if (answer !== undefined) return answer;
    await new Promise((resolve) => setTimeout(resolve, intervalMs));
  }
  return undefined;
}

interface Restarting extends Waiting {
  readonly daemon: { version(request: object): Promise<VersionResponse> };
}

/** Sends a request after which the daemon restarts, unless `restarts` denies that for its answer. */
export async function throughRestart<Answer>(
  site: Restarting,
  send: () => Promise<Answer>,
  restarts: (answer: Answer) => boolean = () => true,
): Promise<{ readonly answer: Answer; readonly isBack: boolean }> {
  const startOf = async (): Promise<number> => (await site.daemon.version({})).startedMs;
  const beforeMs = await startOf();
  const answer = await send();
  const isNew = async () => (await startOf()) !== beforeMs || undefined;
  return { answer, isBack: !restarts(answer) || (await waitForDaemon(site, isNew)) === true };
}
