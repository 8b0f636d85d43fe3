// Sign-in by OpenID Connect: the code flow with PKCE, state and nonce. The library checks the provider's answers, and
// role-mapping.ts decides who is let in.

import { hash } from 'node:crypto';
import * as oidc from 'openid-client';
import * as z from 'zod';
import type { Role } from '../../../proto/control/roles.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { Clock } from '../../support/clock.ts';
import { admit, lacksClaims, riskOf, roleOf } from './role-mapping.ts';
import type { Admitted, Claims, Policy } from './role-mapping.ts';
import { authorizeRequest, findScopes, tryAuthorization } from './authorization.ts';
import { failure, oauthErrorOf, refusal } from './provider-errors.ts';
import { discover, type Provider, type ProviderSettings } from './provider.ts';

export interface SignInSettings extends ProviderSettings, Policy {
  /** Without any, they follow from the claim and from what the provider accepts. */
  readonly scopes?: readonly string[];
}

/** Who has signed in. */
export interface SignedIn extends Admitted {
  /** Identifies the settings under which `groups` mean what they meant. */
  readonly policyId: string;
  /** For the sign-out at the provider. */
  readonly idToken: string | undefined;
}

export interface ProviderFound {
  /** The provider's clock minus ours, from the date of its answer, if it has one. */
  readonly clockOffsetMs: number | undefined;
  /** Set if the provider answered the authorization request with an error page. */
  readonly redirectError: SyncerError | undefined;
  /** What is unsafe about the settings. */
  readonly risk: SyncerError | undefined;
}

/** All promises reject with `sign-in.*`. */
export interface SignIn {
  readonly issuer: string;
  /** Returns where the browser goes, and what it brings back in a cookie. */
  begin(redirectUri: string): Promise<{ readonly url: string; readonly pending: string }>;
  /** Handles the return from the provider. */
  finish(query: URLSearchParams, pending: string): Promise<SignedIn>;
  /** Returns the role that an earlier sign-in has under the present settings, if any. */
  roleOf(groups: readonly string[], policyId: string | undefined): Role | undefined;
  /** Returns where the provider ends its own session; `undefined` if it does not publish that. */
  endUrl(idToken: string | undefined): Promise<string | undefined>;
  /** Tries all that needs no person: discovery, the secret, and the authorization request. */
  probe(redirectUri: string): Promise<ProviderFound>;
}

/** What a browser keeps until it returns from the provider. */
const pendingShape = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  redirectUri: z.string(),
});

export function createSignIn(settings: SignInSettings, clock: Clock): SignIn {
  const { issuer, clientId, claim, scopes = [], domains = [], trustEmail = false } = settings;
  const policy = [issuer, clientId, claim, domains, trustEmail];
  const policyId = hash('sha256', JSON.stringify(policy));
  const withProvider = <T>(use: (provider: Provider) => T | Promise<T>): Promise<T> =>
    discover(settings, clock)
      .then(use)
      .catch((error: unknown) => Promise.reject(failure(error, issuer)));
  const scopesAt = async (provider: Provider, redirectUri: string): Promise<readonly string[]> =>
    scopes.length > 0 ? scopes : findScopes(provider, redirectUri, settings);

  return {
    issuer,
    roleOf(groups, given) {
      // Sessions without an id are from a version that accepted unverified addresses.
      const isValid = given === undefined ? claim !== 'email' : given === policyId;
      return isValid ? roleOf(settings, groups) : undefined;
    },
    begin: (redirectUri) =>
      withProvider(async (provider) => {
        const asked = await scopesAt(provider, redirectUri);
        const { url, ...checks } = await authorizeRequest(provider, redirectUri, asked);
        const pending = JSON.stringify({ ...checks, redirectUri });
        return { url: url.href, pending: Buffer.from(pending).toString('base64url') };
      }),
    async finish(query, pending) {
      const kept = pendingShape.safeParse(decoded(pending)).data;
      // The browser may have started another sign-in since, or this answer was meant for somebody else.
      if (kept?.state !== query.get('state')) throw new SyncerError('sign-in.stale');
      const back = new URL(kept.redirectUri);
      back.search = query.toString();
      return withProvider(async (provider) => {
        const tokens = await provider.authenticated((config) =>
          oidc.authorizationCodeGrant(config, back, {
            expectedState: kept.state,
            expectedNonce: kept.nonce,
            pkceCodeVerifier: kept.verifier,
            idTokenExpected: true,
          }),
        );
        const identity: Claims = { ...tokens.claims() };
        const sources = await claimSources(provider, settings, identity, tokens.access_token);
        // Entra ID (`tid`) signs out without the token, which with 200 groups is too long for a URL.
        const idToken = identity.tid === undefined ? tokens.id_token : undefined;
        return { ...admit(settings, sources), policyId, idToken };
      });
    },
    endUrl: (idToken) =>
      withProvider(({ config }) => {
        if (config.serverMetadata().end_session_endpoint === undefined) return undefined;
        // Without the hint Okta refuses, and Keycloak asks for a confirmation.
        const hint = idToken === undefined ? {} : { id_token_hint: idToken };
        return oidc.buildEndSessionUrl(config, hint).href;
      }),
    probe: (redirectUri) =>
      withProvider(async (provider) => {
        await trySecret(provider, redirectUri);
        const asked = await scopesAt(provider, redirectUri);
        const trial = await tryAuthorization(provider, redirectUri, asked);
        if (trial.outcome === 'refused') throw refusal(issuer, trial);
        const redirectError =
          trial.outcome === 'error-page'
            ? new SyncerError('sign-in.redirect-uri', { issuer, redirectUri, reason: trial.reason })
            : undefined;
        return { clockOffsetMs: provider.clockOffsetMs, redirectError, risk: riskOf(settings) };
      }),
  };
}

/** Returns the claims of the ID token, and of the user info and the access token if those are needed. */
async function claimSources(
  { config }: Provider,
  settings: SignInSettings,
  identity: Claims,
  accessToken: string,
): Promise<readonly Claims[]> {
  const sources = [identity];
  if (!lacksClaims(settings, sources)) return sources;
  if (config.serverMetadata().userinfo_endpoint !== undefined) {
    sources.push(await oidc.fetchUserInfo(config, accessToken, String(identity.sub)));
  }
  // Keycloak puts roles only into the access token. Like the ID token, it came straight from the token endpoint, so its
  // signature adds nothing. It may be meant for another service, though, as Entra ID's is.
  const access = z.looseObject({}).safeParse(decoded(accessToken.split('.')[1] ?? '')).data ?? {};
  const isOurs =
    access.iss === identity.iss &&
    [access.sub, access.uid].includes(identity.sub) &&
    [access.azp, access.client_id, access.cid].includes(settings.clientId);
  return isOurs ? [...sources, access] : sources;
}

/** Redeems a code that was never issued. A provider that knows us refuses the code, and one that does not refuses us. */
async function trySecret(provider: Provider, redirectUri: string): Promise<void> {
  try {
    await provider.authenticated((config) =>
      oidc.genericGrantRequest(config, 'authorization_code', {
        code: 'syncer-doctor',
        redirect_uri: redirectUri,
        code_verifier: oidc.randomPKCECodeVerifier(),
      }),
    );
  } catch (error) {
    if (oauthErrorOf(error)?.error !== 'invalid_grant') throw error;
  }
}

/** Returns the value of JSON in base64url, or `undefined`. */
function decoded(text: string): unknown {
  try {
    return JSON.parse(Buffer.from(text, 'base64url').toString());
  } catch {
    return undefined;
  }
}
