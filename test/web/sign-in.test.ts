// Who gets in over a real OpenID Connect provider with a private certificate, and what is said where something is
// in the way: the page behind a proxy with a path, a provider that is away, a clock that is off.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { fixtureBackend } from '../../daemon/api/control/backend.fixture.ts';
import { httpTransport } from '../../daemon/cli/http-transport.ts';
import type { Auth } from '../../daemon/api/auth/auth.ts';
import { connectOver } from '../../proto/control/client.ts';
import { startControlServer, type ControlServer } from '../../daemon/api/control/server.ts';
import { createSignIn, type SignInSettings } from '../../daemon/api/auth/sign-in.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemClock, type Clock } from '../../daemon/support/clock.ts';
import { startWebServer, type WebServer } from '../../daemon/api/web/web-server.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { Person } from '../../proto/gen/syncer/control/v1/control.ts';
import { testAuthority } from '../support/certificates.ts';
import {
  clientId,
  clientSecret,
  startProvider,
  type SignInProvider,
} from '../support/sign-in-provider.ts';
import { ask, post, type Answer } from './ui-session.ts';

const publicUrl = new URL('https://ops.example.test/syncer/');
const folder = mkdtempSync(join(tmpdir(), 'syncer-sign-in-'));
const signedIn: Person[] = [];
let provider: SignInProvider;
let settings: SignInSettings;
let control: ControlServer;
let web: WebServer;
let origin: string;
let auth: Auth;

beforeAll(async () => {
  const files = testAuthority(folder).issue('provider', ['IP:127.0.0.1']);
  provider = await startProvider(files, [`${publicUrl.href}sign-in/done`], {
    alice: ['staff', 'on-call'],
    bob: ['staff'],
    eve: ['guests'],
  });
  // As an editor of Windows saves it.
  const secretFile = join(folder, 'secret.txt');
  writeFileSync(secretFile, `\uFEFF${clientSecret}\r\n`, 'utf16le');
  settings = {
    issuer: provider.issuer,
    clientId,
    secret: undefined,
    secretFile,
    ca: files.caFile,
    claim: 'groups',
    allowed: { administrator: [], operator: ['on-call'], viewer: ['staff'] },
  };
  const backend = fixtureBackend(folder);
  auth = backend.auth;
  control = await startControlServer(controlAddress(folder), backend);
  const page = join(folder, 'page');
  rmSync(page, { recursive: true, force: true });
  writeFileSync(join(folder, 'index.html'), '<title>page</title>');
  web = await startWebServer({
    bind: { host: '127.0.0.1', port: 0 },
    tls: undefined,
    control: control.address,
    version: '9.9.9',
    clock: systemClock,
    logger: silentLogger,
    auth: backend.auth,
    page: folder,
    signIn: createSignIn(settings, systemClock),
    onSignIn: (person) => signedIn.push(person),
    publicUrl,
  });
  origin = `http://127.0.0.1:${web.port}`;
});

afterAll(async () => {
  await web.stop();
  await control.stop();
  await provider.close();
  rmSync(folder, { recursive: true });
});

/** As the proxy passes it on. */
const headers = { host: publicUrl.host };
const cookieOf = (answer: Answer): string => answer.headers['set-cookie']?.[0]?.split(';')[0] ?? '';

/** Signs in as a browser does; returns the last answer. */
async function signIn(login: string): Promise<Answer> {
  const away = await ask(origin, '/syncer/sign-in', { headers });
  expect([away.status, away.body]).toEqual([302, '']);
  const back = await provider.goThrough(String(away.headers.location), login);
  expect(back.origin + back.pathname).toBe(`${publicUrl.href}sign-in/done`);
  const cookie = cookieOf(away);
  return ask(origin, back.pathname + back.search, { headers: { ...headers, cookie } });
}

it('a group gives the role; the page is at the path that people type', async () => {
  const first = await ask(origin, '/syncer/', { headers });
  expect(first.status).toBe(401);
  expect(first.body).toContain('href="/syncer/sign-in"');
  const answer = await signIn('alice');
  expect(answer.status, answer.body).toBe(200);
  expect(answer.headers['set-cookie']?.[0]).toMatch(
    /^__Secure-syncer-\d+=.*; Path=\/syncer\/; HttpOnly; SameSite=Strict; .*Secure$/,
  );
  const session = { ...headers, cookie: cookieOf(answer), origin: publicUrl.origin };
  const me = await post(origin, 'whoAmI', {}, session);
  expect(JSON.parse(me.body)).toEqual({
    name: 'alice@example.test',
    via: 'sign-in',
    role: 'operator',
  });
  expect(signedIn).toMatchObject([{ name: 'alice@example.test' }]);
  expect((await post(origin, 'tokens', {}, session)).status).toBe(403);

  const out = await ask(origin, '/sign-out', { method: 'POST', headers: session });
  expect(JSON.parse(out.body)).toEqual({
    provider: expect.stringMatching(`^${provider.issuer}.*id_token_hint=`) as unknown,
  });
  expect((await post(origin, 'whoAmI', {}, session)).status).toBe(401);
});

it('people without a matching group are told which groups they have', async () => {
  const answer = await signIn('eve');
  expect(answer.status).toBe(403);
  expect(answer.body).toContain('eve@example.test');
  expect(answer.body).toContain('guests');
});

it('an answer meant for another browser opens nothing', async () => {
  const away = await ask(origin, '/syncer/sign-in', { headers });
  const back = await provider.goThrough(String(away.headers.location), 'bob');
  const other = cookieOf(await ask(origin, '/syncer/sign-in', { headers }));
  for (const cookie of ['', other]) {
    const answer = await ask(origin, back.pathname + back.search, {
      headers: { ...headers, cookie },
    });
    expect(answer.status).toBe(401);
  }
});

it('a token is enough for the command line on another machine, until it is revoked', async () => {
  const by = { name: 'li', via: 'local', role: 'administrator' };
  const wish = { name: 'grafana', role: 'viewer', forMs: undefined, by };
  const token = auth.tokens.create(wish).secret;
  const client = await connectOver(async () => httpTransport(origin), {
    version: '1',
    caller: { token },
  });
  expect((await client.call('getState', {})).identity?.cluster).toBe('beijing');
  expect(await codeOf(client.call('pause', { cluster: '' }))).toBe('access.role');
  const { signal } = new AbortController();
  const watched = client.stream('watchState', { minIntervalMs: 0 }, signal)[Symbol.asyncIterator]();
  expect((await watched.next()).done).toBe(false);
  auth.tokens.withdraw('grafana');
  const rest = (async () => {
    while ((await watched.next()).done !== true);
  })();
  expect(await codeOf(rest)).toBe('access.token');
  expect(await codeOf(client.call('getState', {}))).toBe('access.token');
});

const codeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'no error',
    (error: unknown) => (error instanceof SyncerError ? error.code : String(error)),
  );

it.each([
  ['nobody answers', { issuer: 'https://127.0.0.1:1' }, 'sign-in.away'],
  ['a certificate that nobody trusts', { ca: undefined }, 'sign-in.certificate'],
  ['another name than its own', { issuer: 'ISSUER/other' }, 'sign-in.bad-answer'],
  [
    'a wrong secret',
    { secret: 'another secret of thirty-two bytes.', secretFile: undefined },
    'sign-in.refused',
  ],
  ['a client that it does not know', { clientId: 'other' }, 'sign-in.refused'],
  ['what is right', {}, 'no error'],
])('a check finds %s', async (_, part: Partial<SignInSettings>, code) => {
  const issuer = (part.issuer ?? settings.issuer).replace('ISSUER', settings.issuer);
  const tried = createSignIn({ ...settings, ...part, issuer }, systemClock);
  expect(await codeOf(tried.probe(`${publicUrl.href}sign-in/done`))).toBe(code);
});

it('a clock that is an hour slow lets people in, and the check reports the difference', async () => {
  const slow: Clock = { ...systemClock, nowMs: () => Date.now() - 3_600_000 };
  const { clockOffsetMs } = await createSignIn(settings, slow).probe('https://x.test/');
  expect(clockOffsetMs).toBeGreaterThan(3_590_000);
});
