// Keeps the token of a login. It logs in when the token is first needed, and again before it expires. After a rejection
// it pauses, because registries count refused logins against the machine.

import { readFile } from 'node:fs/promises';
import type { RegistryError } from '../result.ts';

export type Login =
  /** `undefined`: none is needed. */
  | { readonly kind: 'token'; readonly value: string | undefined }
  | { readonly kind: 'error'; readonly error: RegistryError };

/** The result of a login. */
export type LoggedIn =
  /** The token should be renewed after `renewMs`, and expires after `lastsMs`. */
  | {
      readonly token: string | undefined;
      readonly renewMs: number;
      readonly lastsMs: number;
    }
  /** No login is tried for `pauseMs`. */
  | { readonly error: RegistryError; readonly pauseMs: number };

/** A token file is read again after this time, because others renew it. */
const tokenFileTtlMs = 60_000;
/** The shortest time between two logins if rights are missing. */
const minReloginMs = 60_000;

/**
 * Reads a token that another program renews, and keeps it as long as the server accepts it. An empty file is refused
 * unless `mayBeEmpty`: without a token, some registries answer with less than they have.
 */
export async function tokenIn(file: string, mayBeEmpty = false): Promise<LoggedIn> {
  const refused = (reason: string): LoggedIn => {
    const message = `credentials.tokenFile: ${reason}`;
    return { error: { kind: 'refused', status: 401, code: '', message }, pauseMs: 0 };
  };
  try {
    const token = (await readFile(file, 'utf8')).trim();
    if (token === '' && !mayBeEmpty) return refused(`${file} is empty`);
    return { token, renewMs: tokenFileTtlMs, lastsMs: Infinity };
  } catch (error) {
    return refused((error as Error).message);
  }
}

export class TokenCache {
  readonly #logIn: () => Promise<LoggedIn>;
  readonly #nowMs: () => number;
  #current:
    | {
        readonly login: Login;
        readonly sinceMs: number;
        readonly renewAtMs: number;
        readonly endsMs: number;
      }
    | undefined;
  #refused: { readonly login: Login; readonly untilMs: number } | undefined;
  #running: Promise<Login> | undefined;

  constructor(logIn: () => Promise<LoggedIn>, nowMs: () => number) {
    this.#logIn = logIn;
    this.#nowMs = nowMs;
  }

  /** Returns the token, or why there is none. If a new login fails, the old token is used while it is valid. */
  async get(): Promise<Login> {
    const nowMs = this.#nowMs();
    if (this.#current !== undefined && nowMs < this.#current.renewAtMs) return this.#current.login;
    if (this.#refused !== undefined && nowMs < this.#refused.untilMs) {
      return this.#validToken() ?? this.#refused.login;
    }
    this.#running ??= this.#begin().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /**
   * Makes a call with the token. If the server refuses the token, the call is repeated if there is a new one. The same
   * is done if the token `lacksRights`, for servers that write the rights into the token. But then the old one is kept
   * if there is no new one.
   */
  async call<A>(
    send: (token: string | undefined) => Promise<A>,
    isRefused: (answer: A) => boolean,
    lacksRights: (answer: A) => boolean = () => false,
  ): Promise<A | RegistryError> {
    const login = await this.get();
    if (login.kind === 'error') return login.error;
    const answer = await send(login.value);
    if (isRefused(answer)) this.forget(login.value);
    else if (lacksRights(answer)) this.#renew(login.value);
    else return answer;
    const again = await this.get();
    if (again.kind === 'error') return again.error;
    return again.value === login.value ? answer : send(again.value);
  }

  holds(token: string | undefined): boolean {
    const login = this.#current?.login;
    return login?.kind === 'token' && login.value === token;
  }

  /** Drops a token that the server has rejected. A newer one is kept. */
  forget(token: string | undefined): void {
    if (this.holds(token)) this.#current = undefined;
  }

  #renew(token: string | undefined): void {
    const nowMs = this.#nowMs();
    if (this.#current === undefined || !this.holds(token)) return;
    if (nowMs >= this.#current.sinceMs + minReloginMs)
      this.#current = { ...this.#current, renewAtMs: nowMs };
  }

  async #begin(): Promise<Login> {
    const result = await this.#logIn();
    const nowMs = this.#nowMs();
    if ('error' in result) {
      const login = { kind: 'error', error: result.error } as const;
      this.#refused = { login, untilMs: nowMs + result.pauseMs };
      return this.#validToken() ?? login;
    }
    const login = { kind: 'token', value: result.token } as const;
    this.#current = {
      login,
      sinceMs: nowMs,
      renewAtMs: nowMs + result.renewMs,
      endsMs: nowMs + result.lastsMs,
    };
    return login;
  }

  #validToken(): Login | undefined {
    return this.#current !== undefined && this.#nowMs() < this.#current.endsMs
      ? this.#current.login
      : undefined;
  }
}
