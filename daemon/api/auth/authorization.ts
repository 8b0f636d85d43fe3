// The authorization request, with which a browser begins to sign in: its scopes, and whether the provider accepts it.

import * as oidc from 'openid-client';
import { isGoogle, type Policy } from './role-mapping.ts';
import type { OAuthError } from './provider-errors.ts';
import type { Provider } from './provider.ts';

export interface Authorization {
  readonly url: URL;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export type Trial =
  | { readonly outcome: 'accepted' }
  /** The provider sends the browser back with an error. */
  | ({ readonly outcome: 'refused' } & OAuthError)
  /** The provider shows an error itself, as it must if it does not know the redirect URI. */
  | { readonly outcome: 'error-page'; readonly reason: string };

const defaultScopes = ['openid', 'profile', 'email'];
/** Claims that never come with the scope `groups`. */
const withoutGroups = /^(email|hd|sub|oid|preferred_username|upn|(realm|resource)_access\..*)$/;

export async function authorizeRequest(
  { config }: Provider,
  redirectUri: string,
  scopes: readonly string[],
): Promise<Authorization> {
  const state = oidc.randomState();
  const nonce = oidc.randomNonce();
  const verifier = oidc.randomPKCECodeVerifier();
  const url = oidc.buildAuthorizationUrl(config, {
    redirect_uri: redirectUri,
    scope: [...new Set(['openid', ...scopes])].join(' '),
    state,
    nonce,
    code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
    code_challenge_method: 'S256',
    // Google has no sign-out for clients, and would use the same account again without asking.
    ...(isGoogle(config.serverMetadata().issuer) ? { prompt: 'select_account' } : {}),
  });
  return { url, state, nonce, verifier };
}

/**
 * Returns the scopes that usually bring a name and `claim`, as far as this client may ask for them. Keycloak publishes
 * the scopes of the whole realm, and refuses a request with one that the client lacks.
 */
export async function findScopes(
  provider: Provider,
  redirectUri: string,
  { claim }: Policy,
): Promise<readonly string[]> {
  const offered = provider.config.serverMetadata().scopes_supported ?? defaultScopes;
  const wanted = new Set([
    ...defaultScopes,
    ...(withoutGroups.test(claim) ? [] : ['groups']),
    claim,
  ]);
  const scopes = [...wanted].filter((scope) => offered.includes(scope));
  const isRefused = (tried: readonly string[]): Promise<boolean> =>
    tryAuthorization(provider, redirectUri, tried).then(
      (trial) => trial.outcome === 'refused' && trial.error === 'invalid_scope',
      // Browsers may reach a login page that this machine cannot.
      () => false,
    );
  if (!(await isRefused(scopes))) return scopes;
  const refused = await Promise.all(scopes.map((scope) => isRefused([scope])));
  return scopes.filter((_, index) => refused[index] === false);
}

/** Sends the request as a browser would, and stops at the login page. */
export async function tryAuthorization(
  provider: Provider,
  redirectUri: string,
  scopes: readonly string[],
): Promise<Trial> {
  const { url } = await authorizeRequest(provider, redirectUri, scopes);
  const answer = await provider.get(url);
  const page = await answer.text();
  if (answer.status >= 500) throw new Error(`HTTP ${answer.status}`);
  const next = new URL(answer.headers.get('location') ?? '', url).searchParams;
  const error = next.get('error');
  if (error !== null) {
    return { outcome: 'refused', error, description: next.get('error_description') ?? undefined };
  }
  // Google redirects to its error page, and Entra ID sends its own with status 200.
  const reason =
    /[a-z]+(_[a-z]+)+/.exec(Buffer.from(next.get('authError') ?? '', 'base64').toString())?.[0] ??
    /AADSTS(50011|500113|700016)\b/.exec(page)?.[0] ??
    // 401 is a login, with Kerberos for example.
    (answer.status >= 400 && answer.status !== 401 ? `HTTP ${answer.status}` : undefined);
  return reason === undefined ? { outcome: 'accepted' } : { outcome: 'error-page', reason };
}
