// The HTTP client of the applications, the bare reader and the bare loader.

import { setTimeout as wait } from 'node:timers/promises';
import { Pool } from 'undici';

export type Json = Record<string, any>;

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly path: string;
  readonly body?: string;
}

const answerLimitMs = 60_000;

export class Http {
  readonly #pool: Pool;
  readonly #root: string;
  readonly #headers: Readonly<Record<string, string>>;

  /** `headers` add to those for JSON, or replace them. */
  constructor(base: string, headers: Readonly<Record<string, string>> = {}) {
    const { origin, pathname } = new URL(base);
    // The certificate of a Kubernetes API server is self-signed.
    const connect = { rejectUnauthorized: false };
    this.#pool = new Pool(origin, { connect, headersTimeout: answerLimitMs });
    this.#root = pathname === '/' ? '' : pathname;
    this.#headers = { accept: 'application/json', 'content-type': 'application/json', ...headers };
  }

  /** Resolves when the answer has ended. Rejects if the server refuses the call. */
  async send({ method, path, body }: Call, signal?: AbortSignal, headers = {}) {
    const answer = await this.#pool.request({
      method,
      path: this.#root + path,
      headers: { ...this.#headers, ...headers },
      body: body ?? null,
      signal,
    });
    const text = await answer.body.text();
    if (answer.statusCode > 299) throw new Error(`${method} ${path}: ${answer.statusCode} ${text}`);
    return { text, headers: answer.headers };
  }

  write(method: Call['method'], path: string, body: object): Promise<unknown> {
    return this.send({ method, path, body: JSON.stringify(body) });
  }

  async text(path: string): Promise<string> {
    return (await this.send({ method: 'GET', path })).text;
  }

  async json(path: string): Promise<Json> {
    return JSON.parse(await this.text(path)) as Json;
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }
}

/** Calls `read` again and again with this pause. Rejects when `signal` aborts. */
export async function repeat(
  pauseMs: number,
  signal: AbortSignal,
  read: () => Promise<unknown>,
): Promise<void> {
  for (;;) {
    await read();
    await wait(pauseMs, undefined, { signal });
  }
}
