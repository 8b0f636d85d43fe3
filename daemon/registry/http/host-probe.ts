// Finds out whether a host that does not answer is dead or only slow. If it is frozen, powered off or behind a
// firewall, it neither refuses nor cuts a connection, so it looks like a host that is working on a long answer.

import { request as requestPlain, type RequestOptions } from 'node:http';
import { request as requestTls } from 'node:https';
import { errors } from 'undici';
import { systemClock } from '../../support/clock.ts';
import { classifyError } from './call-failure.ts';
import type { RegistryError } from '../result.ts';

/** After this long without any answer, the host is asked whether it lives. A lower value asks busy hosts more often. */
const quietMs = 500;
/** A host that shows nothing for this long is silent. A higher value keeps callers waiting for one that is gone. */
const signMs = 1000;
/**
 * Calls that do not depend on a silent host avoid it for this long. With a lower value, they wait for it more often.
 */
const aloneMs = 10_000;

export interface HostWatch {
  /**
   * Returns what `send` gives, or a failure as soon as the host is found to be silent. The signal that `send` gets
   * is aborted right before, so that nothing is sent any more and `send` can say whether anything was.
   */
  attend<R extends { readonly kind: 'ok' } | RegistryError>(
    send: (silence: AbortSignal) => Promise<R>,
  ): Promise<R | RegistryError>;
  /** The failure to expect from a call now. `undefined` if the host answers, or if that is unknown. */
  readonly silence: RegistryError | undefined;
}

/**
 * Watches the host at `origin`. Its silence counts only if `instead` finds another one that answers, which is then
 * passed to `leave`. Without another one, it is better to keep waiting.
 */
export function watchHost<A>(
  origin: string,
  instead: () => Promise<A | undefined>,
  leave: (next: A) => void,
): HostWatch {
  const waiting = new Set<(given: RegistryError) => void>();
  let silence = new AbortController();
  let isWatched = false;
  let heardMs = 0;
  let last: { readonly atMs: number; readonly given: RegistryError } | undefined;

  const watch = async (): Promise<void> => {
    isWatched = true;
    while (waiting.size > 0) {
      const sinceMs = systemClock.monotonicMs();
      await new Promise<void>((resolve) => systemClock.after(quietMs, resolve));
      if (waiting.size === 0 || heardMs > sinceMs) continue;
      const [sign, next] = await Promise.all([signOf(origin), instead()]);
      if (sign !== 'silent' || next === undefined || heardMs > sinceMs) continue;
      const reason = new errors.SocketError(`${origin} is silent, and another address answers`);
      const left = [...waiting];
      waiting.clear();
      leave(next);
      silence.abort(reason);
      silence = new AbortController();
      const given = { kind: 'failed', failure: classifyError(reason) } as const;
      last = { atMs: systemClock.monotonicMs(), given };
      setImmediate(() => left.forEach((giveUp) => giveUp(given)));
    }
    isWatched = false;
  };

  return {
    get silence() {
      const sinceMs = last?.atMs ?? -Infinity;
      const isOver = heardMs > sinceMs || systemClock.monotonicMs() - sinceMs >= aloneMs;
      return isOver ? undefined : last?.given;
    },
    attend: (send) =>
      new Promise((resolve, reject) => {
        waiting.add(resolve);
        if (!isWatched) void watch();
        void send(silence.signal)
          .then((given) => {
            if (given.kind !== 'failed') heardMs = systemClock.monotonicMs();
            resolve(given);
          }, reject)
          .finally(() => waiting.delete(resolve));
      }),
  };
}

/** Asks `origin` for nothing but an answer. `gone`: it was refused, or there is no way to the host. */
export function signOf(origin: string): Promise<'answers' | 'gone' | 'silent'> {
  return new Promise((resolve) => {
    const { protocol, hostname, port } = new URL(origin);
    // `OPTIONS *` needs no rights. The certificate does not matter, because nothing secret is sent and no content is
    // read.
    const options: RequestOptions & { rejectUnauthorized: boolean } = {
      method: 'OPTIONS',
      path: '*',
      hostname: hostname.replace(/^\[|\]$/g, ''),
      port,
      agent: false,
      rejectUnauthorized: false,
    };
    const request = (protocol === 'https:' ? requestTls : requestPlain)(options);
    const tell = (sign: 'answers' | 'gone' | 'silent'): void => {
      limit.cancel();
      resolve(sign);
      request.destroy();
    };
    // If this process was busy, an answer may be waiting. So read it before the host counts as silent.
    const limit = systemClock.after(signMs, () => setImmediate(tell, 'silent'));
    request.on('response', () => tell('answers'));
    request.on('error', (error) => {
      const { code, interrupts, sent } = classifyError(error);
      tell(code === 'unreachable' && interrupts && !sent ? 'gone' : 'answers');
    });
    request.end();
  });
}
