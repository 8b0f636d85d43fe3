// Finds out whether a host that does not answer is dead or only slow. If it is frozen, powered off or behind a
// firewall, it neither refuses nor cuts a connection, so it looks like a host that is working on a long answer.

import { request as requestPlain, type RequestOptions } from 'node:http';
import { request as requestTls } from 'node:https';
import { errors } from 'undici';
import { sleep, systemClock } from '../../support/clock.ts';
import { classifyError } from './call-failure.ts';
import type { RegistryError } from '../result.ts';

/** After this long without any answer, the host is probed. */
const quietMs = 500;
/** A host that does not react to a probe for this long is silent. */
const probeTimeoutMs = 1000;
/**
 * Calls that do not depend on a silent host avoid it for this long, unless it answers a probe.
 */
const avoidMs = 10_000;

export interface HostWatch {
  /**
   * Returns the result of `send`, or a failure as soon as the host is found to be silent. The signal that `send` gets
   * is aborted right before, so that nothing is sent any more and `send` can say whether anything was.
   */
  attend<R extends { readonly kind: 'ok' } | RegistryError>(
    send: (silence: AbortSignal) => Promise<R>,
  ): Promise<R | RegistryError>;
  /** Ends the calls in flight, as if the host were silent. */
  abandon(reason: string): void;
  /** The failure to expect from a call now. `undefined` if the host answers, or if that is unknown. */
  readonly silence: RegistryError | undefined;
}

/**
 * Watches the host at `origin`. Its silence counts only if `findOther` finds another one that answers, which is then
 * passed to `switchTo`. Without another one, it is better to keep waiting.
 */
export function watchHost<A>(
  origin: string,
  findOther: () => Promise<A | undefined>,
  switchTo: (next: A) => void,
): HostWatch {
  const waiting = new Set<(result: RegistryError) => void>();
  let silence = new AbortController();
  let isWatched = false;
  let answeredAtMs = 0;
  let last: { readonly atMs: number; readonly result: RegistryError } | undefined;

  /** A host that was only busy is back soon. The pauses let the process end. */
  const awaitReturn = async (): Promise<void> => {
    const awaited = last;
    const isAwaited = (): boolean => last === awaited && isAvoided();
    while (isAwaited()) {
      if ((await probeHost(origin)) === 'answers') answeredAtMs = systemClock.monotonicMs();
      else await sleep(systemClock, quietMs / 2);
    }
  };
  const isAvoided = (): boolean =>
    last !== undefined &&
    answeredAtMs <= last.atMs &&
    systemClock.monotonicMs() - last.atMs < avoidMs;

  const abandon = (detail: string): RegistryError => {
    const reason = new errors.SocketError(detail);
    const result = { kind: 'failed', failure: classifyError(reason) } as const;
    const left = [...waiting];
    waiting.clear();
    silence.abort(reason);
    silence = new AbortController();
    setImmediate(() => left.forEach((fail) => fail(result)));
    return result;
  };

  const watch = async (): Promise<void> => {
    isWatched = true;
    while (waiting.size > 0) {
      const sinceMs = systemClock.monotonicMs();
      await new Promise<void>((resolve) => systemClock.after(quietMs, resolve));
      if (waiting.size === 0 || answeredAtMs > sinceMs) continue;
      const [state, next] = await Promise.all([probeHost(origin), findOther()]);
      if (state !== 'silent' || next === undefined || answeredAtMs > sinceMs) continue;
      switchTo(next);
      const result = abandon(`${origin} is silent, and another address answers`);
      last = { atMs: systemClock.monotonicMs(), result };
      void awaitReturn();
    }
    isWatched = false;
  };

  return {
    abandon,
    get silence() {
      return isAvoided() ? last?.result : undefined;
    },
    attend: (send) =>
      new Promise((resolve, reject) => {
        waiting.add(resolve);
        if (!isWatched) void watch();
        void send(silence.signal)
          .then((result) => {
            if (result.kind !== 'failed') answeredAtMs = systemClock.monotonicMs();
            resolve(result);
          }, reject)
          .finally(() => waiting.delete(resolve));
      }),
  };
}

/** Sends a probe. `gone`: the connection was refused, or there is no route to the host. */
export function probeHost(origin: string): Promise<'answers' | 'gone' | 'silent'> {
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
    const finish = (state: 'answers' | 'gone' | 'silent'): void => {
      limit.cancel();
      resolve(state);
      request.destroy();
    };
    // If this process was busy, an answer may be waiting. So read it before the host counts as silent.
    const limit = systemClock.after(probeTimeoutMs, () => setImmediate(finish, 'silent'));
    request.on('response', () => finish('answers'));
    request.on('error', (error) => {
      const { code, interrupts, sent } = classifyError(error);
      finish(code === 'unreachable' && interrupts && !sent ? 'gone' : 'answers');
    });
    request.end();
  });
}
