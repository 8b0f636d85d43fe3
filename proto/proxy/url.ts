// The URL of an HTTP proxy. No error contains its login.

import { unescape } from 'node:querystring';
import { redacted } from '../redact.ts';

export interface HttpProxy {
  /** `host:port`. */
  readonly address: string;
  /** How a message calls it. */
  readonly name: string;
  readonly isTls: boolean;
  /** `user:password`. */
  readonly login: string | undefined;
}

/** `invalid`: its URL. `login`: HTTP 407. `forbidden`: HTTP 403. `failed`: anything else. */
export type ProxyProblem = 'invalid' | 'login' | 'forbidden' | 'failed';

export class ProxyError extends Error {
  readonly problem: ProxyProblem;

  constructor(problem: ProxyProblem, message: string) {
    super(message);
    this.problem = problem;
  }
}

/** Reads the URL of a proxy. Throws a `ProxyError`. */
export function readProxy(text: string, source: 'HTTPS_PROXY' | 'system'): HttpProxy {
  const url = URL.parse(text);
  const isTls = url?.protocol === 'https:';
  // After an unescaped `/`, `?` or `#` in the password, the login would be taken for the host.
  const isMisread = url === null || `${url.pathname}${url.search}${url.hash}`.includes('@');
  if (isMisread || (!isTls && url.protocol !== 'http:')) {
    const shown = text.replace(/^(\w+:\/\/)?.*@/s, `$1${redacted}@`);
    const setting = source === 'system' ? "the system's proxy" : source;
    throw new ProxyError('invalid', `${setting} is not the URL of an HTTP proxy: ${shown}`);
  }
  const address = `${url.hostname}:${url.port || (isTls ? '443' : '80')}`;
  return {
    address,
    name: `${source === 'system' ? "the system's" : 'the'} proxy ${address}`,
    isTls,
    login: url.username === '' ? undefined : unescape(`${url.username}:${url.password}`),
  };
}
