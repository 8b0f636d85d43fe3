// Keeps a login token for each server (docs/protocols/nacos.md, "Login"). registry/http/login.ts decides when to
// log in.

import type { Answer } from '../../http/answer.ts';
import { TokenCache, type LoggedIn, type Login } from '../../http/login.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { NacosAddress, NacosSettings } from './options.ts';

/**
 * A token is renewed when this share of its lifetime is left.
 */
const renewedAtShare = 0.2;
/**
 * After a rejected login, the driver waits for the first of these times. It doubles the pause after
 * each further rejection, up to the second.
 */
const [firstPauseMs, maxPauseMs] = [2_000, 60_000];
/** If a call is rejected with a newer token, it lacks a permission, and another login would not help. */
const freshMs = 10_000;

export interface ServerTokens {
  get(address: NacosAddress): Promise<Login>;
  /** Called when the server rejected the token. Returns false if another login would not help. */
  forget(address: NacosAddress, token: string): boolean;
}

/** `login` sends the form of a login to a server. */
export function createServerTokens(
  credentials: NacosSettings['credentials'],
  login: (address: NacosAddress, form: URLSearchParams) => Promise<Answer>,
): ServerTokens {
  const servers = new Map<string, TokenCache>();
  /** When a rejected token last caused another login. */
  const forgottenMs = new Map<string, number>();

  const cacheOf = (address: NacosAddress, name: string, password: string): TokenCache => {
    let nextPauseMs = firstPauseMs;
    const logIn = async (): Promise<LoggedIn> => {
      const answer = await login(address, new URLSearchParams({ username: name, password }));
      const { accessToken, tokenTtl } = (answer.kind === 'ok' ? (answer.body ?? {}) : {}) as {
        readonly accessToken?: unknown;
        readonly tokenTtl?: unknown;
      };
      if (typeof accessToken === 'string' && accessToken !== '') {
        nextPauseMs = firstPauseMs;
        const lastsMs = 1_000 * (typeof tokenTtl === 'number' && tokenTtl > 0 ? tokenTtl : 60);
        return { token: accessToken, lastsMs, renewMs: lastsMs * (1 - renewedAtShare) };
      }
      const isSilent = answer.kind === 'failed' && answer.failure.code !== 'bad-answer';
      const pauseMs = isSilent ? 0 : nextPauseMs;
      if (!isSilent) nextPauseMs = Math.min(maxPauseMs, 2 * pauseMs);
      return { error: loginError(answer, name), pauseMs };
    };
    return new TokenCache(logIn, () => performance.now());
  };

  return {
    async get(address) {
      if (credentials === undefined) return { kind: 'token', value: undefined };
      const { name, password } = credentials;
      const cache = servers.get(address.origin) ?? cacheOf(address, name, password);
      servers.set(address.origin, cache);
      return cache.get();
    },
    forget({ origin }, token) {
      const cache = servers.get(origin);
      // There is another token by now, or a login is under way.
      if (cache?.holds(token) !== true) return true;
      const nowMs = performance.now();
      if (nowMs - (forgottenMs.get(origin) ?? -Infinity) < freshMs) return false;
      forgottenMs.set(origin, nowMs);
      cache.forget(token);
      return true;
    },
  };
}

/**
 * A 3.1.0 server answers a wrong password with 500, and a 2.2.4 server answers without an HTTP
 * status. To an unknown user, the first answers 403 and the second 500.
 */
function loginError(answer: Answer, name: string): RegistryError {
  const what = `login of '${name}' (registry.credentials; a wrong password is answered so too)`;
  if (answer.kind === 'ok') return badAnswer('a login that gives no accessToken');
  if (answer.kind === 'refused') return { ...answer, message: `${what}: ${answer.message}` };
  const { failure } = answer;
  return failure.code === 'bad-answer' ? badAnswer(`${what}: ${failure.detail}`) : answer;
}
