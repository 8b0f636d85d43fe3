// The URL of an HTTP proxy. No error contains its login.

import { unescape } from 'node:querystring';
import { redacted } from '../text/redact.ts';

export interface HttpProxy {
  /** `host:port`. */
  readonly address: string;
  /** How a message calls it. */
  readonly name: string;
  /** Where a login can be given. */
  readonly setting: string;
  readonly isTls: boolean;
  /** `user:password`. */
  readonly login: string | undefined;
}

/**
 * `invalid`: its URL. `login`: HTTP 407. `scheme`: HTTP 407 without the offer of a Basic login. `forbidden`: HTTP 403.
 * `failed`: anything else.
 */
export type ProxyProblem = 'invalid' | 'login' | 'scheme' | 'forbidden' | 'failed';

export class ProxyError extends Error {
  readonly problem: ProxyProblem;
  /** Of the proxy's answer. */
  readonly status: number | undefined;
  /** Of the system's error, if there was no answer. */
  readonly code: string | undefined;
  readonly remedy: string | undefined;

  constructor(
    problem: ProxyProblem,
    message: string,
    { status, code, remedy }: Partial<Pick<ProxyError, 'status' | 'code' | 'remedy'>>,
  ) {
    super(message);
    this.problem = problem;
    this.status = status;
    this.code = code;
    this.remedy = remedy;
  }
}

/** Reads the URL of a proxy. `isOfSystem`: it stands in for `setting`, which is not set. Throws a `ProxyError`. */
export function readProxy(text: string, setting: string, isOfSystem = false): HttpProxy {
  const url = URL.parse(text);
  const isTls = url?.protocol === 'https:';
  // After an unescaped `/`, `?` or `#` in the password, the login would be taken for the host.
  const isMisread = url === null || `${url.pathname}${url.search}${url.hash}`.includes('@');
  if (isMisread || (!isTls && url.protocol !== 'http:')) {
    const shown = text.replace(/^(\w+:\/\/)?.*@/s, `$1${redacted}@`);
    const source = isOfSystem ? "the system's proxy" : setting;
    throw new ProxyError('invalid', `${source} is not the URL of an HTTP proxy: ${shown}`, {
      remedy: 'write http://HOST:PORT, and percent-encode the special characters of a login',
    });
  }
  const address = `${url.hostname}:${url.port || (isTls ? '443' : '80')}`;
  return {
    address,
    name: `${isOfSystem ? "the system's" : 'the'} proxy ${address}`,
    setting,
    isTls,
    login: url.username === '' ? undefined : unescape(`${url.username}:${url.password}`),
  };
}
