// A leader that gets no usable answer from its registry hands over to a replica that does. Otherwise the leases
// of all copies would expire while the others are idle. It asks them over gossip first, so that the
// next leader does reach the registry.

import type { ReplicaQueries } from '../../mesh/replica-queries.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import { every, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { isAway } from '../../sync/local/condition.ts';

export interface RegistryHealthOptions {
  readonly queries: ReplicaQueries;
  /** Whether the registry serves this replica (`isServed`). */
  readonly reaches: () => boolean;
  readonly leads: () => boolean;
  /** Whether no leader is known. Then the others are asked too, so that the reason can be shown. */
  readonly nobodyLeads: () => boolean;
  /** Names of the other live replicas. */
  readonly others: () => readonly string[];
  readonly handOver: () => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const query = 'syncer-registry-reach';
const queryTimeoutMs = 1_500;
const checkIntervalMs = 500;
/**
 * How long the registry must be away before the leader looks for another one. A higher value
 * tolerates longer restarts of the registry, but it must stay far below the shortest lease of a
 * copy (30 s).
 */
const awayTimeoutMs = 3_000;
/** How long to wait before the others are asked again. */
const retryMs = 5_000;
const yes = 'reached';

/**
 * Whether a replica with this condition of its registry can serve the site. Each may use another server or login, and
 * one that is refused, or gets only errors, cannot renew leases either.
 */
export function isServed(condition: RegistryCondition | undefined): boolean {
  return condition !== undefined && !isAway(condition);
}

export interface RegistryHealth {
  /** Whether the registry answered the others when they were last asked. */
  readonly others: ReadonlyMap<string, boolean>;
}

/** Watches until `signal` aborts, and answers the same question of other replicas. */
export function watchRegistryHealth(
  options: RegistryHealthOptions,
  signal: AbortSignal,
): RegistryHealth {
  const { queries, clock, logger } = options;
  let awaySinceMs: number | undefined;
  let askFromMs = 0;
  const answers = new Map<string, boolean>();

  queries.answer(query, ({ from }) =>
    options.others().includes(from) ? Buffer.from(options.reaches() ? yes : 'away') : undefined,
  );

  const offer = async (): Promise<void> => {
    const filterNodes = options.others();
    if (filterNodes.length === 0) return;
    const { responses } = await queries.query(query, new Uint8Array(), {
      timeoutMs: queryTimeoutMs,
      filterNodes,
    });
    answers.clear();
    for (const { from, payload } of responses) {
      answers.set(from, Buffer.from(payload).toString() === yes);
    }
    const better = responses.find(({ from }) => answers.get(from) === true);
    if (better === undefined || !options.leads() || options.reaches()) return;
    logger.warn(
      { replica: better.from },
      `the registry does not answer this leader, and answers ${better.from}: the lead is handed over`,
    );
    await options.handOver();
  };

  const check = (): void => {
    const nowMs = clock.monotonicMs();
    if (options.reaches() || !(options.leads() || options.nobodyLeads())) awaySinceMs = undefined;
    else awaySinceMs ??= nowMs;
    if (awaySinceMs !== undefined && nowMs - awaySinceMs >= awayTimeoutMs && nowMs >= askFromMs) {
      askFromMs = nowMs + retryMs;
      offer().catch((error: unknown) => {
        logger.debug(
          { error: String(error) },
          'could not ask the other replicas whether the registry answers',
        );
      });
    }
  };
  const timer = every(clock, checkIntervalMs, check);
  signal.addEventListener('abort', () => timer.cancel());
  check();
  return { others: answers };
}
