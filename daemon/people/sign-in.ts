// Sign-in by OpenID Connect: the code flow with PKCE, state and nonce. The library checks the provider's answers;
// this file decides who is let in, and words the errors.

import * as oidc from 'openid-client';
import { fetch as ask, type RequestInit } from 'undici';
import * as z from 'zod';
import { roles, type Role } from '../../proto/control/roles.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { Clock } from '../support/clock.ts';
import { readConfigText } from '../config/machine.ts';
import { internetAgent } from '../support/internet-agent.ts';
import { readPem } from '../support/pem-file.ts';
import { trustSystemAuthorities } from '../support/system-authorities.ts';

export interface SignInSettings {
  readonly issuer: string;
  readonly clientId: string;
  readonly secret: string | undefined;
  readonly secretFile: string | undefined;
  /** PEM file of the authorities that the provider's certificate is checked against. */
  readonly ca: string | undefined;
  /** The claim whose values give the role. */
  readonly claim: string;
  /** Values of that claim; `*` is everybody who can sign in. */
  readonly allowed: Readonly<Record<Role, readonly string[]>>;
}

/** Who has signed in. */
export interface SignedIn {
  readonly name: string;
  readonly groups: readonly string[];
  readonly role: Role;
}

/** What a browser keeps until it returns from the provider. */
const pendingShape = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  redirectUri: z.string(),
});

export interface ProviderFound {
  /** The provider's clock minus ours, from the date of its answer, if it has one. */
  readonly clockOffsetMs: number | undefined;
}

export interface SignIn {
  readonly issuer: string;
  /** Returns where the browser goes, and what it brings back in a cookie. Rejects with `sign-in.*`. */
  begin(redirectUri: string): Promise<{ readonly url: string; readonly pending: string }>;
  /** Handles the return from the provider. Rejects with `sign-in.*`. */
  finish(query: URLSearchParams, pending: string): Promise<SignedIn>;
  /** Returns the highest role of these values; `undefined` if there is none. */
  roleOf(groups: readonly string[]): Role | undefined;
  /**
   * Returns where the provider ends its own session; `undefined` if it does not publish that. Rejects with
   * `sign-in.*`.
   */
  endUrl(): Promise<string | undefined>;
  /** Finds the provider, and whether it knows us. Rejects with `sign-in.*`. */
  probe(redirectUri: string): Promise<ProviderFound>;
}

const timeoutSeconds = 10;
/** Smaller differences between clocks are normal. */
const toleranceSeconds = 30;

interface Found extends ProviderFound {
  readonly config: oidc.Configuration;
}

export function createSignIn(settings: SignInSettings, clock: Clock): SignIn {
  const { issuer, claim, allowed } = settings;
  const roleOf = (groups: readonly string[]): Role | undefined =>
    roles.findLast((role) =>
      allowed[role].some((value) => value === '*' || groups.includes(value)),
    );

  /** Asks the provider each time: people sign in rarely, and it may change its keys and addresses. */
  const find = async (): Promise<Found> => {
    let clockOffsetMs: number | undefined;
    const fetch = requester(settings.ca);
    const noting: oidc.CustomFetch = async (url, options) => {
      const answer = await fetch(url, options);
      const date = Date.parse(answer.headers.get('date') ?? '');
      if (!Number.isNaN(date)) clockOffsetMs = date - clock.nowMs();
      return answer;
    };
    try {
      const secret = secretOf(settings);
      const options = {
        timeout: timeoutSeconds,
        [oidc.customFetch]: noting,
        // The configuration decides whether plain http is allowed.
        // eslint-disable-next-line @typescript-eslint/no-deprecated -- marked so only to stand out
        execute: issuer.startsWith('http:') ? [oidc.allowInsecureRequests] : [],
      };
      const known = await oidc.discovery(
        new URL(issuer),
        settings.clientId,
        secret,
        undefined,
        options,
      );
      const skew = Math.round((clockOffsetMs ?? 0) / 1_000);
      const metadata = {
        ...(secret === undefined ? {} : { client_secret: secret }),
        // A wrong clock here must not lock people out: the provider's clock counts.
        [oidc.clockSkew]: Math.abs(skew) > toleranceSeconds ? skew : 0,
        [oidc.clockTolerance]: toleranceSeconds,
      };
      const config = new oidc.Configuration(
        known.serverMetadata(),
        settings.clientId,
        metadata,
        authentication(secret, known.serverMetadata()),
      );
      config.timeout = timeoutSeconds;
      config[oidc.customFetch] = noting;
      // eslint-disable-next-line @typescript-eslint/no-deprecated -- marked so only to stand out
      if (issuer.startsWith('http:')) oidc.allowInsecureRequests(config);
      return { config, clockOffsetMs };
    } catch (error) {
      throw failure(error, issuer);
    }
  };

  return {
    issuer,
    roleOf,
    async begin(redirectUri) {
      const { config } = await find();
      const pending = {
        state: oidc.randomState(),
        nonce: oidc.randomNonce(),
        verifier: oidc.randomPKCECodeVerifier(),
        redirectUri,
      };
      const url = oidc.buildAuthorizationUrl(config, {
        redirect_uri: redirectUri,
        scope: scopesFor(config, claim),
        state: pending.state,
        nonce: pending.nonce,
        code_challenge: await oidc.calculatePKCECodeChallenge(pending.verifier),
        code_challenge_method: 'S256',
      });
      return { url: url.href, pending: Buffer.from(JSON.stringify(pending)).toString('base64url') };
    },
    async finish(query, pending) {
      const { state, nonce, verifier, redirectUri } = readPending(pending);
      // The browser may have started another sign-in since, or this answer was meant for somebody else.
      if (query.get('state') !== state) throw new SyncerError('sign-in.stale');
      const { config } = await find();
      try {
        const back = new URL(redirectUri);
        back.search = query.toString();
        const tokens = await oidc.authorizationCodeGrant(config, back, {
          expectedState: state,
          expectedNonce: nonce,
          pkceCodeVerifier: verifier,
          idTokenExpected: true,
        });
        const told = { ...tokens.claims() };
        if (
          claimIn(told, claim) === undefined &&
          config.serverMetadata().userinfo_endpoint !== undefined
        ) {
          Object.assign(
            told,
            await oidc.fetchUserInfo(config, tokens.access_token, String(told.sub)),
          );
        }
        const groups = valuesOf(claimIn(told, claim));
        // An unverified address may belong to somebody else.
        const email = told.email_verified === false ? undefined : told.email;
        const name = [email, told.preferred_username, told.sub].find(isText) ?? '';
        const role = roleOf(groups);
        if (role !== undefined) return { name, groups, role };
        throw new SyncerError('sign-in.no-role', {
          name,
          claim,
          values: groups.join(', ') || 'none',
        });
      } catch (error) {
        throw failure(error, issuer);
      }
    },
    async endUrl() {
      const { config } = await find();
      const isOffered = config.serverMetadata().end_session_endpoint !== undefined;
      return isOffered ? oidc.buildEndSessionUrl(config).href : undefined;
    },
    async probe(redirectUri) {
      const { config, clockOffsetMs } = await find();
      try {
        // This code was never issued. A provider that knows us refuses the code, and one that does not refuses us.
        await oidc.genericGrantRequest(config, 'authorization_code', {
          code: 'syncer-doctor',
          redirect_uri: redirectUri,
          code_verifier: oidc.randomPKCECodeVerifier(),
        });
      } catch (error) {
        const isKnown = error instanceof oidc.ResponseBodyError && error.error === 'invalid_grant';
        if (!isKnown) throw failure(error, issuer);
      }
      return { clockOffsetMs };
    },
  };
}

/** Returns `openid`, the scopes that usually contain names, and groups if the provider offers them as a scope. */
function scopesFor(config: oidc.Configuration, claim: string): string {
  const offered = config.serverMetadata().scopes_supported ?? ['openid', 'profile', 'email'];
  return ['openid', 'profile', 'email', 'groups', claim]
    .filter((scope, index, all) => offered.includes(scope) && all.indexOf(scope) === index)
    .join(' ');
}

/** A provider that does not publish its methods accepts Basic (OpenID Connect Discovery 1.0, 3). */
function authentication(
  secret: string | undefined,
  { token_endpoint_auth_methods_supported: methods = ['client_secret_basic'] }: oidc.ServerMetadata,
): oidc.ClientAuth {
  if (secret === undefined) return oidc.None();
  return methods.includes('client_secret_basic')
    ? oidc.ClientSecretBasic(secret)
    : oidc.ClientSecretPost(secret);
}

function secretOf({ secret, secretFile }: SignInSettings): string | undefined {
  return secretFile === undefined ? secret : readConfigText(secretFile).trim();
}

/** Returns a claim by its name, or by the way to it (`realm_access.roles`). */
function claimIn(told: Readonly<Record<string, unknown>>, claim: string): unknown {
  if (Object.hasOwn(told, claim)) return told[claim];
  return claim.split('.').reduce<unknown>((part, name) => {
    const isGroup = typeof part === 'object' && part !== null && Object.hasOwn(part, name);
    return isGroup ? (part as Readonly<Record<string, unknown>>)[name] : undefined;
  }, told);
}

/** A claim is one value, or a list of them. */
function valuesOf(told: unknown): readonly string[] {
  if (told === undefined || told === null) return [];
  return (Array.isArray(told) ? told : [told]).map(String);
}

function readPending(pending: string): z.infer<typeof pendingShape> {
  try {
    return pendingShape.parse(JSON.parse(Buffer.from(pending, 'base64url').toString('utf8')));
  } catch {
    throw new SyncerError('sign-in.stale');
  }
}

/** Returns a `fetch` that trusts these authorities, and uses the company's proxy. */
function requester(ca: string | undefined): oidc.CustomFetch {
  if (ca === undefined) trustSystemAuthorities();
  const connect = ca === undefined ? {} : { connect: { ca: readPem(ca) } };
  // Without pipelining a connection ends with its answer, and nothing is left open.
  const dispatcher = internetAgent({ ...connect, pipelining: 0 });
  return async (url, options) => {
    return ask(url, { ...(options as RequestInit), dispatcher });
  };
}

/** Converts an error of the library or the network to one of our table. */
function failure(thrown: unknown, issuer: string): SyncerError {
  if (thrown instanceof SyncerError) return thrown;
  if (
    thrown instanceof oidc.AuthorizationResponseError ||
    thrown instanceof oidc.ResponseBodyError
  ) {
    const reason = [thrown.error, thrown.error_description].filter(Boolean).join(': ');
    return new SyncerError('sign-in.refused', { issuer, reason }, thrown);
  }
  if (thrown instanceof oidc.WWWAuthenticateChallengeError) {
    const [challenge] = thrown.cause;
    const { error = `HTTP ${thrown.status}`, error_description: about } =
      challenge?.parameters ?? {};
    const reason = [error, about].filter(Boolean).join(': ');
    return new SyncerError('sign-in.refused', { issuer, reason }, thrown);
  }
  const [deepest = thrown] = causesOf(thrown).slice(-1);
  const code = codeOf(deepest);
  const reason = deepest instanceof Error ? deepest.message : String(deepest);
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY|ALTNAME|SSL/.test(code)) {
    return new SyncerError('sign-in.certificate', { issuer, reason }, thrown);
  }
  if (code.startsWith('OAUTH_') && code !== 'OAUTH_TIMEOUT') {
    return new SyncerError('sign-in.bad-answer', { issuer, reason }, thrown);
  }
  return new SyncerError('sign-in.away', { issuer, reason: reason || code }, thrown);
}

function causesOf(thrown: unknown): readonly unknown[] {
  const causes = [thrown];
  for (let next = thrown; next instanceof Error && next.cause instanceof Error; next = next.cause) {
    causes.push(next.cause);
  }
  return causes;
}

function codeOf(thrown: unknown): string {
  const code = typeof thrown === 'object' && thrown !== null && 'code' in thrown ? thrown.code : '';
  return typeof code === 'string' ? code : '';
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}
