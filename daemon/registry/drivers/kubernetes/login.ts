// The login at the API server: the current content of the kubeconfig and of the files with
// certificates and tokens, and the credentials from exec helpers and identity providers.

import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { systemClock } from '../../../support/clock.ts';
import { trustSystemCas } from '../../../support/system-ca.ts';
import type { Tls } from './dispatcher.ts';
import { runHelper } from './exec-helper.ts';
import { withCurrentUser, type KubeContext, type KubeUser } from './kubeconfig.ts';
import { pemOf, readToken } from './material.ts';
import { oidcTokens } from './oidc.ts';
import { Renewal, type Credential, type Issue } from './renewal.ts';

/**
 * After this time, files are read again, as in client-go, because the token of a pod is renewed
 * while it runs.
 */
const maxAgeMs = 60_000;
/** Calls fail after this time, while a helper goes on waiting for somebody to log in. */
const maxWaitMs = 30_000;

/** The headers of each request, and the TLS settings of each connection. */
export interface Login {
  readonly headers: Readonly<Record<string, string>>;
  readonly impersonation: KubeUser['impersonation'];
  readonly tls: Tls;
}

export interface Logins {
  /**
   * Returns the current login. Rejects with an error that says what is wrong and how to correct it.
   */
  now(): Promise<Login>;
  /** Discards a login that the server has refused, unless it was replaced already. */
  refused(login: Login): void;
  accepted(login: Login): void;
  /** Ends a helper that still runs. */
  close(): void;
}

/** Returns the logins of one context. `nowMs` is the wall clock, because credentials expire by it. */
export function createLogins(first: KubeContext, nowMs: () => number): Logins {
  const closing = new AbortController();
  let context = first;
  let filesStamp: string | undefined;
  let issuer: { readonly id: string; readonly renewal: Renewal; readonly issue: Issue } | undefined;
  let current: { readonly login: Login; readonly madeMs: number } | undefined;
  let making: Promise<Login> | undefined;
  let refused: Login | undefined;
  /** The token, password or certificate beside a helper, once the server has refused it. */
  let stale: Login | undefined;
  /** Where the current login is from, unless it is in the kubeconfig. */
  let renewal: Renewal | undefined;

  const readAgain = (isRefused: boolean): void => {
    try {
      const stamp = stampOf(context.origin?.files ?? []);
      if (isRefused || stamp !== filesStamp) context = withCurrentUser(context, isRefused);
      filesStamp = stamp;
    } catch {
      // Somebody is editing the file, so the last user stays.
    }
  };
  const issued = async ({ exec, oidc }: KubeUser): Promise<Credential | undefined> => {
    const id = JSON.stringify([exec, oidc]);
    if (issuer?.id !== id) {
      const issue = exec
        ? () => runHelper(context, exec, closing.signal)
        : oidc && oidcTokens(oidc, nowMs);
      issuer = issue && { id, issue, renewal: new Renewal(nowMs) };
    }
    renewal = issuer?.renewal;
    return issuer?.renewal.get(issuer.issue);
  };
  /** Like kubectl, this prefers the login beside a helper. Unlike kubectl, it runs the helper if that login fails. */
  const configured = async (last: Login | undefined): Promise<Login> => {
    const own = loginBesideHelper(context);
    if (own !== undefined && !isDeepStrictEqual(own, last) && !isDeepStrictEqual(own, stale)) {
      renewal = undefined;
      return own;
    }
    // If the helper fails too, the next call tries both again.
    stale = undefined;
    const login = loginOf(context, await issued(context.user));
    stale = own;
    return login;
  };
  /** Over plain HTTP, kubectl sends no login. So one that does not work is left out. */
  const optional = async (last: Login | undefined): Promise<Login> => {
    const login = await configured(last).catch(() => undefined);
    const isUseful =
      login !== undefined && login.headers.authorization !== last?.headers.authorization;
    return isUseful ? login : { headers: {}, impersonation: context.user.impersonation, tls: {} };
  };
  const make = async (): Promise<Login> => {
    const last = refused;
    refused = undefined;
    current = undefined;
    readAgain(last !== undefined);
    const isOptional = context.origin !== undefined && context.server.startsWith('http:');
    const login = await (isOptional ? optional(last) : configured(last));
    current = { login, madeMs: nowMs() };
    return login;
  };

  return {
    async now() {
      const ageMs = nowMs() - (current?.madeMs ?? 0);
      const isFresh = ageMs >= 0 && ageMs < maxAgeMs && nowMs() < (renewal?.dueMs ?? Infinity);
      if (current !== undefined && isFresh) return current.login;
      making ??= inTime(
        make().finally(() => {
          making = undefined;
        }),
      );
      return making;
    },
    refused(login) {
      if (login !== current?.login) return;
      current = undefined;
      refused = login;
      renewal?.refused();
    },
    accepted(login) {
      if (login === current?.login) renewal?.accepted();
    },
    close: () => closing.abort(),
  };
}

function loginBesideHelper(context: KubeContext): Login | undefined {
  const { exec, token, basic, cert } = context.user;
  if (exec === undefined || (token ?? basic ?? cert) === undefined) return undefined;
  try {
    return loginOf(context, undefined);
  } catch {
    // One of its files is gone, which the helper may not need.
    return undefined;
  }
}

function loginOf(context: KubeContext, issued: Credential | undefined): Login {
  const { server, insecure, serverName, user } = context;
  const token = issued?.token ?? readToken(user.token);
  const authorization =
    token === undefined ? user.basic && `Basic ${user.basic}` : `Bearer ${token}`;
  const login = {
    headers: authorization === undefined ? {} : { authorization },
    impersonation: user.impersonation,
  };
  if (!server.startsWith('https:')) return { ...login, tls: {} };
  const ca = insecure === true ? undefined : pemOf(context.ca);
  if (insecure !== true && ca === undefined) trustSystemCas();
  const cert = issued?.cert ?? pemOf(user.cert);
  return { ...login, tls: { ca, cert, key: issued?.key ?? pemOf(user.key), serverName, insecure } };
}

/** Changes if one of the files does. A large kubeconfig takes long to parse. */
function stampOf(files: readonly string[]): string {
  const stats = files.map((file) => statSync(file, { throwIfNoEntry: false }));
  return stats.map((stat) => `${stat?.ino} ${stat?.size} ${stat?.ctimeMs}`).join();
}

function inTime(login: Promise<Login>): Promise<Login> {
  return new Promise((resolve, reject) => {
    const timer = systemClock.after(maxWaitMs, () => {
      reject(new Error('the login of the kubeconfig has not ended yet; it may wait for a browser'));
    });
    void login.then(resolve, reject).finally(() => timer.cancel());
  });
}
