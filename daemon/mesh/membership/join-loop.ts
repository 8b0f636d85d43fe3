// Keeps this member in the pool: tries the join addresses until one answers, again whenever it finds itself alone,
// and never gives up.

import { errorMessage } from '../../../proto/error-message.ts';
import { describeError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { GossipPool, JoinFailure, JoinResult } from '../gossip/pool.ts';
import { backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { hostPort } from '../../support/address.ts';
import { createRpcJoin, type AskGossipAddress } from './rpc-join.ts';

/** The state of joining, for health and status. */
export interface JoinState {
  readonly addresses: readonly string[];
  /** `alone` if no address was given; `joining` until one has answered. */
  readonly state: 'alone' | 'joining' | 'joined';
  readonly attempts: number;
  /** Of the last try, per address. */
  readonly failures: readonly JoinFailure[];
}

export interface JoinLoop {
  readonly state: JoinState;
  start(): void;
  stop(): void;
}

/** Maximum back-off between two attempts, and so the delay until a returning peer is found. */
const maxWaitMs = 30_000;
/** How often a member that has joined checks that it is not alone. */
const checkIntervalMs = 15_000;
/**
 * How often join addresses are contacted that no member has. Gossip forgets whom it has not heard for a day, so after a
 * longer outage two halves of a pool would never meet again. It may also be a name, or an address before a NAT.
 */
const unknownMs = 600_000;

const english = createTranslator('en');

/** Returns the join loop of one pool. `changed` is called after every try. */
export function createJoinLoop(
  pool: Pick<GossipPool, 'node' | 'members' | 'join'>,
  addresses: readonly string[],
  options: {
    readonly clock: Clock;
    readonly random: Random;
    readonly logger: Logger;
    readonly changed: () => void;
    /** Returns what to try if `addresses` have led to nobody. Failures there are not reported. */
    readonly otherAddresses?: () => readonly string[];
    readonly askGossipAddress: AskGossipAddress;
  },
): JoinLoop {
  const joiner = createRpcJoin(pool, options.askGossipAddress, options.logger);
  const waits = backoff({ initialMs: 500, maxMs: maxWaitMs, factor: 2 }, options.random);
  let state: JoinState = {
    addresses,
    state: addresses.length === 0 ? 'alone' : 'joining',
    attempts: 0,
    failures: [],
  };
  let timer: Timer | undefined;
  let stopped = false;
  let contactedMs = options.clock.monotonicMs();

  const hasCompany = (): boolean =>
    pool.members().some(({ name, status }) => name !== pool.node && status === 'alive');

  const next = (delayMs: number): void => {
    if (!stopped) timer = options.clock.after(delayMs, () => void check());
  };

  const check = async (): Promise<void> => {
    if (hasCompany()) {
      if (state.state !== 'joined') publish({ ...state, state: 'joined', failures: [] });
      waits.reset();
      await callBack();
      next(checkIntervalMs * (0.8 + 0.4 * options.random.next()));
      return;
    }
    await tryOnce();
    const others = hasCompany() ? [] : (options.otherAddresses?.() ?? []);
    if (others.length > 0) await pool.join(others).catch(() => undefined);
    next(state.state === 'joined' ? checkIntervalMs : waits.nextMs());
  };

  /**
   * A join address that left may be back without knowing anybody: the first member of a pool joins no one, and gossip
   * only asks members that failed. While it is really gone, the connection is simply refused.
   */
  const callBack = async (): Promise<void> => {
    const nowMs = options.clock.monotonicMs();
    const isDue = nowMs - contactedMs >= unknownMs;
    if (isDue) contactedMs = nowMs;
    const known = new Map(
      pool.members().map(({ address, port, status }) => [hostPort(address, port), status]),
    );
    const gone = addresses.filter((address) => {
      const status = known.get(joiner.gossipAddressOf(address));
      return status === 'left' || (isDue && status === undefined);
    });
    if (gone.length > 0) await joiner.join(gone).catch(() => undefined);
  };

  const tryOnce = async (): Promise<void> => {
    const before = state;
    const result = await joinOrReason();
    // Joining itself succeeds, too, but finds nobody (a tutorial may start its first node like this).
    const joined = result.joined > 0 && (hasCompany() || result.failures.length === 0);
    publish({
      addresses,
      state: joined ? 'joined' : 'joining',
      attempts: before.attempts + 1,
      failures: result.failures,
    });
    for (const failure of result.failures) report(failure, before.failures);
  };

  /** An engine that cannot join now, for example while it restarts, counts as a failure. */
  const joinOrReason = async (): Promise<JoinResult> => {
    try {
      return await joiner.join(addresses);
    } catch (error) {
      const detail = errorMessage(error);
      const failures = addresses.map(
        (address) => ({ address, reason: 'unreachable', detail }) as const,
      );
      return { joined: 0, failures };
    }
  };

  const report = (failure: JoinFailure, before: readonly JoinFailure[]): void => {
    const known = before.some(
      (old) => old.address === failure.address && old.reason === failure.reason,
    );
    const level = known ? 'debug' : 'warn';
    const { address, reason, detail } = failure;
    const error = { code: `join.${reason}`, parameters: { address, detail } } as const;
    const { text, remedy } = describeError(error, english);
    options.logger[level]({ ...failure }, `cannot join ${address}: ${text} ${remedy}`);
  };

  const publish = (changed: JoinState): void => {
    state = changed;
    options.changed();
  };

  return {
    get state() {
      return state;
    },
    start() {
      if (addresses.length > 0) void check();
    },
    stop() {
      stopped = true;
      timer?.cancel();
    },
  };
}
