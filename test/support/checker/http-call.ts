// One HTTP call of a checker or a played application. `fetch` takes several times the processor time, which the
// programs under test would lack.

import { request } from 'undici';

interface CallOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly limitMs?: number;
}

/** Rejects unless the whole answer arrives in time. */
export async function httpCall(
  method: string,
  url: string,
  { headers, body, limitMs = 10_000 }: CallOptions = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const answer = await request(url, {
    method,
    headers: { accept: '*/*', ...headers },
    body: body ?? null,
    signal: AbortSignal.timeout(limitMs),
  });
  return { status: answer.statusCode, text: await answer.body.text() };
}
