// Reads the response of a JSON API: its body, the reason of a rejection, or a bad answer.

import type { IncomingHttpHeaders } from 'node:http';
import { badAnswer, type RegistryError } from '../result.ts';
import { readBodyText, type ExchangeAnswer } from './exchange.ts';

/** A response with status 2xx, or why there is none. */
export type Answer =
  | {
      readonly kind: 'ok';
      readonly status: number;
      readonly headers: IncomingHttpHeaders;
      readonly body: unknown;
    }
  | RegistryError;

/** Turns a 2xx answer that is not the API's into a bad answer. */
export type AnswerCheck = (answer: Extract<Answer, { kind: 'ok' }>) => RegistryError | undefined;

/** How an API differs from plain JSON. */
export interface AnswerFormat {
  /** Reads the body of a response that is not 2xx. By default, the message is the beginning of the body. */
  readonly errorOf?: (
    text: string,
    status: number,
    headers: IncomingHttpHeaders,
  ) => { readonly message: string; readonly code?: string; readonly status?: number };
  /** Reads the body of a 2xx response, or throws. The default is JSON, and `undefined` for an empty body. */
  readonly parse?: (text: string, headers: IncomingHttpHeaders) => unknown;
}

export async function readAnswer(
  response: ExchangeAnswer,
  { errorOf, parse = parseJson }: AnswerFormat = {},
): Promise<Answer> {
  const { status, headers } = response;
  if (status >= 300 && status < 400 && headers.location !== undefined) {
    // The body is a page for browsers. The user and the query of the target may be secret.
    const target = headers.location.replace(/[?#;].*/, '').replace(/\/\/[^/]*@/, '//');
    return { kind: 'refused', status, code: '', message: `redirects to ${target.slice(0, 200)}` };
  }
  const text = await readBodyText(response);
  if (status < 200 || status > 299) {
    const error = errorOf?.(text, status, headers) ?? { message: text.trim().slice(0, 200) };
    const { code = '', message } = error;
    return { kind: 'refused', status: error.status ?? status, code, message };
  }
  try {
    return { kind: 'ok', status, headers, body: parse(text, headers) };
  } catch {
    return badAnswer(`answer that is not JSON: ${text.slice(0, 100)}`);
  }
}

/** For APIs that answer some calls without JSON. Throws for the page of a firewall or a proxy. */
export function withoutPage(text: string): string {
  if (/^\s*</.test(text)) throw new SyntaxError('a page');
  return text;
}

function parseJson(text: string): unknown {
  return text === '' ? undefined : JSON.parse(text);
}
