// Signs browsers in and out. People sign in with a link from `syncer ui`, a token, or the company's
// sign-in provider. Scripts send their token with each request.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { bearerOf } from '../../../proto/control/caller.ts';
import { asSyncerError, SyncerError } from '../../../proto/errors.ts';
import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import { createTranslator, pickLocale } from '../../../proto/text/translate.ts';
import type { Auth } from '../auth/auth.ts';
import type { SignIn } from '../auth/sign-in.ts';
import { send, sendJson, statusOf } from './responses.ts';
import type { Principal } from './api.ts';
import { readBody } from './body.ts';
import { checkOrigin, type AllowedOrigins } from './origin.ts';
import type { Visitor, OpenedSession, Sessions } from './sessions.ts';
import { signInPage, signInPolicy, type SignInPage } from './sign-in-page.ts';

export interface LoginRoutesOptions {
  readonly auth: Auth;
  readonly sessions: Sessions;
  readonly signIn: SignIn | undefined;
  readonly nowMs: () => number;
  /** Called after a sign-in with a token or the provider. */
  readonly onSignIn: (person: Person) => void;
}

/** How long a sign-in at the provider may take. */
const signInSeconds = 600;
/** Size limit of the token form. */
const maxFormBytes = 4_096;

export class LoginRoutes {
  readonly #parts: LoginRoutesOptions;
  readonly #origins: AllowedOrigins;

  constructor(parts: LoginRoutesOptions, origins: AllowedOrigins) {
    this.#parts = parts;
    this.#origins = origins;
  }

  /** Returns who sent the request. Throws `ui.no-session`, or `access.token` for an invalid token. */
  visitorOf(request: IncomingMessage): Principal {
    const { headers } = request;
    if (headers.authorization !== undefined) return this.tokenOf(request);
    for (const secret of cookiesOf(headers.cookie, this.#origins.cookie)) {
      const found = this.#parts.sessions.find(secret);
      if (found !== undefined) return found;
    }
    throw new SyncerError('ui.no-session');
  }

  /** Returns the owner of the token in the request. Throws `access.token`. */
  tokenOf({ headers }: IncomingMessage): Principal {
    const token = bearerOf(headers.authorization ?? '') ?? '';
    const access = this.#parts.auth.accessOf({ token });
    return { ...access, name: `token ${access.person.name}` };
  }

  /** Answers requests to sign in or out. Returns false for any other request. */
  async answer(request: IncomingMessage, response: ServerResponse, path: string): Promise<boolean> {
    const { method } = request;
    if (path.startsWith('/open/')) {
      // A link works only once. A HEAD request, for example from a link preview, must not use it up.
      const session =
        method === 'GET' ? this.#parts.sessions.open(path.slice('/open/'.length)) : undefined;
      if (session === undefined) throw new SyncerError('ui.no-session');
      this.#sendSession(response, session);
    } else if (path === '/sign-in' && method === 'POST') {
      await this.#signInWithToken(request, response);
    } else if (path === '/sign-in' && method === 'GET') {
      await this.#redirectToProvider(request, response);
    } else if (path === '/sign-in/done' && method === 'GET') {
      await this.#finishSignIn(request, response);
    } else if (path === '/sign-out' && method === 'POST') {
      checkOrigin(this.#origins, request);
      const { person } = this.visitorOf(request);
      const idToken = [...cookiesOf(request.headers.cookie, this.#origins.cookie)]
        .map((secret) => this.#parts.sessions.end(secret))
        .find((token) => token !== undefined);
      this.#parts.auth.revoker.check();
      response.setHeader('set-cookie', this.#cookie('', 0));
      const provider = person.via === 'sign-in' ? await this.#providerSignOutUrl(idToken) : null;
      sendJson(response, 200, { provider });
    } else return false;
    return true;
  }

  /** Sends the sign-in page with an explanation of the error. */
  explain(request: IncomingMessage, response: ServerResponse, thrown: unknown): void {
    this.#sendPage(request, response, statusOf(thrown), { error: asSyncerError(thrown) });
  }

  #sendPage(
    request: IncomingMessage,
    response: ServerResponse,
    status: number,
    content: Pick<SignInPage, 'error' | 'role'>,
  ): void {
    const language = (request.headers['accept-language'] ?? '').split(',')[0]?.trim();
    const locale = pickLocale(language, {});
    const t = createTranslator(locale);
    const { base } = this.#origins;
    const issuer = this.#parts.signIn?.issuer;
    const headers = {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': signInPolicy,
      // With `no-referrer`, the browser would send the form with `Origin: null`.
      'referrer-policy': 'same-origin',
    };
    send(response, status, headers, signInPage({ t, locale, base, issuer, ...content }));
  }

  async #signInWithToken(request: IncomingMessage, response: ServerResponse): Promise<void> {
    checkOrigin(this.#origins, request);
    const form = new URLSearchParams(await readBody(request, maxFormBytes));
    const { auth, sessions } = this.#parts;
    const { person } = auth.accessOf({ token: form.get('token')?.trim() ?? '' });
    this.#sendSession(response, sessions.begin(this.#visitor(person)));
    this.#parts.onSignIn(person);
  }

  async #redirectToProvider(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url, pending } = await this.#provider().begin(this.#redirectUri(request));
    const { cookie, attributes } = this.#origins;
    // Lax, because the browser must send it when the provider redirects back.
    const pendingCookie = `${cookie}-way=${pending}; ${attributes(signInSeconds, 'Lax')}`;
    send(response, 302, { location: url, 'set-cookie': pendingCookie }, '');
  }

  async #finishSignIn(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [pending = ''] = cookiesOf(request.headers.cookie, `${this.#origins.cookie}-way`);
    const query = new URL(request.url ?? '', 'http://here').searchParams;
    const { name, groups, role, notice, policyId, idToken } = await this.#provider().finish(
      query,
      pending,
    );
    const person = { name, via: 'sign-in', role };
    const visitor = { ...this.#visitor(person), groups: [...groups], policyId };
    const session = this.#parts.sessions.begin(visitor, idToken);
    if (notice === undefined) this.#sendSession(response, session);
    else {
      response.setHeader('set-cookie', this.#cookie(session.secret, session.validityMs / 1_000));
      this.#sendPage(request, response, 200, { error: notice, role });
    }
    this.#parts.onSignIn(person);
  }

  #provider(): SignIn {
    const { signIn } = this.#parts;
    if (signIn === undefined) throw new SyncerError('ui.no-such-page', { path: '/sign-in' });
    return signIn;
  }

  #redirectUri({ headers }: IncomingMessage): string {
    const { publicUrl, scheme } = this.#origins;
    return new URL('sign-in/done', publicUrl ?? `${scheme}://${headers.host ?? ''}/`).href;
  }

  /** Returns the URL where the provider ends its own session, or null if there is none. */
  async #providerSignOutUrl(idToken: string | undefined): Promise<string | null> {
    try {
      return (await this.#parts.signIn?.endUrl(idToken)) ?? null;
    } catch {
      // The provider cannot be reached. The sign-out from the page still works.
      return null;
    }
  }

  #visitor(person: Person): Visitor {
    return { person: { ...person }, sinceMs: this.#parts.nowMs() };
  }

  /**
   * Sets the session cookie and opens the page. Uses a page that refreshes instead of a redirect: after a
   * redirect from another site, the browser would not send a `SameSite=Strict` cookie.
   */
  #sendSession(response: ServerResponse, session: OpenedSession): void {
    const { base } = this.#origins;
    send(
      response,
      200,
      {
        'content-type': 'text/html; charset=utf-8',
        'set-cookie': this.#cookie(session.secret, session.validityMs / 1_000),
      },
      `<!doctype html><title>ServiceCenter Syncer</title><meta http-equiv="refresh" content="0;url=${base}">`,
    );
  }

  #cookie(secret: string, seconds: number): string {
    const { cookie, attributes } = this.#origins;
    return `${cookie}=${secret}; ${attributes(seconds, 'Strict')}`;
  }
}

/** Returns the values of all cookies with this name. */
function* cookiesOf(header: string | undefined, name: string): Iterable<string> {
  for (const part of (header ?? '').split(';')) {
    const pair = part.trim();
    if (pair.startsWith(`${name}=`)) yield pair.slice(name.length + 1);
  }
}
