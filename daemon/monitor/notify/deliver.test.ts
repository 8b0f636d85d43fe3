import { createHmac } from 'node:crypto';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import type { WebhookFormat } from '../../model/webhook-format.ts';
import { sendTest } from './notifier.ts';
import type { NotifySettings } from './receivers.ts';

interface Received {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Starts a receiver that always gives the same answer. */
async function receiverWith(status: number, answer: string, headers: Record<string, string> = {}) {
  const received: Received[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push({ url: request.url ?? '', headers: request.headers, body });
      response.writeHead(status, headers).end(answer);
    });
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  onTestFinished(() => server.close().closeAllConnections());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, received };
}

const send = (settings: Partial<NotifySettings>) =>
  sendTest(
    { urls: [], form: 'auto', language: 'en', afterSeconds: 0, ...settings },
    { cluster: 'beijing', node: 'bj-1', version: '1', clock: systemClock },
  );

const teamsError = 'Webhook message delivery failed with error: Microsoft Teams endpoint returned';

it.each<[WebhookFormat, number, string, 'delivered' | 'busy' | 'refused']>([
  ['dingtalk', 200, '{"errcode":0,"errmsg":"ok"}', 'delivered'],
  ['dingtalk', 200, '{"errcode":-1}', 'busy'],
  ['dingtalk', 200, '{"errcode":130101}', 'busy'],
  ['dingtalk', 200, '{"errcode":"410100"}', 'busy'],
  ['dingtalk', 200, '{"errcode":310000,"errmsg":"sign not match"}', 'refused'],
  ['wecom', 200, '{"errcode":45009,"errmsg":"api freq out of limit"}', 'busy'],
  ['wecom', 200, '', 'refused'],
  ['feishu', 200, '{"StatusCode":0,"code":0,"msg":"success"}', 'delivered'],
  ['feishu', 200, '{"code":11232}', 'busy'],
  ['feishu', 400, '{"code":9499,"msg":"too many request"}', 'busy'],
  ['feishu', 200, '{"code":19021,"msg":"sign match fail"}', 'refused'],
  ['teams', 200, '1', 'delivered'],
  ['teams', 202, '', 'delivered'],
  ['teams', 200, `${teamsError} HTTP error 429 with ContextId`, 'busy'],
  ['teams', 200, `${teamsError} HTTP error 413 with ContextId`, 'refused'],
  ['teams', 200, 'Summary or Text is required.', 'refused'],
  ['slack', 200, 'ok', 'delivered'],
  ['slack', 200, '{"success":false}', 'refused'],
  ['slack', 200, '<html>Log in to the proxy</html>', 'refused'],
  ['json', 200, 'thanks', 'delivered'],
  ['json', 200, '{"code":200,"msg":"done","error":null}', 'delivered'],
  ['json', 200, '{"code":1,"msg":"success"}', 'delivered'],
  ['json', 200, '{"code":1,"msg":"done"}', 'delivered'],
  ['json', 200, '{"errcode":40035,"errmsg":"missing parameter"}', 'refused'],
  ['json', 200, '{"code":19002,"msg":"params error"}', 'refused'],
  ['json', 200, '{"code":7,"msg":"unsuccessful"}', 'refused'],
  ['json', 200, '{"code":503}', 'busy'],
  ['json', 200, '{"error":{"message":"bad token"}}', 'refused'],
  ['json', 200, '{"ok":false,"error":"rate_limited"}', 'busy'],
  ['json', 302, '', 'refused'],
  ['json', 503, '', 'busy'],
])('%s, %i %j: %s', async (form, status, answer, outcome) => {
  const { host } = await receiverWith(status, answer);
  const [sent] = await send({ urls: [`http://${host}/`], form });
  expect(sent?.result).toMatchObject(
    outcome === 'delivered' ? { ok: true } : { ok: false, retry: outcome === 'busy' },
  );
});

it.each([
  { 'retry-after': '120' },
  { date: 'Fri, 02 Jan 2026 00:00:00 GMT', 'retry-after': 'Fri, 02 Jan 2026 00:02:00 GMT' },
])('reads %j', async (headers) => {
  const { host } = await receiverWith(429, '', headers);
  const [sent] = await send({ urls: [`http://${host}/`] });
  expect(sent?.result).toMatchObject({ retry: true, retryAfterMs: 120_000 });
});

it('gives each receiver its own format, secret and headers, or the defaults', async () => {
  const { host, received } = await receiverWith(200, '{}');
  const sent = await send({
    urls: [`http://${host}/a`],
    form: 'feishu',
    secret: 'shared',
    receivers: [
      { url: `http://${host}/b`, secret: 'own' },
      { url: `http://${host}/c`, form: 'alertmanager', headers: { 'X-Scope-OrgID': 'ops' } },
    ],
  });
  const [a, b, c] = received.toSorted((one, other) => one.url.localeCompare(other.url));
  for (const [request, secret] of [
    [a, 'shared'],
    [b, 'own'],
  ] as const) {
    const { timestamp, sign } = JSON.parse(request?.body ?? '') as Record<string, string>;
    expect(sign).toBe(createHmac('sha256', `${timestamp}\n${secret}`).digest('base64'));
    expect(request?.headers).not.toHaveProperty('x-scope-orgid');
  }
  expect(c?.headers['x-scope-orgid']).toBe('ops');
  expect(c?.body).toContain('alertname');
  expect(sent.map(({ receiver }) => receiver.name)).toEqual([1, 2, 3].map((n) => `${host} #${n}`));
});

it('sends the login of an address, and repeats no secret from the answer', async () => {
  const login = btoa('ops:p@ss%word');
  const echo = `Cannot POST /hook/T0KEN-IN-PATH: p@ss%word, ${login}, T0KEN-IN-QUERY\nline`;
  const { host, received } = await receiverWith(401, echo);
  const url = `http://ops:p%40ss%word@${host}/hook/T0KEN-IN-PATH?key=T0KEN-IN-QUERY`;
  const [sent] = await send({ urls: [url] });
  expect(received[0]?.headers.authorization).toBe(`Basic ${login}`);
  expect(sent?.result).toMatchObject({
    why: '401 Cannot POST <redacted>: <redacted>, <redacted>, <redacted> line',
  });
});
