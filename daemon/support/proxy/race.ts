// Tries several ways to connect, in order of preference, without waiting for a silent one to time out (as in RFC 8305).

import { systemClock, type Clock } from '../clock.ts';

/** Must reject when `signal` is aborted, but leave a connection open that it has returned. */
export type Attempt<Connection> = (signal: AbortSignal) => Promise<Connection>;

export interface RaceOptions<Connection> {
  readonly signal: AbortSignal;
  /** The next attempt begins after this time, or as soon as the one before it has failed. */
  readonly headStartMs: number;
  /** Closes a connection that came second. */
  readonly discard: (connection: Connection) => void;
  readonly clock?: Pick<Clock, 'after'>;
}

export class AllFailed extends Error {
  /** In the order of the attempts, including those of nested races. */
  readonly errors: readonly NodeJS.ErrnoException[];

  constructor(errors: readonly Error[]) {
    const all = errors.flatMap((error) => (error instanceof AllFailed ? error.errors : [error]));
    super(all.map(({ message }) => message).join(', and '));
    this.errors = all;
  }
}

/** Returns the first connection that opens. Rejects with `AllFailed`. */
export async function race<Connection>(
  attempts: readonly Attempt<Connection>[],
  options: RaceOptions<Connection>,
): Promise<Connection> {
  const { headStartMs, discard, clock = systemClock } = options;
  const decided = new AbortController();
  const signal = AbortSignal.any([options.signal, decided.signal]);
  const accept = (connection: Connection): Connection => {
    if (decided.signal.aborted) discard(connection);
    decided.abort();
    return connection;
  };
  const begun: Promise<Connection>[] = [];
  const winner = Promise.withResolvers<Connection>();
  for (const attempt of attempts) {
    const running = attempt(signal).then(accept);
    const ended = running.then(winner.resolve, () => undefined);
    if (begun.push(running) === attempts.length) break;
    const turn = Promise.withResolvers<undefined>();
    const headStart = clock.after(headStartMs, () => turn.resolve(undefined));
    await Promise.race([ended, winner.promise, turn.promise]);
    headStart.cancel();
    if (signal.aborted) break;
  }
  await Promise.any(begun).catch((error: unknown) => {
    throw new AllFailed((error as AggregateError).errors as Error[]);
  });
  return winner.promise;
}
