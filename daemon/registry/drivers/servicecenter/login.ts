// The token of a server that requires a login (RBAC). A refused login counts against every program
// of this machine: after three, 1.4.8 locks out its address for an hour, and 2.x locks out the
// account there for 15 minutes.

import type { Answer } from '../../http/answer.ts';
import { TokenCache, tokenIn, type LoggedIn } from '../../http/login.ts';
import { badAnswer } from '../../result.ts';
import type { Credentials } from './options.ts';

const minuteMs = 60_000;
/** The longest lifetime that a server gives to a token. It is longer than a lockout. */
const lifetime = { asked: '24h', renewAfterMs: 12 * 60 * minuteMs };
/**
 * Pauses after a refused login. A server forgets one refusal per hour, so that these never add up
 * to three.
 */
const pauseMs = { first: 61 * minuteMs, longest: 24 * 60 * minuteMs };
/** Pause while somebody's failures lock us out (403). Attempts do not count during this time. */
const shutOutMs = 16 * minuteMs;

/** `login` posts the JSON of an account to `/v4/token`. */
export function createLogin(
  credentials: Credentials,
  nowMs: () => number,
  login: (body: string) => Promise<Answer>,
): TokenCache {
  let nextPauseMs = pauseMs.first;
  /**
   * Keeps a token as long as the server accepts it, because it is better than none. The server
   * reports when it has expired.
   */
  const held = (token: string | undefined, renewMs: number): LoggedIn => ({
    token,
    renewMs,
    lastsMs: Infinity,
  });

  const fromLogin = async (account: object): Promise<LoggedIn> => {
    const answer = await login(JSON.stringify({ ...account, tokenExpirationTime: lifetime.asked }));
    if (answer.kind === 'ok') {
      const token = (answer.body as { token?: unknown } | undefined)?.token;
      if (typeof token !== 'string' || token === '') {
        return { error: badAnswer('login without a token in its answer'), pauseMs: 0 };
      }
      nextPauseMs = pauseMs.first;
      return held(token, lifetime.renewAfterMs);
    }
    if (answer.kind === 'failed' || answer.status >= 500 || answer.status === 429) {
      return { error: answer, pauseMs: 0 };
    }
    // The server has no logins.
    if (answer.status === 404) return held(undefined, minuteMs);
    const waitMs = answer.status === 403 ? shutOutMs : nextPauseMs;
    if (answer.status !== 403) nextPauseMs = Math.min(pauseMs.longest, nextPauseMs * 2);
    const message =
      `login refused: ${answer.message}; the next one follows in ${Math.round(waitMs / minuteMs)} min ` +
      'or after a restart, because more would lock every program of this machine out';
    return { error: { ...answer, message }, pauseMs: waitMs };
  };

  return new TokenCache(async () => {
    if ('token' in credentials) return held(credentials.token, Infinity);
    return 'tokenFile' in credentials
      ? tokenIn(credentials.tokenFile, true)
      : fromLogin(credentials);
  }, nowMs);
}
