// An OpenID Connect provider that accepts each refresh token once, and ends the login if one is used again.

import { generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export type Issuer = Awaited<ReturnType<typeof startIssuer>>;

export async function startIssuer(tls: ServerOptions) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const server = createServer(tls);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const logins = new Map<
    string,
    { readonly lifeSeconds: number; refreshes: number; last: string }
  >();

  const idToken = (lifeSeconds: number, aud = 'kubernetes'): string => {
    const exp = Math.ceil(Date.now() / 1_000) + lifeSeconds;
    const body = [{ alg: 'RS256' }, { iss: url, sub: 'person', aud, exp, nonce: randomUUID() }]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    return `${body}.${sign('sha256', Buffer.from(body), privateKey).toString('base64url')}`;
  };
  const refresh = (form: URLSearchParams, authorization = ''): object => {
    // A client without a secret has to name itself in the form, as at Azure AD.
    const isKnown =
      authorization === `Basic ${btoa('kubernetes:s%3Acret')}` ||
      form.get('client_id') === 'kubernetes';
    if (!isKnown) return { error: 'invalid_client' };
    const token = form.get('refresh_token') ?? '';
    const login = logins.get(token);
    if (login?.last !== token) {
      if (login !== undefined) login.last = '';
      return { error: 'invalid_grant' };
    }
    login.refreshes += 1;
    login.last = randomUUID();
    logins.set(login.last, login);
    const tokens = { id_token: idToken(login.lifeSeconds), refresh_token: login.last };
    return { access_token: 'unused', token_type: 'Bearer', ...tokens };
  };
  const pages: Readonly<Record<string, object>> = {
    '/.well-known/openid-configuration': {
      issuer: url,
      jwks_uri: `${url}/keys`,
      token_endpoint: `${url}/token`,
    },
    '/keys': { keys: [publicKey.export({ format: 'jwk' })] },
  };
  server.on('request', (request, response) => {
    void text(request).then((body) => {
      const answer =
        pages[request.url ?? ''] ??
        refresh(new URLSearchParams(body), request.headers.authorization);
      response.writeHead('error' in answer ? 400 : 200, { 'content-type': 'application/json' });
      response.end(JSON.stringify(answer));
    });
  });
  return {
    url,
    idToken,
    /** `last` is the refresh token that is valid now. Its ID tokens live for `lifeSeconds`. */
    logIn(lifeSeconds = 3_600) {
      const login = { lifeSeconds, refreshes: 0, last: randomUUID() };
      logins.set(login.last, login);
      return login;
    },
    close(): void {
      server.close().closeAllConnections();
    },
  };
}
