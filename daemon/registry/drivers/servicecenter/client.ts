// What a ServiceCenter adds to the common JSON client: the domain header, the login token, its error bodies, and
// repeated answers that need not be parsed (servicecenter.md §2, §14).

import type { IncomingHttpHeaders } from 'node:http';
import type { Clock } from '../../../support/clock.ts';
import { readAnswer, withoutPage, type Answer, type AnswerFormat } from '../../http/answer.ts';
import { createHttpClient, type HttpRequest } from '../../http/client.ts';
import type { ExchangeAnswer } from '../../http/exchange.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import type { ServerSet } from '../../servers/server-set.ts';
import { createLogin } from './login.ts';
import type { ServiceCenterSettings } from './options.ts';

export interface Call extends Pick<
  HttpRequest,
  'method' | 'path' | 'body' | 'signal' | 'address' | 'check'
> {
  readonly domain: string;
  readonly use: 'read' | 'write' | 'check';
  /** Sends no token. 2.2.0 checks the rights of a token even on routes that need none. */
  readonly anonymous?: boolean | undefined;
  /** The answer is plain text. */
  readonly text?: boolean | undefined;
  /** Requests gzip, for large answers. */
  readonly large?: boolean | undefined;
  /**
   * For calls whose answer is usually the same as the last one. With `again`, the body of an identical answer is
   * `unchanged`. With `anew`, it is always parsed.
   */
  readonly repeats?: 'anew' | 'again' | undefined;
}

export const unchanged = Symbol('unchanged');

export interface Client {
  /** The address in use. */
  readonly address: string;
  readonly servers?: ServerSet<string>;
  /** Rejects only when `signal` is aborted. The code of a refusal is ServiceCenter's `errorCode`, if it has one. */
  call(call: Call): Promise<Answer>;
  close(): Promise<void>;
}

const readConnections = 8;
const format: AnswerFormat = { errorOf, parse };

export function createClient(
  settings: Pick<
    ServiceCenterSettings,
    'addresses' | 'tls' | 'credentials' | 'requestTimeoutMs' | 'writeConnections'
  >,
  clock: Clock,
  events: FailoverEvents,
): Client {
  const connections = { read: readConnections, write: settings.writeConnections };
  const http = createHttpClient({ settings, events, clock, connections, ...format });
  /** The last answers to repeated calls, as they were received, by domain, address and path. */
  const lastBodies = new Map<string, Buffer>();

  const readRepeated = async (
    call: Call,
    response: ExchangeAnswer,
    address: string,
  ): Promise<Answer> => {
    const { status, headers, body } = response;
    const key = `${call.domain} ${address}${call.path}`;
    if (call.repeats === 'again' && status === 200 && lastBodies.get(key)?.equals(body) === true) {
      return { kind: 'ok', status, headers, body: unchanged };
    }
    const answer = await readAnswer(response, format);
    if (answer.kind === 'ok') lastBodies.set(key, body);
    else lastBodies.delete(key);
    return answer;
  };

  const send = (call: Call, token?: string): Promise<Answer> => {
    const { method, path, body, use, signal, address, repeats, check } = call;
    // Headers consist of bytes, which the server reads as UTF-8.
    const domain = Buffer.from(call.domain).toString('latin1');
    const headers: Record<string, string> = { 'x-domain-name': domain };
    if (call.large === true) headers['accept-encoding'] = 'gzip';
    if (token !== undefined) headers.authorization = `Bearer ${token}`;
    let read: HttpRequest['read'];
    if (repeats !== undefined) read = (response, from) => readRepeated(call, response, from);
    else if (call.text === true) read = (response) => readAnswer(response, { parse: String });
    return http.call({ method, path, headers, body, use, signal, address, read, check });
  };

  const login =
    settings.credentials &&
    createLogin(
      settings.credentials,
      () => clock.monotonicMs(),
      (body) => send({ method: 'POST', path: '/v4/token', domain: 'default', body, use: 'read' }),
    );

  return {
    get address() {
      return http.address;
    },
    servers: http.servers,
    // The login wraps the failover. Inside it, a refused login would count as an answer to a call that was never sent.
    call: (call) =>
      login === undefined || call.anonymous === true
        ? send(call)
        : login.call(
            (token) => send(call, token),
            (answer) => answer.kind === 'refused' && answer.status === 401 && !isUnscoped(answer),
            // The account's roles are part of the token.
            (answer) => answer.kind === 'refused' && answer.status === 403,
          ),
    close: () => http.close(),
  };
}

/**
 * Returns whether a 2.x with logins did not find a service that the call is about. It says so only to accounts that are
 * no administrators, and with the status of an invalid token.
 */
export function isUnscoped(answer: Answer): answer is Extract<Answer, { kind: 'refused' }> {
  return (
    answer.kind === 'refused' &&
    answer.status === 401 &&
    /no valid reso\w+ scope/.test(answer.message)
  );
}

function parse(text: string, headers: IncomingHttpHeaders): unknown {
  const isJson = text !== '' && headers['content-type']?.includes('json') === true;
  if (isJson) return JSON.parse(text);
  withoutPage(text);
  return undefined;
}

function errorOf(text: string): { readonly code: string; readonly message: string } {
  try {
    const { errorCode, errorMessage, detail } = JSON.parse(text) as Record<string, unknown>;
    const parts = [errorMessage, detail].filter((part) => typeof part === 'string');
    return {
      code: typeof errorCode === 'string' ? errorCode : '',
      message: parts.join(': ').slice(0, 500),
    };
  } catch {
    return { code: '', message: text.trim().slice(0, 200) };
  }
}
