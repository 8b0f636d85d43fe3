// Keeps the token of a login. It logs in when the token is first needed, and again before it expires. After a refusal
// it pauses, because registries count refused logins against the machine.

import { readFile } from 'node:fs/promises';
import type { RegistryError } from '../result.ts';

export type Login =
  /** `undefined`: none is needed. */
  | { readonly kind: 'token'; readonly value: string | undefined }
  | { readonly kind: 'trouble'; readonly trouble: RegistryError };

/** What a login came to. */
export type LoggedIn =
  /** The token should be renewed after `renewMs`, and expires after `lastsMs`. */
  | {
      readonly token: string | undefined;
      readonly renewMs: number;
      readonly lastsMs: number;
    }
  /** `pauseMs`: none is tried sooner. */
  | { readonly trouble: RegistryError; readonly pauseMs: number };

/** A token file is read again after this time, because others renew it. */
const fileMs = 60_000;
/** The shortest time between two logins if rights are missing. */
const rightsMs = 60_000;

/**
 * Reads a token that another program renews, and keeps it as long as the server accepts it. An empty file is refused
 * unless `mayBeEmpty`: without a token, some registries answer with less than they have.
 */
export async function tokenIn(file: string, mayBeEmpty = false): Promise<LoggedIn> {
  const refused = (reason: string): LoggedIn => {
    const message = `credentials.tokenFile: ${reason}`;
    return { trouble: { kind: 'refused', status: 401, code: '', message }, pauseMs: 0 };
  };
  try {
    const token = (await readFile(file, 'utf8')).trim();
    if (token === '' && !mayBeEmpty) return refused(`${file} is empty`);
    return { token, renewMs: fileMs, lastsMs: Infinity };
  } catch (error) {
    return refused((error as Error).message);
  }
}

export class LoginKeeper {
  readonly #logIn: () => Promise<LoggedIn>;
  readonly #nowMs: () => number;
  #held:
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
    if (this.#held !== undefined && nowMs < this.#held.renewAtMs) return this.#held.login;
    if (this.#refused !== undefined && nowMs < this.#refused.untilMs) {
      return this.#lasting() ?? this.#refused.login;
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
    if (login.kind === 'trouble') return login.trouble;
    const answer = await send(login.value);
    if (isRefused(answer)) this.forget(login.value);
    else if (lacksRights(answer)) this.#renew(login.value);
    else return answer;
    const again = await this.get();
    if (again.kind === 'trouble') return again.trouble;
    return again.value === login.value ? answer : send(again.value);
  }

  holds(token: string | undefined): boolean {
    const login = this.#held?.login;
    return login?.kind === 'token' && login.value === token;
  }

  /** Call this if the server refused this token. A newer one is kept. */
  forget(token: string | undefined): void {
    if (this.holds(token)) this.#held = undefined;
  }

  #renew(token: string | undefined): void {
    const nowMs = this.#nowMs();
    if (this.#held === undefined || !this.holds(token)) return;
    if (nowMs >= this.#held.sinceMs + rightsMs) this.#held = { ...this.#held, renewAtMs: nowMs };
  }

  async #begin(): Promise<Login> {
    const given = await this.#logIn();
    const nowMs = this.#nowMs();
    if ('trouble' in given) {
      const login = { kind: 'trouble', trouble: given.trouble } as const;
      this.#refused = { login, untilMs: nowMs + given.pauseMs };
      return this.#lasting() ?? login;
    }
    const login = { kind: 'token', value: given.token } as const;
    this.#held = {
      login,
      sinceMs: nowMs,
      renewAtMs: nowMs + given.renewMs,
      endsMs: nowMs + given.lastsMs,
    };
    return login;
  }

  #lasting(): Login | undefined {
    return this.#held !== undefined && this.#nowMs() < this.#held.endsMs
      ? this.#held.login
      : undefined;
  }
}
