// Sends one message to one receiver, and reports why it did not arrive.

import { request, type Dispatcher } from 'undici';
import { readBeginning } from '../../../proto/system/read-beginning.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { redact } from '../../../proto/text/redact.ts';
import { internetAgent } from '../../support/proxy/internet-agent.ts';
import { interpretResponse, retryAfterMsOf, type Delivery } from './responses.ts';
import { oneLine, type Message } from './formats.ts';
import type { Receiver } from './receivers.ts';

const timeoutMs = 10_000;
const maxAnswerBytes = 65_536;
const maxReasonLength = 200;

let agent: Dispatcher | undefined;

/** Never rejects. */
export async function deliver(
  receiver: Receiver,
  message: Message,
  signal?: AbortSignal,
): Promise<Delivery> {
  const result = await post(receiver, message, signal);
  if (result.ok) return result;
  // Error pages often quote the request.
  const why = redact(result.why, receiver.secrets, 1);
  return { ...result, why: oneLine(why).slice(0, maxReasonLength) };
}

async function post(
  receiver: Receiver,
  { url, headers, body }: Message,
  signal: AbortSignal | undefined,
): Promise<Delivery> {
  const limit = AbortSignal.timeout(timeoutMs);
  try {
    agent ??= internetAgent({});
    const response = await request(url, {
      method: 'POST',
      headers: { ...headers, ...receiver.headers },
      body,
      dispatcher: agent,
      signal: signal === undefined ? limit : AbortSignal.any([signal, limit]),
    });
    const result = interpretResponse(
      receiver.form,
      response.statusCode,
      await readBeginning(response.body, maxAnswerBytes),
    );
    // A date counts from the receiver's clock, which may differ from ours.
    const nowMs = Date.parse(String(response.headers.date)) || Date.now();
    const retryAfterMs = retryAfterMsOf(String(response.headers['retry-after']), nowMs);
    return result.ok || retryAfterMs === undefined
      ? result
      : { ...result, retry: true, retryAfterMs };
  } catch (error) {
    return { ok: false, why: limit.aborted ? 'timeout' : errorMessage(error), retry: true };
  }
}
