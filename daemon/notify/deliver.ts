// Sends one message to one receiver, and reports why it did not arrive.

import { request, type Dispatcher } from 'undici';
import { internetAgent } from '../support/internet-agent.ts';
import { trustSystemAuthorities } from '../support/system-authorities.ts';
import { refusalOf, type Form, type Message } from './forms.ts';

export type Delivery =
  | { readonly ok: true }
  /** `retry` is true if the same message may arrive later. */
  | { readonly ok: false; readonly why: string; readonly retry: boolean };

const timeoutMs = 10_000;

/** Unlike registries and peers, chat tools are mostly reached through a company's proxy. */
let agent: Dispatcher | undefined;

/** Sends it. Never rejects. */
export async function deliver(
  form: Form,
  { url, headers, body }: Message,
  signal?: AbortSignal,
): Promise<Delivery> {
  if (url.startsWith('https:')) trustSystemAuthorities();
  agent ??= internetAgent({ connect: { timeout: timeoutMs } });
  const limit = AbortSignal.timeout(timeoutMs);
  try {
    const response = await request(url, {
      ...{ method: 'POST', headers, body, dispatcher: agent },
      signal: signal === undefined ? limit : AbortSignal.any([signal, limit]),
    });
    const answer = await response.body.text();
    const { statusCode } = response;
    if (statusCode >= 200 && statusCode < 300) {
      const why = refusalOf(form, answer);
      return why === undefined ? { ok: true } : { ok: false, why, retry: false };
    }
    const isBusy = statusCode === 408 || statusCode === 429 || statusCode >= 500;
    return { ok: false, why: `${statusCode} ${answer.slice(0, 200)}`.trim(), retry: isBusy };
  } catch (error) {
    return { ok: false, why: limit.aborted ? 'timeout' : reasonOf(error), retry: true };
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // A refused connection to both addresses of a name has its reasons inside, and no text of its own.
  const inner = error instanceof AggregateError ? (error.errors[0] as unknown) : error.cause;
  return error.message === '' && inner instanceof Error ? inner.message : error.message;
}
