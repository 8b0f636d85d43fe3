// A mock OpenID Connect provider on loopback, with the documented peculiarities of real ones. Everybody is signed in
// already, and nothing is signed, because clients do not check signatures of tokens from the token endpoint.

import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { Claims } from './role-mapping.ts';

export const client = {
  clientId: '1234-abc.apps.example.test',
  secret: 'GOCSPX-a_b.c~d',
  redirectUri: 'https://ops.example.test/sign-in/done',
};

export interface Quirks {
  readonly idToken?: Claims;
  readonly userInfo?: Claims;
  /** Without it, the access token is opaque. */
  readonly accessToken?: Claims;
  /** The only way in which the secret is accepted, though both are published. Basic is never decoded. */
  readonly authentication?: 'basic' | 'post';
  /** Published scopes that this client may not ask for. */
  readonly foreignScopes?: readonly string[];
  readonly metadata?: Claims;
  /** The answer to an unknown redirect URI. */
  readonly errorPage?: Answer;
}

interface Answer {
  readonly status: number;
  readonly body?: unknown;
  readonly location?: string;
}

export async function startMockProvider(
  quirks: Quirks,
): Promise<{ readonly issuer: string; close(): void }> {
  const server = createServer((request, response) => {
    void answer(request).then(({ status, body = {}, location }) => {
      const headers = location === undefined ? {} : { location };
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(JSON.stringify(body));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { clientId, secret, redirectUri } = client;

  const jwt = (claims: Claims): string => {
    const iat = Math.floor(Date.now() / 1_000);
    return [{ alg: 'RS256' }, { iss: issuer, sub: 'u1', iat, exp: iat + 600, ...claims }, {}]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
  };

  const authorize = (query: URLSearchParams): Answer => {
    if (query.get('redirect_uri') !== redirectUri) return quirks.errorPage ?? { status: 400 };
    const scopes = query.get('scope')?.split(' ') ?? [];
    const back = new URLSearchParams({ state: query.get('state') ?? '' });
    if (scopes.some((one) => quirks.foreignScopes?.includes(one)))
      back.set('error', 'invalid_scope');
    else back.set('code', `nonce:${query.get('nonce') ?? ''}`);
    return { status: 302, location: `${redirectUri}?${back.toString()}` };
  };

  const token = (form: URLSearchParams, authorization: string | undefined): Answer => {
    const isKnown =
      quirks.authentication === 'post'
        ? form.get('client_secret') === secret
        : authorization === `Basic ${btoa(`${clientId}:${secret}`)}`;
    if (!isKnown) return { status: 401, body: { error: 'invalid_client' } };
    const [, nonce] = form.get('code')?.split('nonce:') ?? [];
    if (nonce === undefined) return { status: 400, body: { error: 'invalid_grant' } };
    const { idToken, accessToken } = quirks;
    const body = {
      token_type: 'Bearer',
      id_token: jwt({ aud: clientId, nonce, ...idToken }),
      access_token: accessToken === undefined ? 'opaque' : jwt({ azp: clientId, ...accessToken }),
    };
    return { status: 200, body };
  };

  const metadata = {
    issuer,
    authorization_endpoint: `${issuer}/authorize`,
    token_endpoint: `${issuer}/token`,
    userinfo_endpoint: `${issuer}/userinfo`,
    end_session_endpoint: `${issuer}/logout`,
    scopes_supported: ['openid', 'profile', 'email', 'groups'],
    token_endpoint_auth_methods_supported: ['client_secret_post', 'client_secret_basic'],
    ...quirks.metadata,
  };

  async function answer(request: IncomingMessage): Promise<Answer> {
    const { pathname, searchParams } = new URL(request.url ?? '', issuer);
    switch (pathname) {
      case '/authorize':
        return authorize(searchParams);
      case '/token':
        return token(new URLSearchParams(await text(request)), request.headers.authorization);
      case '/userinfo':
        return { status: 200, body: { sub: 'u1', ...quirks.userInfo } };
      case '/logout':
        return { status: searchParams.has('id_token_hint') ? 200 : 400 };
      default:
        return { status: 200, body: metadata };
    }
  }

  return { issuer, close: () => server.close().closeAllConnections() };
}
